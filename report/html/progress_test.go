package html

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/spec"
)

// TestProgress: a long run has a bounded number of samples, and they still show a stall and the last commit.
func TestProgress(t *testing.T) {
	var p progress
	group, commit := new(spec.Groups).Get("", spec.Profile{}, spec.ShowsCommit), uint64(0)
	for event := range uint64(100_000) {
		if event < 40_000 || event >= 50_000 {
			commit++
		}
		p.see(&spec.Action{After: spec.State{Has: spec.HasCommit, CommitIndex: commit}}, group, event, 0)
	}
	require.LessOrEqual(t, len(p.samples), maxSamples)
	require.Equal(t, commit, p.samples[len(p.samples)-1].commit)
	longest := uint64(0)
	for k, s := range p.samples[1:] {
		longest = max(longest, s.event-p.samples[k].event)
	}
	require.InDelta(t, 10_000, longest, 200)
}
