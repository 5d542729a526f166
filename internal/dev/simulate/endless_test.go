package simulate_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/internal/dev/simulate"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/spec"
)

// TestEndless: the cluster of the soak commits and elects in every third of its run. A checker that forgets all but the
// last two terms raises no alarm, and its lineage does not grow.
func TestEndless(t *testing.T) {
	if testing.Short() {
		t.Skip("a long search, which make test-long runs")
	}
	const seeds = uint64(4)
	for seed := range seeds {
		groups := &spec.Groups{}
		checker := replay.New(groups, replay.Options{})
		var book *spec.Book
		checker.Watch = func(a *spec.Action, b *spec.Book) {
			book = b
			if a.Kind == spec.BecomeLeader {
				checker.Forget(a.Group, 2)
			}
		}
		var commits, elections []spec.Ref
		var last spec.Ref
		o := simulate.Endless(seed)
		o.Steps, o.Restarts, o.Transfers = 150_000, 0.01, 0.03
		simulate.Run(groups, o, func(a *spec.Action) {
			if a.Kind == spec.Acknowledge {
				commits = append(commits, a.Ref)
			} else if a.Kind == spec.BecomeLeader {
				elections = append(elections, a.Ref)
			}
			last = a.Ref
			a.Entries = slices.Clone(a.Entries)
			for i := range a.Entries {
				a.Entries[i].HasHash = false // the table of hashes would keep the terms of 65,536 entries
			}
			for _, f := range checker.Step(a) {
				t.Fatalf("seed %d: %s %s", seed, f.Rule.ID, f.Message)
			}
		})
		for _, refs := range [][]spec.Ref{commits, elections} {
			var thirds [3]int
			for _, ref := range refs {
				thirds[3*(ref-1)/last]++
			}
			require.NotContains(t, thirds, 0, "seed %d", seed)
		}
		known := 0
		for term := range book.MaxTerm + 1 {
			if book.Lineage.Find(term) != 0 {
				known++
			}
		}
		require.Less(t, known, min(len(elections), 550), "seed %d", seed) // Leader Completeness remembers twice 256
	}
}
