package tla

import (
	"math/rand"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// The variables of jobs.tla.
const (
	jobStatus = iota
	jobsDone
	jobQueue
	jobLimit
)

func setStatus(v []value.Value, job value.Value, status int64) {
	v[jobStatus] = value.Merge(value.Function([]value.Value{job}, []value.Value{value.Int(status)}), v[jobStatus])
}

func finishJob(v []value.Value, job value.Value) {
	setStatus(v, job, 1)
	v[jobsDone] = value.Add(v[jobsDone], job)
}

// TestDeltas: an invariant that looks only at what changed says the same as one that looks at everything. With a stride
// of 1, the sets are intervals and the function is a sequence.
func TestDeltas(t *testing.T) {
	names := []string{"Finished", "Recorded", "Submitted", "Apart", "Positive", "Limited", "Neighbour", "Typed"}
	for _, stride := range []int64{1, 2} {
		c, r := open(t, "testdata/jobs.tla", Options{Invariants: names}), rand.New(rand.NewSource(1))
		var plain []eval
		for _, n := range names {
			plain = append(plain, c.compiler.expr(named(n), nil, false))
		}
		c.frame.grow(c.compiler.slots)
		healthy, broken := c.states[0].values, make([]int, len(names))
		for n := int64(1); n <= 150; n++ {
			finishJob(healthy, value.Int(n*stride))
			for range 10 {
				f := &c.frame
				f.now = damageJobs(r, slices.Clone(healthy), value.Int(r.Int63n(n*stride+3)))
				for k, i := range c.invariants {
					f.work, f.limit = 0, 1<<30
					want := plain[k](f).Truth()
					require.Equal(t, want, i.run(f).Truth(), "%s of %v", names[k], f.now)
					if want == value.No && n > fewMembers {
						broken[k]++
					}
				}
			}
		}
		require.Greater(t, slices.Min(broken), 20, "%v", broken)
	}
}

// damageJobs changes at most one variable.
func damageJobs(r *rand.Rand, v []value.Value, job value.Value) []value.Value {
	switch r.Intn(9) {
	case 0:
		setStatus(v, job, 2)
	case 1:
		v[jobsDone] = value.Add(v[jobsDone], job)
	case 2:
		v[jobsDone] = value.Minus(v[jobsDone], value.SetOf(job))
	case 3:
		v[jobsDone] = value.Add(v[jobsDone], value.Int(0))
	case 4:
		v[jobQueue] = value.SetOf(job)
	case 5:
		v[jobLimit] = value.Int(0)
	case 6:
		v[r.Intn(len(v))] = value.Unknown
	}
	return v
}

// TestGrowingSetsStayCheap: a new member does not send an invariant through the whole set again.
func TestGrowingSetsStayCheap(t *testing.T) {
	c := open(t, "testdata/jobs.tla", Options{Invariants: []string{"Finished", "Submitted", "Apart", "Positive", "Limited", "Subset"}})
	for n := int64(1); n <= 1000; n++ {
		finishJob(c.states[0].values, value.Int(2*n))
		for _, i := range c.invariants {
			require.Equal(t, value.Yes, c.truth(i, c.states), i.name)
			if n > 2*fewMembers {
				require.Less(t, c.frame.work, 30, "%s with %d jobs", i.name, n)
			}
		}
	}
}
