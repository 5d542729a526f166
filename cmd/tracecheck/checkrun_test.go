package main

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check"
)

func TestSpeedCountsTheSurvey(t *testing.T) {
	reports, err := check.Files([]string{"../../samples/native/every-action/trace.ndjson"}, check.Options{})
	require.NoError(t, err)
	var stderr strings.Builder
	r := &checkRun{checkFlags: &checkFlags{interrupt: &interrupt{}}, stderr: &stderr, gathering: 3 * time.Second}
	require.NoError(t, r.summarise(check.Result{Report: reports[0], Bytes: 100e6, Took: time.Second}, false))
	require.Contains(t, stderr.String(), " 25.0 MB/s")
}
