package story_test

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/report"
)

// TestHead: each sentence of the head comes where its conditions hold, and not where one of
// them does not. The logs are as short as they can be.
//
//	head
//	LINES
//	----
//	the sentences
//
// "== n1.log" begins the log of another server. A line of etcd may be written without what
// stands around its message: "10:00:01 a1 became leader at term 2".
func TestHead(t *testing.T) {
	datadriven.Walk(t, "testdata/head", func(t *testing.T, path string) {
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			require.Equal(t, "head", d.Cmd)
			dir := t.TempDir()
			var paths []string
			var files []*strings.Builder
			for _, line := range strings.Split(d.Input, "\n") {
				name, begins := strings.CutPrefix(line, "== ")
				if begins || files == nil {
					if !begins {
						name = "trace.log"
					}
					paths, files = append(paths, filepath.Join(dir, name)), append(files, &strings.Builder{})
				}
				if !begins {
					files[len(files)-1].WriteString(etcd(line) + "\n")
				}
			}
			for k, path := range paths {
				require.NoError(t, os.WriteFile(path, []byte(files[k].String()), 0o644))
			}
			reports, err := check.Files(paths, check.Options{})
			require.NoError(t, err)
			require.Len(t, reports, 1, "the files are not one trace")
			return sentences(reports[0])
		})
	})
}

// etcd puts around a message what etcd puts around it.
func etcd(line string) string {
	clock, message, ok := strings.Cut(line, " ")
	if !ok || len(clock) < len("10:00:01") || clock[2] != ':' {
		return line
	}
	return `{"level":"info","ts":"2026-12-01T` + clock + `Z","logger":"raft","caller":"etcdserver/zap_raft.go:77","msg":"` + message + `"}`
}

func sentences(r *report.Report) string {
	var text strings.Builder
	for _, s := range r.Head() {
		text.WriteString(s.Text + "\n")
	}
	for _, u := range r.Notable() {
		text.WriteString(u.Level + ": line " + strconv.FormatUint(u.First.Line, 10) + ": " + u.Text + "\n")
	}
	if r.Story != nil && r.Story.Next != "" {
		text.WriteString("next: " + r.Story.Next + "\n")
	}
	if text.Len() == 0 {
		return "(nothing is said)\n"
	}
	return text.String()
}
