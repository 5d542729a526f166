package main

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestWatcherOutlivesItsDisk: a file takes the place of the state's folder, so nothing can be saved.
func TestWatcherOutlivesItsDisk(t *testing.T) {
	t.Parallel()
	const leads = `{"action":"BecomeLeader","server":"NAME","after":{"currentTerm":2,"role":"Leader"}}` + "\n"
	for second, want := range map[string]int{strings.Replace(leads, "NAME", "b", 1): 1, `{"action":"Timeout","server":"b"}` + "\n": 3} {
		trace, state := filepath.Join(t.TempDir(), "trace.ndjson"), filepath.Join(t.TempDir(), "state")
		first := `{"tracecheck":1,"voters":["a","b","c"]}` + "\n" + strings.Replace(leads, "NAME", "a", 1)
		require.NoError(t, os.WriteFile(trace, []byte(first), 0o644))
		p := start(t, "check", "--follow", "--state", state, "--metrics", "127.0.0.1:0", trace)
		metrics := scraper{t, &p.errs}
		hasChecked := func(lines string) func() bool {
			return func() bool { return strings.Contains(metrics.scrape(), `verdict="checked"} `+lines+"\n") }
		}
		p.until(hasChecked("1"))
		require.NoError(t, os.Rename(state, state+".old"))
		require.NoError(t, os.WriteFile(state, nil, 0o644))

		log, err := os.OpenFile(trace, os.O_WRONLY|os.O_APPEND, 0)
		require.NoError(t, err)
		_, err = log.WriteString(second)
		require.NoError(t, err)
		require.NoError(t, log.Close())
		p.until(hasChecked("2"))
		require.Equal(t, want, p.end(syscall.SIGTERM), &p.errs)
		require.Equal(t, 1, strings.Count(p.errs.text(), "cannot save the state"), &p.errs)
	}
}
