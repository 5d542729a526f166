package mutate

import (
	"flag"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/internal/dev/simulate"
	"github.com/tracecheck/tracecheck/replay"
)

var (
	situationRuns = flag.Uint64("situation-runs", 40, "how many runs with each bug are searched for its situations, without -short")
	situationSeed = flag.Uint64("situation-seed", 1000, "the seed of the first of those runs")
)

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

func (m *misses) add(id string, r *replay.Summary, ofCalls bool) {
	needsAbsent := func(s replay.Situation) bool {
		return s.Count == 0 && slices.Contains(s.Faults, id) && (ofCalls || !s.ForCalls)
	}
	absent := r.Situations == nil || slices.ContainsFunc(r.Situations, needsAbsent)
	found := len(r.Findings) > 0
	m.missed += either(found, 0, 1)
	m.explained += either(!found && absent, 1, 0)
	m.provoked += either(absent, 0, 1)
	m.found += either(found && !absent, 1, 0)
}

func summaryOfSteps(run *Trace) *replay.Summary {
	c := replay.New(run.Groups, replay.Options{Once: true})
	for _, a := range run.Actions {
		c.Step(&a)
	}
	return c.Finish()
}

func summaryOfCalls(t *testing.T, run *Trace) *replay.Summary {
	return checkCalls(t, headerOf(run.Group, run.Actions, true), callsOf(run.Group, run.Actions)).Summary
}

var (
	// byChance are the bugs that strike at random, in one of twenty steps. No situation brings them out.
	byChance = strings.Fields("F37 F39 F42 F43 F44 F45 F64 F65")

	// beyondCalls are the bugs that RPCs mostly do not prove even when they have struck, so no situation explains those misses.
	beyondCalls = strings.Fields("F04 F15 F19 F20 F22 F24 F32 F41 F48 F49 F51 F57 F59 F60 F63 F67 F68 F97 F98")
)

func (m misses) assertExplained(t *testing.T, name string) {
	t.Helper()
	assert.GreaterOrEqual(t, 5*m.explained, 4*m.missed, "%s: %+v", name, m)
}

// TestSituationsExplainMisses: if a run with a bug conforms, a situation that the bug needs is reported as absent, in four
// of five such runs. That holds for each bug. The short form has too few runs for that, and demands it of their sum.
func TestSituationsExplainMisses(t *testing.T) {
	if testing.Short() {
		t.Skip("it is a search; make test-long runs it")
	}
	runs := *situationRuns
	if testing.Short() {
		runs = 4
	}
	var allSteps, allCalls misses
	for _, f := range Faults {
		named := slices.ContainsFunc(replay.Situations(), func(s replay.Situation) bool { return slices.Contains(s.Faults, f.ID) })
		require.Equal(t, !slices.Contains(byChance, f.ID), named, "whether a situation names %s", f.ID)
		if !named {
			continue
		}
		var bySteps, byCalls misses
		for i := range runs {
			run := testRun(simulate.Bug(f.ID), *situationSeed+i)
			steps := summaryOfSteps(run)
			bySteps.add(f.ID, steps, false)
			allSteps.add(f.ID, steps, false)
			if !slices.Contains(beyondCalls, f.ID) {
				calls := summaryOfCalls(t, run)
				byCalls.add(f.ID, calls, true)
				allCalls.add(f.ID, calls, true)
			}
		}
		t.Logf("%s steps %+v, calls %+v", f.ID, bySteps, byCalls)
		if !testing.Short() {
			bySteps.assertExplained(t, f.ID+" from steps")
			byCalls.assertExplained(t, f.ID+" from calls")
		}
	}
	t.Logf("all: steps %+v, calls %+v", allSteps, allCalls)
	allSteps.assertExplained(t, "all from steps")
	allCalls.assertExplained(t, "all from calls")
}

// TestSituationsNameFaults: each fault that a situation names exists, and so does each wider situation.
func TestSituationsNameFaults(t *testing.T) {
	all := replay.Situations()
	for _, s := range all {
		for _, id := range s.Faults {
			require.True(t, slices.ContainsFunc(Faults, func(f *Fault) bool { return f.ID == id }), id)
		}
		require.True(t, s.CaseOf == "" || slices.ContainsFunc(all, func(wider replay.Situation) bool { return wider.Name == s.CaseOf }), s.Name)
	}
}

// turbulent returns the options of correct clusters that have every kind of trouble among them.
func turbulent() (all []simulate.Options) {
	for seed := range uint64(16) {
		o := simulate.Options{
			Seed: seed, Servers: 3 + int(seed%3), Spare: 1, Steps: 5000, Batch: 1 + int(seed%2),
			Loss: 0.1, Duplicate: 0.1, Restarts: 0.03, Partitions: 0.01, Changes: 0.002,
		}
		if seed%2 == 1 {
			o.Restarts, o.Snapshots, o.KeepsUp = 0.005, 0.1, true
		}
		all = append(all, o)
	}
	for seed := range uint64(3) {
		o := simulate.Options{Seed: seed, Servers: 4, Spare: 1, Steps: 4000, Batch: 2, Loss: 0.1, Partitions: 0.01, KeepsUp: true}
		changing, withLearner, electing, compacting := o, o, o, o
		changing.Changes, changing.Joint = 0.1, seed > 0
		withLearner.Learners, withLearner.PreVote, withLearner.Transfers = true, true, 0.02
		electing.Servers, electing.PreVote, electing.Restarts, electing.Duplicate, electing.Steps = 7, true, 0.03, 0.1, 2000
		compacting.Servers, compacting.Spare, compacting.Snapshots, compacting.Partitions, compacting.Steps = 3, 0, 0.1, 0.004, 8000
		all = append(all, changing, withLearner, electing, compacting)
	}
	return all
}

// TestSituationsOccur: turbulent runs have every situation, and a run without a kind of trouble has none that needs it.
func TestSituationsOccur(t *testing.T) {
	if testing.Short() {
		t.Skip("it is a search; make test-long runs it")
	}
	var bySteps, byCalls []replay.Situation
	for _, o := range turbulent() {
		run := Simulated(o)
		bySteps = replay.AddSituations(bySteps, summaryOfSteps(run).Situations)
		byCalls = replay.AddSituations(byCalls, summaryOfCalls(t, run).Situations)
	}
	for i, s := range bySteps {
		t.Logf("%-31s steps %5d, calls %5d", s.Name, s.Count, byCalls[i].Count)
		assert.NotZero(t, s.Count, s.Name)
		if s.Name != "members-change" && !byCalls[i].NeedsSteps { // these calls do not say what their entries are
			assert.NotZero(t, byCalls[i].Count, s.Name)
		}
	}
	calm := Simulated(simulate.Options{Seed: 1, Servers: 3, Steps: 3000, Batch: 2, Loss: 0.1, Partitions: 0.01})
	for _, s := range slices.Concat(summaryOfSteps(calm).Situations, summaryOfCalls(t, calm).Situations) {
		lacked := func(trouble string) bool { return strings.Contains(s.Name+" "+s.CaseOf, trouble) }
		if slices.ContainsFunc(strings.Fields("restart snapshot members-change pre-vote learner transfer"), lacked) {
			assert.Zero(t, s.Count, s.Name)
		}
	}
}
