package tracecheck_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck"
)

// TestRecordersPage runs the recorders of docs/recorders.md as a reader would: each block of
// code is a file, whose name is in its first line. The election that they record conforms.
// The one in Rust needs a crate, which the test may not download.
func TestRecordersPage(t *testing.T) {
	page, err := os.ReadFile(filepath.Join("docs", "recorders.md"))
	require.NoError(t, err)
	for language, commands := range map[string][]string{
		"python": {"python3 election.py trace.ndjson"},
		"java":   {"javac Recorder.java Election.java", "java Election trace.ndjson"},
		"cpp":    {"g++ -std=c++20 -Wall -Wextra -Werror -o election election.cpp", "./election trace.ndjson"},
	} {
		t.Run(language, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			blocks := regexp.MustCompile("(?s)```"+language+"\n(?://|#) (\\S+)\n(.*?)```").FindAllStringSubmatch(string(page), -1)
			require.Len(t, blocks, 2, "a recorder and an election")
			for _, b := range blocks {
				require.NoError(t, os.WriteFile(filepath.Join(dir, b[1]), []byte(b[2]), 0o644))
			}
			for _, command := range commands {
				words := strings.Fields(command)
				if _, err := exec.LookPath(words[0]); err != nil && words[0] != "./election" {
					t.Skipf("there is no %s here", words[0])
				}
				run := exec.Command(words[0], words[1:]...)
				run.Dir = dir
				out, err := run.CombinedOutput()
				require.NoError(t, err, "%s\n%s", command, out)
			}
			report, err := tracecheck.CheckFiles([]string{filepath.Join(dir, "trace.ndjson")}, tracecheck.Options{})
			require.NoError(t, err)
			require.NoError(t, report.Err())

			// The header must promise enough to count votes: with five more voters, the same election is lost.
			trace, err := os.ReadFile(filepath.Join(dir, "trace.ndjson"))
			require.NoError(t, err)
			trace = regexp.MustCompile(`"voters": ?\[`).ReplaceAll(trace, []byte(`"voters":["v","w","x","y","z",`))
			require.NoError(t, os.WriteFile(filepath.Join(dir, "minority.ndjson"), trace, 0o644))
			report, err = tracecheck.CheckFiles([]string{filepath.Join(dir, "minority.ndjson")}, tracecheck.Options{})
			require.NoError(t, err)
			require.ErrorContains(t, report.Err(), "quorum")
		})
	}
}
