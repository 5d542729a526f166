package main

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/internal/incidenttest"
)

// TestRecordings holds the samples that the lab recorded to their truth. Unlike want.txt, that cannot be rewritten to fit.
func TestRecordings(t *testing.T) {
	files, err := filepath.Glob("../../samples/*/*/" + incidenttest.Name)
	require.NoError(t, err)
	require.NotEmpty(t, files)
	for _, file := range files {
		dir := filepath.Dir(file)
		t.Run(strings.TrimPrefix(filepath.ToSlash(dir), "../../samples/"), func(t *testing.T) {
			run, err := incidenttest.Read(file)
			require.NoError(t, err)
			out, _, code := tracecheck(t, "check", "-q", "-o", "json", filepath.Join(dir, "trace"))
			grade := run.Judge([]byte(out), code)
			require.Empty(t, grade.Wrong)
			for _, l := range grade.Unconfirmed { // Vault elects a leader while it is initialised, before its API shows any
				require.Less(t, l.Term, run.Leaders[0].Term, "the status API never showed that %s", l)
			}
			if run.Accident {
				require.True(t, grade.Found, "the accident is not found")
			}
			if grade.Verdict != "inconclusive" {
				require.Positive(t, grade.Confirmed, "no leader is told")
			}
		})
	}
}

// TestRebuiltClusters appends to a recording the same run three days later, with two servers swapped, as if the cluster had been
// wiped and built again. Its terms then have other leaders, and that is no violation.
func TestRebuiltClusters(t *testing.T) {
	later := strings.NewReplacer("2026-12-25", "2026-12-28", "127.0.0.11", "127.0.0.13", "127.0.0.13", "127.0.0.11")
	for _, s := range logsIn(t, []string{"../../samples/sofajraft/1.4-members", "../../samples/mongodb/8.3-members"}) {
		again := slices.Clone(s.logs)
		again[0], again[2] = again[2], again[0]
		for i, lines := range again {
			s.logs[i] = slices.Concat(s.logs[i], strings.Split(later.Replace(strings.Join(lines, "\n")), "\n"))
		}
		out, summary, code := tracecheck(t, append([]string{"check"}, s.write(t)...)...)
		require.Zero(t, code, "%s\n%s%s", s.folder, out, summary)
		require.Contains(t, summary, " 2 groups", s.folder)
	}
}

// TestOneLogOfSeveralHosts: a line that names its server is that server's, although the log has called another its own.
func TestOneLogOfSeveralHosts(t *testing.T) {
	s := logsIn(t, []string{"../../samples/dragonboat/4.0-healthy"})[0]
	s.logs = [][]string{slices.Sorted(slices.Values(slices.Concat(s.logs...)))} // each line begins with its time
	out, summary, code := tracecheck(t, append([]string{"check"}, s.write(t)...)...)
	require.Zero(t, code, out+summary)
	require.Contains(t, summary, " 3 servers")
}
