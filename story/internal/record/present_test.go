package record

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
)

// watchOf returns an endless watch that has heard some notes of one log, five minutes apart.
func watchOf(notes ...spec.Note) *Watch {
	var now int64
	w := New(func() int64 { return now })
	w.Printed, w.Endless = true, true
	for k, note := range notes {
		now += int64(5 * limit.Minute)
		w.Hear(&spec.Action{Ref: spec.Ref(k + 1), Note: note}, nil)
	}
	return w
}

// asReleased returns a watch that goes on from w as a release has saved it which did not keep the present.
func asReleased(w *Watch) *Watch {
	w.journal.present, w.Logs()[0].Now = nil, Member{}
	resumed := New(w.Clock)
	resumed.Resume(w)
	return resumed
}

func TestPresentOutlastsTheJournal(t *testing.T) {
	notes := []spec.Note{{Kind: spec.Removes, Other: "n3"}}
	for range MaxObservations {
		notes = append(notes, spec.Note{Kind: spec.Overdue})
	}
	w := watchOf(notes...)
	require.Equal(t, WasOverdue, w.Observations()[0].Kind, "the journal has forgotten the removal")
	require.True(t, w.Logs()[0].Now.Links[ServerRef{Name: "n3"}].Changed.Removes)
	require.False(t, w.Present().IsPartial)
	require.True(t, asReleased(w).Present().IsPartial)
}

func TestPresentOfAnEarlierRelease(t *testing.T) {
	w := watchOf(
		spec.Note{Kind: spec.ProcessStarts}, spec.Note{Kind: spec.Reaches, Other: "n2"}, spec.Note{Kind: spec.CannotReach, Other: "n3"},
		spec.Note{Kind: spec.Trouble, Text: "is full", Repair: spec.RepairQuota}, spec.Note{Kind: spec.ShutsDown},
	)
	member, present := w.Logs()[0].Now, *w.Present()
	resumed := asReleased(w)
	require.True(t, member.AwaitsLeader)
	member.AwaitsLeader = false // such a state lacks the lines that name a leader, so it cannot claim that there were none
	require.Equal(t, member, resumed.Logs()[0].Now)
	require.Equal(t, present, *resumed.Present())
}
