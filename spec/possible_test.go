package spec_test

import (
	"flag"
	"testing"

	"github.com/tracecheck/tracecheck/internal/dev/omissiontest"
	"github.com/tracecheck/tracecheck/internal/dev/simulate"
	"github.com/tracecheck/tracecheck/spec"
)

var clusters = flag.Int("clusters", 60, "how many simulated clusters are compared with what the machine knows of them")

// TestTruthIsPossible: the true state of every server is one that the machine holds possible,
// whatever the lines leave out.
func TestTruthIsPossible(t *testing.T) {
	if testing.Short() {
		t.Skip("it is a search; make test-long runs it")
	}
	for seed := range uint64(*clusters) {
		for _, err := range omissiontest.Truth(seed, 3, (*spec.Book).Lacks) {
			t.Error(err)
		}
	}
}

// TestLittleElseIsPossible: where every step has a line, the machine knows nearly everything.
// Without this, one that held everything possible would pass the test above.
func TestLittleElseIsPossible(t *testing.T) {
	lines, sharp := 0, [4]int{}
	for seed := range uint64(*clusters) {
		groups, m := &spec.Groups{}, (*spec.Book)(nil)
		simulate.Run(groups, simulate.Random(seed, 300), func(a *spec.Action) {
			if m == nil {
				m = spec.Open(groups.List[0], spec.NothingMissing)
			}
			m.Step(a)
			lines++
			log, commit, term, vote := m.Sharp(a.Server)
			for i, known := range []bool{log, commit, term, vote} {
				if known {
					sharp[i]++
				}
			}
		})
	}
	for i, variable := range []string{"log", "commit index", "term", "vote"} {
		percent := 100 * float64(sharp[i]) / float64(lines)
		t.Logf("%s: known after %.2f %% of %d lines", variable, percent, lines)
		if percent < 95 {
			t.Errorf("%s: known after %.2f %% of the lines, and should be after 95 %%", variable, percent)
		}
	}
}
