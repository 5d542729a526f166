package tla

import (
	"math/rand"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// TestRemembered: invariants that remember what they have found say the same as without a memory,
// however the logs change.
func TestRemembered(t *testing.T) {
	names := []string{"LogMatching", "LastOfTerm", "Complete", "NotAhead", "OwnTerm", "Follows", "Rising", "NotFalling"}
	c := open(t, "testdata/logs.tla", Options{Invariants: names})
	var plain []eval
	for _, n := range names {
		plain = append(plain, c.compiler.expr(&syntax.Expr{Kind: syntax.Call, Name: n}, nil, false))
	}
	c.frame.grow(c.compiler.slots)
	r := rand.New(rand.NewSource(1))
	s := c.states[0].copy()
	said := make([]map[value.Truth]int, len(names))
	for i := range said {
		said[i] = make(map[value.Truth]int)
	}
	for range 4000 {
		s = s.copy()
		disturb(r, s.values)
		for k, i := range c.invariants {
			f := &c.frame
			f.work, f.limit = 0, 1<<30
			f.now, f.next = s.values, s.values
			want, got := plain[k](f).Truth(), i.run(f).Truth()
			require.Equal(t, want, got, "%s of %v", names[k], s.values)
			said[k][got]++
		}
	}
	for k := range names {
		require.Greater(t, said[k][value.Yes], 100, names[k])
		require.Greater(t, said[k][value.No], 100, names[k])
	}
}

// TestElectionsStayCheap: a new term does not send an invariant through the whole log again.
func TestElectionsStayCheap(t *testing.T) {
	c := open(t, "testdata/logs.tla", Options{Invariants: []string{"LogMatching", "NotAhead", "LastOfTerm", "Rising", "NotFalling"}})
	v := c.states[0].values
	for term := int64(1); term <= 500; term++ {
		for i := range int64(3) {
			server, entry := value.Int(i+1), value.Record([]string{"term"}, []value.Value{value.Int(term)})
			v[0] = value.Set(v[0], server, value.Append(value.Apply(v[0], server), entry))
			v[1] = value.Set(v[1], server, value.Int(term))
		}
		for _, i := range c.invariants {
			require.Equal(t, value.Yes, c.truth(i, c.states), i.name)
			require.Less(t, c.frame.work, 400, "%s in term %d", i.name, term)
		}
	}
}

// disturb changes a log, a term or a commit index at random: mostly as Raft would.
func disturb(r *rand.Rand, v []value.Value) {
	entry := func(term int64) value.Value { return value.Record([]string{"term"}, []value.Value{value.Int(term)}) }
	i, j := value.Int(1+r.Int63n(3)), value.Int(1+r.Int63n(3))
	log := value.Apply(v[0], i)
	n, _ := value.Len(log).AsInt()
	switch r.Intn(8) {
	case 0, 1:
		log = value.Append(log, entry(1+r.Int63n(3)))
	case 2, 3, 4:
		log = value.Apply(v[0], j) // what a follower gets
	case 5:
		log = value.SubSeq(log, 1, r.Int63n(n+1))
	case 6:
		v[1] = value.Set(v[1], i, value.Int(1+r.Int63n(3)))
	case 7:
		v[2] = value.Set(v[2], i, value.Int(r.Int63n(n+1)))
	}
	v[0] = value.Set(v[0], i, log)
	if n, _ := value.Len(log).AsInt(); n < 1<<40 {
		if k, _ := value.Apply(v[2], i).AsInt(); k > n {
			v[2] = value.Set(v[2], i, value.Int(n))
		}
	}
}
