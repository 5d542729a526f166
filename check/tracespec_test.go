package check

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check/internal/userspec"
	"github.com/tracecheck/tracecheck/replay"
)

// TestSearchEndsWhenInterrupted: a trace specification stops its search, and claims nothing about the lines beyond.
func TestSearchEndsWhenInterrupted(t *testing.T) {
	const folder = "../samples/spec/lock-server/"
	s, err := ReadSpecification(folder+"TraceLockServer.tla", "", "")
	require.NoError(t, err)
	verdict := func(ctx context.Context) replay.Verdict {
		j := &Job{Path: folder + "trace.ndjson"}
		choice, err := userspec.Bind(ctx, s, userspec.Log{Each: j.Lines})
		require.NoError(t, err)
		d, err := j.Check(choice, func(t *Trace, _ bool) *Driver { return NewDriver(t, Options{}) })
		require.NoError(t, err)
		return d.Report.Summary.Verdict
	}
	require.Equal(t, replay.Conforms, verdict(t.Context()))
	interrupted, cancel := context.WithCancel(t.Context())
	cancel()
	require.Equal(t, replay.Inconclusive, verdict(interrupted))
}
