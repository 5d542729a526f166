package mutate

import (
	"flag"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/internal/simulate"
	"github.com/tracecheck/tracecheck/replay"
)

var situationRuns = flag.Uint64("situation-runs", 4, "how many runs with each bug are searched for its situation")

// testRun returns a run like that of a test suite: short, and with only some kinds of trouble.
func testRun(bug simulate.Bug, seed uint64) *Trace {
	o := simulate.Random(seed, 600)
	o.Bug = bug
	if bug[:2] != "F8" { // only the bugs of membership need changes, and calls show no majorities with them
		o.Changes, o.Learners = 0, true
	}
	return Simulated(o)
}

// misses counts the runs with a bug by whether it was found, and whether all situations that it needs have occurred.
type misses struct{ missed, explained, provoked, found int }

func (m *misses) add(id string, r *replay.Summary) {
	needsAbsent := func(s replay.Situation) bool { return s.Count == 0 && slices.Contains(s.Faults, id) }
	absent := r.Situations == nil || slices.ContainsFunc(r.Situations, needsAbsent)
	found := len(r.Findings) > 0
	m.missed += either(found, 0, 1)
	m.explained += either(!found && absent, 1, 0)
	m.provoked += either(absent, 0, 1)
	m.found += either(found && !absent, 1, 0)
}

// summaries checks a run from all its steps, and from its calls alone.
func summaries(t *testing.T, run *Trace) (steps, calls *replay.Summary) {
	c := replay.New(run.Groups, replay.Options{Once: true})
	for _, a := range run.Actions {
		c.Step(&a)
	}
	return c.Finish(), checkCalls(t, headerOf(run.Group, run.Actions, true), callsOf(run.Group, run.Actions)).Summary
}

// TestSituationsExplainMisses: if a run with a bug conforms, a situation that the bug needs is reported as absent.
func TestSituationsExplainMisses(t *testing.T) {
	var ids []string
	for _, s := range replay.Situations() {
		ids = append(ids, s.Faults...)
	}
	slices.Sort(ids)
	var allSteps, allCalls misses
	for _, id := range slices.Compact(ids) {
		require.True(t, slices.ContainsFunc(Faults, func(f *Fault) bool { return f.ID == id }), id)
		var bySteps, byCalls misses
		for seed := range *situationRuns {
			steps, calls := summaries(t, testRun(simulate.Bug(id), seed))
			bySteps.add(id, steps)
			allSteps.add(id, steps)
			byCalls.add(id, calls)
			allCalls.add(id, calls)
		}
		t.Logf("%s steps %+v, calls %+v", id, bySteps, byCalls)
	}
	t.Logf("all: steps %+v, calls %+v", allSteps, allCalls)
	require.GreaterOrEqual(t, 5*allSteps.explained, 4*allSteps.missed)
	require.GreaterOrEqual(t, 5*allCalls.explained, 4*allCalls.missed)
}

// TestSituationsOccur: turbulent runs have every situation, and a run without a kind of trouble has none that needs it.
func TestSituationsOccur(t *testing.T) {
	var bySteps, byCalls []replay.Situation
	for seed := range uint64(16) {
		o := simulate.Options{
			Seed: seed, Servers: 3 + int(seed%3), Spare: 1, Steps: 5000, Batch: 1 + int(seed%2),
			Loss: 0.1, Duplicate: 0.1, Restarts: 0.03, Partitions: 0.01, Changes: 0.002,
		}
		if seed%2 == 1 {
			o.Restarts, o.Snapshots, o.KeepsUp = 0.005, 0.1, true
		}
		steps, calls := summaries(t, Simulated(o))
		bySteps, byCalls = replay.AddSituations(bySteps, steps.Situations), replay.AddSituations(byCalls, calls.Situations)
	}
	for i, s := range bySteps {
		t.Logf("%-31s steps %5d, calls %5d", s.Name, s.Count, byCalls[i].Count)
		assert.NotZero(t, s.Count, s.Name)
		if s.Name != "members-change" { // these calls do not say what their entries are
			assert.NotZero(t, byCalls[i].Count, s.Name)
		}
	}
	steps, calls := summaries(t, Simulated(simulate.Options{Seed: 1, Servers: 3, Steps: 3000, Batch: 2, Loss: 0.1, Partitions: 0.01}))
	for _, s := range slices.Concat(steps.Situations, calls.Situations) {
		if strings.Contains(s.Name, "restart") || strings.Contains(s.Name, "snapshot") || s.Name == "members-change" {
			assert.Zero(t, s.Count, s.Name)
		}
	}
}
