package drafting

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/adapters/mapping"
	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/replay"
)

const samples = "../../../../samples/"

// verdictOf checks a log by the text of a mapping, or without one if that is empty.
func verdictOf(t *testing.T, path, text string) replay.Verdict {
	var o check.Options
	if text != "" {
		m, err := mapping.Parse("draft.yaml", []byte(text))
		require.NoError(t, err, text)
		o.Adapter = &check.Choice{Adapter: m.Adapter()}
	}
	reports, err := check.Files([]string{path}, o)
	require.NoError(t, err)
	require.Len(t, reports, 1)
	return reports[0].Summary.Verdict
}

// TestDraftsOfPrograms: the draft of a real run keeps its violation and adds none. That of the healthy run passes no faulty run that is a
// violation without it, and accuses no legal one.
func TestDraftsOfPrograms(t *testing.T) {
	runs, err := filepath.Glob(samples + "json/programs/*/[ob]*") // "ok…" and "bad-…"
	require.NoError(t, err)
	require.NotEmpty(t, runs)
	for _, run := range runs {
		t.Run(strings.TrimPrefix(run, samples), func(t *testing.T) {
			t.Parallel()
			own, err := Mapping(t.Context(), []string{run}, nil)
			require.NoError(t, err)
			if strings.Contains(run, "maelstrom") {
				require.Equal(t, ofCalls, own)
				return
			}
			isViolation := verdictOf(t, run, "") == replay.Violation
			require.Equal(t, isViolation, verdictOf(t, run, own) == replay.Violation, own)

			healthy := filepath.Join(filepath.Dir(run), "ok")
			if _, err := os.Stat(healthy); err != nil || healthy == run {
				return
			}
			ofHealthy, err := Mapping(t.Context(), []string{healthy}, nil)
			require.NoError(t, err)
			if isViolation {
				require.NotEqual(t, replay.Conforms, verdictOf(t, run, ofHealthy))
			} else if strings.HasPrefix(filepath.Base(run), "ok") {
				require.NotEqual(t, replay.Violation, verdictOf(t, run, ofHealthy), ofHealthy)
			}
		})
	}
}

// TestGuessDoesNotAccuse: nothing proves that the guessed rows are right, so one that accuses the log becomes a comment.
func TestGuessDoesNotAccuse(t *testing.T) {
	const log = "n1 became candidate in term 1\nn1 became leader in term 1\nn2 became leader in term 1\n"
	text, err := Mapping(t.Context(), []string{"-"}, strings.NewReader(log))
	require.NoError(t, err)
	require.Contains(t, text, "With this row, check finds I01 at line 3")
	require.Contains(t, text, `  # - BecomeLeader: "{server} became leader in term {currentTerm}"`)
	require.Contains(t, text, `  - Timeout: "{server} became candidate in term {currentTerm}"`)
	require.Contains(t, text, "\ndraft: true")
}
