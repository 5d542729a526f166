package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// TestFollowUnexplained: a new warning is told while a log is followed, and again in its report, with or without an adapter.
func TestFollowUnexplained(t *testing.T) {
	t.Parallel()
	for name, first := range map[string]string{
		"etcd":    `{"level":"info","ts":"2026-03-02T10:00:01Z","logger":"raft","msg":"8e9e05c52164694d became leader at term 4"}`,
		"unknown": `{"level":"info","ts":"2026-03-02T10:00:01Z","msg":"the shop is open"}`,
	} {
		t.Run(name, func(t *testing.T) {
			lines := []string{first}
			for _, thing := range []string{"moon", "moon", "tide", "wind", "rain"} {
				lines = append(lines, `{"level":"warn","ts":"2026-03-02T10:00:02Z","msg":"the `+thing+` is odd","try":`+strings.Repeat("1", len(lines))+`}`)
			}
			path := filepath.Join(t.TempDir(), "n1.log")
			require.NoError(t, os.WriteFile(path, []byte(strings.Join(lines, "\n")+"\n"), 0o644))

			var out, errs running
			in, code := newInterrupt(), make(chan int)
			go func() {
				code <- run(in, []string{"check", "--follow", "--events", "-o", "ndjson", path}, strings.NewReader(""), &out, &errs)
			}()
			allTold := func() bool { return strings.Count(out.text(), `"event":"unexplained"`) == 4 }
			require.Eventually(t, allTold, time.Minute, 10*time.Millisecond)
			in.request()
			require.Equal(t, 4, <-code)
			require.Equal(t, 3, strings.Count(errs.text(), "unexplained: this server logged"), errs.text())
			require.Contains(t, errs.text(), `unexplained  this server logged the warning "the moon is odd" twice`)
		})
	}
}
