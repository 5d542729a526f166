package spec_test

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/internal/dev/simulate"
	"github.com/tracecheck/tracecheck/spec"
)

// TestFieldsRelate: the machine stays consistent in each reading and with any profile, also if lines are missing or
// show wrong numbers.
func TestFieldsRelate(t *testing.T) {
	for seed := range uint64(*clusters) * 7 {
		draw := rand.New(rand.NewPCG(seed, 0))
		glimpse := simulate.RandomGlimpse(seed)
		groups := &spec.Groups{}
		var book *spec.Book
		simulate.Run(groups, simulate.Random(seed, 150), func(a *spec.Action) {
			if book == nil {
				g := groups.List[0]
				g.Shows = glimpse.Shows
				for _, key := range spec.ProfileKeys {
					*key.Field(&g.Profile) = draw.IntN(4) == 0
				}
				book = spec.Open(g, spec.Reading(seed%3))
			}
			if !glimpse.See(a) {
				return
			}
			garble(a, draw)
			book.Step(a)
			require.NoError(t, book.Protocol.(*spec.Machine).Validate(), "seed %d: %s", seed, a.Name())
		})
	}
}

// garble changes a number on one line in ten.
func garble(a *spec.Action, draw *rand.Rand) {
	if draw.IntN(10) > 0 {
		return
	}
	s, m := &a.After, &a.Message
	numbers := []*uint64{
		&s.CurrentTerm, &s.LastIndex, &s.LastTerm, &s.CommitIndex, &s.AppliedIndex, &s.SnapshotIndex,
		&m.Term, &m.LogIndex, &m.LogTerm, &m.Commit, &m.Match, &a.Index, &a.Term,
	}
	n := numbers[draw.IntN(len(numbers))]
	*n = draw.Uint64N(2**n + 3)
}
