package record

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/spec"
)

// TestJoinForgetsAnOldCause: a peer answers under its address, between two complaints under its id.
func TestJoinForgetsAnOldCause(t *testing.T) {
	line := func(second int64, kind ObservationKind, note spec.Note) *Observation {
		return &Observation{Place: Place{Ref: spec.Ref(second), Time: second * 1e9}, Kind: kind, Note: note}
	}
	for _, c := range []struct{ before, after, want spec.Cause }{
		{spec.Closed, spec.NoCause, spec.NoCause},
		{spec.Refused, spec.NoCause, spec.NoCause},
		{spec.Closed, spec.Refused, spec.Refused},
	} {
		var byAddress, byID Link
		byID.see(line(1, LostPeer, spec.Note{Kind: spec.CannotReach, Cause: c.before}))
		byAddress.see(line(2, ReachedPeer, spec.Note{Kind: spec.Replicates}))
		byID.see(line(3, LostPeer, spec.Note{Kind: spec.CannotReach, Cause: c.after}))
		byAddress.Join(&byID)
		require.Equal(t, c.want, byAddress.Cause, "%+v", c)
	}
}
