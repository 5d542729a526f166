package mutate

import (
	"flag"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/internal/simulate"
	"github.com/tracecheck/tracecheck/replay"
)

var situationRuns = flag.Uint64("situation-runs", 6, "how many runs with each bug are searched for its situation")

// testRun returns a run like that of a test suite: short, and with only some kinds of trouble.
func testRun(bug simulate.Bug, seed uint64) *Trace {
	o := simulate.Random(seed, 600)
	o.Bug = bug
	if bug[:2] != "F8" { // only the bugs of membership need changes, and calls show no majorities with them
		o.Changes, o.Learners = 0, true
	}
	return Simulated(o)
}

// misses counts the runs in which a bug was missed, and those of them whose report lists its situation as absent.
type misses struct{ missed, explained int }

func (s *misses) add(found bool, situations []replay.Situation, needed int) {
	if found {
		return
	}
	s.missed++
	if situations == nil || situations[needed].Count == 0 {
		s.explained++
	}
}

// TestSituationsExplainMisses: if a run with a bug conforms, the situation that the bug needs is reported as absent.
func TestSituationsExplainMisses(t *testing.T) {
	var allSteps, allCalls misses
	for needed, situation := range replay.Situations() {
		for _, id := range situation.Faults {
			require.True(t, slices.ContainsFunc(Faults, func(f *Fault) bool { return f.ID == id }), id)
			var steps, calls misses
			for seed := range *situationRuns {
				run := testRun(simulate.Bug(id), seed)
				c := replay.New(run.Groups, replay.Options{Once: true})
				for _, a := range run.Actions {
					c.Step(&a)
				}
				whole := c.Finish()
				r := checkCalls(t, headerOf(run.Group, run.Actions, true), callsOf(run.Group, run.Actions))
				for _, s := range []*misses{&steps, &allSteps} {
					s.add(len(whole.Findings) > 0, whole.Situations, needed)
				}
				for _, s := range []*misses{&calls, &allCalls} {
					s.add(len(r.Findings) > 0, r.Summary.Situations, needed)
				}
			}
			t.Logf("%s %-31s steps %3d of %3d, calls %3d of %3d", id, situation.Name, steps.explained, steps.missed, calls.explained, calls.missed)
		}
	}
	t.Logf("all: steps %+v, calls %+v", allSteps, allCalls)
	require.GreaterOrEqual(t, 5*allSteps.explained, 4*allSteps.missed)
	require.GreaterOrEqual(t, 5*allCalls.explained, 4*allCalls.missed)
}

// TestSituationsOccur: turbulent runs have every situation, and a calm one has hardly any.
func TestSituationsOccur(t *testing.T) {
	count := func(o simulate.Options) (steps, calls []replay.Situation) {
		run := Simulated(o)
		c := replay.New(run.Groups, replay.Options{Once: true})
		for _, a := range run.Actions {
			c.Step(&a)
		}
		return c.Finish().Situations, checkCalls(t, headerOf(run.Group, run.Actions, true), callsOf(run.Group, run.Actions)).Summary.Situations
	}
	var steps, calls []replay.Situation
	for seed := range uint64(12) {
		s, c := count(simulate.Options{
			Seed: seed, Servers: 3 + int(seed%3), Spare: 1, Steps: 5000, Batch: 1 + int(seed%2),
			Loss: 0.1, Duplicate: 0.1, Restarts: 0.03, Partitions: 0.01, Snapshots: 0.02 * float64(seed%2), Changes: 0.002,
		})
		steps, calls = replay.AddSituations(steps, s), replay.AddSituations(calls, c)
	}
	for i, s := range steps {
		t.Logf("%-31s steps %5d, calls %5d", s.Name, s.Count, calls[i].Count)
		if s.Count == 0 {
			t.Errorf("%s never occurs in the steps", s.Name)
		}
		if calls[i].Count == 0 && s.Name != "members-change" { // these calls do not say what their entries are
			t.Errorf("%s never occurs in the calls", s.Name)
		}
	}
	calm, _ := count(simulate.Options{Seed: 1, Servers: 3, Steps: 100, Batch: 2})
	for _, s := range calm {
		require.True(t, s.Count == 0 || s.Name == "late-request" || s.Name == "late-acknowledgement", s.Name)
	}
}
