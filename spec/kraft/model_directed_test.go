package kraft_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/internal/dev/explore"
	"github.com/tracecheck/tracecheck/spec/tla"
)

// directedModels have a Next of their own, which takes only some of the steps.
var directedModels = []countedModel{
	{"ballots", inShortRun, explore.Counts{Distinct: 133, Generated: 554, Depth: 10}},
	{"logs", inShortRun, explore.Counts{Distinct: 3067, Generated: 8632, Depth: 27}},
	{"members", inShortRun, explore.Counts{Distinct: 92, Generated: 167, Depth: 19}},
	{"handover", inShortRun, explore.Counts{Distinct: 339, Generated: 848, Depth: 32}},
	{"resign", inLongRun, explore.Counts{Distinct: 18231, Generated: 57454, Depth: 30}},
}

// TestDirectedModels: each has its number of states, its properties hold, and it takes only steps of Next.
func TestDirectedModels(t *testing.T) {
	for _, m := range directedModels {
		t.Run(m.name, func(t *testing.T) {
			if m.size != inShortRun && testing.Short() {
				t.Skip("it is searched without -short")
			}
			out := explore.Outcome(t, "kraft", "MCKRaft", m.name, "PROPERTY Spec", explore.Mistake{})
			require.Equal(t, tla.NoError, out.Kind, out.Name)
			assert.Equal(t, m.counts, explore.Counts{Distinct: out.Distinct, Generated: out.Generated, Depth: out.Depth})
		})
	}
}

// mistakes are what a guard of KRaft.tla prevents, and the model in which each breaks an invariant or a property.
// internal/dev/core plants more, which the proved protocol must refuse.
var mistakes = []explore.Mistake{
	{What: "copies of older records count", Model: "figure8", Old: ` /\ CoversOwnRecord(l, n)`},
	{What: "a new leader writes no record of its own", Model: "resign", Old: `LastEpoch(log[l]) < epoch[l] /\ Write`, New: `log[l] = <<>> /\ Write`},
}

// TestMistakes plants each mistake in KRaft.tla, and demands that its model breaks an invariant or a property.
func TestMistakes(t *testing.T) {
	for _, m := range mistakes {
		t.Run(m.What, func(t *testing.T) {
			if m.Model == "resign" && testing.Short() {
				t.Skip("it is searched without -short")
			}
			broken := explore.Check(t, "kraft", "MCKRaft", m.Model, "", m)
			require.NotEmpty(t, broken)
			t.Log(m.Model, "breaks", broken)
		})
	}
}
