package record

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/spec"
)

// TestSavedComplaintOfOneLogStays: it names no server, and is not therefore older than the first step.
func TestSavedComplaintOfOneLogStays(t *testing.T) {
	w := New(func() int64 { return 1 })
	w.Printed = true
	w.Hear(&spec.Action{Ref: 1, Note: spec.Note{Kind: spec.ProcessStarts}}, nil)
	w.Hear(&spec.Action{Ref: 2, Note: spec.Note{Kind: spec.Trouble, Text: "could not join"}}, nil)
	w.process().writesAs(ServerRef{ID: 1})
	require.Empty(t, w.Timelines(false)[0].Moments)

	w.moments[0].Complaint.ofProcess = false // as an earlier release has saved it
	require.Len(t, w.Timelines(false)[0].Moments, 1)
}
