package plaintest

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
)

const programs = "../../../../samples/json/programs/"

// openRuns are the runs whose first answer is inconclusive, with the finding or the doubt that it must show.
var openRuns = map[string]string{
	"justin0u0-raft/bad-commit-no-quorum": "this breaks C01",
	"raft-consensus/bad-forgets-term":     "P02",
	"leifdb/bad-votes-twice":              "I01",
}

func TestPrograms(t *testing.T) {
	runs, err := filepath.Glob(programs + "*/[ob]*") // "ok…" and "bad-…"
	require.NoError(t, err)
	require.NotEmpty(t, runs)
	for _, run := range runs {
		name := strings.TrimPrefix(filepath.ToSlash(run), programs)
		t.Run(name, func(t *testing.T) {
			r := checkRun(t, run, check.Options{})
			got, detail := outcome(r)
			switch shows, isOpen := openRuns[name]; {
			case isOpen:
				assert.Equal(t, replay.Inconclusive, r.Summary.Verdict)
				assert.Contains(t, detail+r.Summary.Doubt.Why, shows)
			case strings.HasPrefix(filepath.Base(run), "ok"):
				assert.Equal(t, "conforms", got, detail)
			default:
				assert.Equal(t, replay.Violation, r.Summary.Verdict, detail)
			}
		})
	}
}

func checkRun(t *testing.T, directory string, o check.Options) *report.Report {
	reports, err := check.Files([]string{directory}, o)
	require.NoError(t, err)
	require.Len(t, reports, 1)
	return reports[0]
}
