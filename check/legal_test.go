package check

import (
	"io"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
)

// TestLegalTraces: a correct Raft may write each of these traces, and each once raised a false alarm. The key _why in
// the header says what is unusual about it.
func TestLegalTraces(t *testing.T) {
	for _, complete := range []bool{false, true} {
		eachReport(t, "legal", complete, func(t *testing.T, s *replay.Summary) {
			for _, f := range s.Findings {
				t.Errorf("%s %s", f.Rule.ID, f.Message)
			}
		})
	}
}

// TestUnclearTraces: these traces come from correct clusters, but lack lines or hold several clusters.
func TestUnclearTraces(t *testing.T) {
	eachReport(t, "unclear", false, func(t *testing.T, s *replay.Summary) {
		require.Equal(t, replay.Inconclusive, s.Verdict)
	})
}

// TestFaultyTraces: these traces have a real fault, and it was once excused.
func TestFaultyTraces(t *testing.T) {
	eachReport(t, "faulty", false, func(t *testing.T, s *replay.Summary) {
		require.Equal(t, replay.Violation, s.Verdict)
	})
}

// eachReport checks each trace in a folder of testdata.
func eachReport(t *testing.T, folder string, complete bool, expect func(*testing.T, *replay.Summary)) {
	paths, err := filepath.Glob(filepath.Join("testdata", folder, "*"))
	require.NoError(t, err)
	require.NotEmpty(t, paths)
	o, err := NewOptions("", "", complete)
	require.NoError(t, err)
	for _, path := range paths {
		t.Run(filepath.Base(path), func(t *testing.T) {
			reports, err := Files([]string{path}, o)
			require.NoError(t, err)
			require.NoError(t, report.JSON(io.Discard, reports))
			require.NotZero(t, reports[0].Summary.Actions)
			expect(t, reports[0].Summary)
		})
	}
}
