package tla

import (
	"math/rand"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// The variables of pairs.tla.
const (
	pairsHistory = iota
	pairsLogs
	pairsSent
	pairsOwner
	pairsGap
)

func keyed(key value.Value, copy int64) value.Value {
	return value.Record([]string{"copy", "key"}, []value.Value{value.Int(copy), key})
}

// addEntry adds entry n to all variables, so that every invariant stays true.
func addEntry(v []value.Value, n int64) {
	key := value.Int(3 * n)
	entry, a := keyed(key, 0), value.String("a")
	v[pairsHistory] = value.Append(v[pairsHistory], entry)
	v[pairsLogs] = value.Set(v[pairsLogs], a, value.Append(value.Apply(v[pairsLogs], a), entry))
	v[pairsSent] = value.Add(v[pairsSent], entry)
	v[pairsOwner] = value.Merge(value.Function([]value.Value{key}, []value.Value{key}), v[pairsOwner])
}

// damageEntry changes one of the n entries in one variable. Its key becomes that of another entry, or unknown.
func damageEntry(r *rand.Rand, v []value.Value, n int64) {
	at, key := 1+r.Int63n(n), value.Int(3+3*r.Int63n(n))
	if r.Intn(4) == 0 {
		key = value.Unknown
	}
	a := value.String("a")
	switch r.Intn(9) {
	case 0:
		v[pairsHistory] = value.Set(v[pairsHistory], value.Int(at), keyed(key, 0))
	case 1:
		v[pairsHistory] = value.Append(v[pairsHistory], keyed(key, 0))
	case 2:
		v[pairsHistory] = value.SubSeq(v[pairsHistory], 1+r.Int63n(2), at)
	case 3:
		v[pairsLogs] = value.Set(v[pairsLogs], a, value.Set(value.Apply(v[pairsLogs], a), value.Int(at), keyed(key, 0)))
	case 4:
		v[pairsSent] = value.Add(v[pairsSent], keyed(key, 1))
	case 5:
		v[pairsOwner] = value.Set(v[pairsOwner], value.Int(3*at), key)
	case 6:
		v[pairsGap] = key
	}
}

// TestPairs: an invariant that looks only at the new pairs says the same as one that looks at all.
func TestPairs(t *testing.T) {
	names := strings.Fields("Unique Nested Later Others Shifted Sorted Across Messages Owners NoTwins NoOlder Triples")
	c, r := open(t, "testdata/pairs.tla", Options{Invariants: names}), rand.New(rand.NewSource(1))
	var plain []func([]value.Value) value.Value
	for _, name := range names {
		plain = append(plain, compiledPlain(c, name))
	}
	healthy, broken := c.states[0].values, make([]int, len(names))
	for n := int64(1); n <= 40; n++ {
		addEntry(healthy, n)
		for range 8 {
			state := slices.Clone(healthy)
			for range 4 {
				damageEntry(r, state, n)
				for k, i := range c.invariants {
					want := plain[k](state).Truth()
					require.Equal(t, want, i.run(&c.frame).Truth(), "%s of %v", names[k], state)
					if want == value.No && n > fewMembers {
						broken[k]++
					}
				}
			}
		}
	}
	require.Greater(t, slices.Min(broken), 20, "%v", broken)
}

// TestPairsStayCheap: a new entry does not send an invariant through all pairs again.
func TestPairsStayCheap(t *testing.T) {
	names := strings.Fields("Unique Nested Later Others Shifted Sorted Messages Owners NoTwins NoOlder")
	c := open(t, "testdata/pairs.tla", Options{Invariants: names})
	for n := 1; n <= 300; n++ {
		addEntry(c.states[0].values, int64(n))
		c.Steps++
		for _, i := range c.invariants {
			require.Equal(t, value.Yes, c.truth(i, c.states), i.name)
			if n > 2*fewMembers {
				require.Less(t, c.frame.work, 30*n, "%s with %d entries", i.name, n)
			}
		}
	}
}

// TestMemoGrows: a memo keeps more choices while they come again, and does not grow for those that come once.
func TestMemoGrows(t *testing.T) {
	m, f := memo[bool]{slots: []int{0}}, &frame{local: make([]value.Value, 1)}
	isKnown := func(n int) bool {
		f.local[0] = value.Int(int64(n))
		seen := m.of(f)
		was := *seen
		*seen = true
		return was
	}
	missed := 0
	for size := 100; size <= 3*leastChoices; size += 100 {
		for n := range size {
			if !isKnown(n) {
				missed++
			}
		}
	}
	require.Less(t, missed, 4*leastChoices)
	for n := range 2 * mostChoices {
		isKnown(-n)
	}
	require.LessOrEqual(t, len(m.entries), leastChoices)
}
