package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestThrottle(t *testing.T) {
	var printed []string
	news := &throttle{print: func(text string, _ []string) { printed = append(printed, text) }}
	now := time.Unix(1, 0)
	for i := range newsBurst + 10 {
		news.offer(fmt.Sprint(i), nil, now)
	}
	news.flush(now.Add(perNews - 1))
	require.Len(t, printed, newsBurst)
	news.flush(now.Add(perNews))
	news.flush(now.Add(time.Hour))
	require.Equal(t, []string{"49; 9 before it not shown, --events has all"}, printed[newsBurst:])
}

// TestClusterNews: a followed folder gains the logs of a cluster, whose leader is lost and replaced.
func TestClusterNews(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	say := func(server string, second int, text string) {
		file, err := os.OpenFile(filepath.Join(dir, server+".log"), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
		require.NoError(t, err)
		_, err = fmt.Fprintf(file, `{"level":"info","ts":"2026-01-01T00:00:%02d.000Z","logger":"raft","caller":"raft/raft.go:1","msg":"%s %s"}`+"\n",
			second, strings.Repeat(server, 16), text)
		require.NoError(t, err)
		require.NoError(t, file.Close())
	}
	say("a", 1, "became candidate at term 2")
	say("a", 1, "[logterm: 1, index: 3] sent MsgVote request to bbbbbbbbbbbbbbbb at term 2")
	say("a", 1, "became leader at term 2")
	var out, errs running
	in, code := newInterrupt(), make(chan int)
	go func() {
		code <- run(in, []string{"check", "--follow", "--events", "-o", "ndjson", "--metrics", "127.0.0.1:0", dir}, strings.NewReader(""), &out, &errs)
	}()
	s := &scraper{t, &errs}
	s.until(`tracecheck_leader{group="",server="aaaaaaaaaaaaaaaa"`)
	say("b", 10, "became candidate at term 3")
	trace := fmt.Sprintf("trace=%q}", filepath.Join(dir, "a.log")+", "+filepath.Join(dir, "b.log"))
	require.Contains(t, s.until(`tracecheck_leader{group="",server="aaaaaaaaaaaaaaaa",`+trace+" 0"), `tracecheck_leaderless_seconds{group="",`+trace)
	say("b", 14, "became leader at term 3")
	metrics := s.until(`tracecheck_leader{group="",server="bbbbbbbbbbbbbbbb",` + trace + " 1")
	for _, want := range []string{
		`tracecheck_leader_changes_total{group="",` + trace + " 1",
		`tracecheck_leaderless_seconds{group="",` + trace + " 0",
		`tracecheck_leaderless_seconds_total{group="",` + trace + " 4",
		`tracecheck_last_line_timestamp_seconds{server="bbbbbbbbbbbbbbbb",` + trace,
	} {
		require.Contains(t, metrics, want)
	}
	say("a", 12, "became follower at term 3")
	s.until(`tracecheck_late_lines_total{` + trace + " 1")
	in.request()
	require.NotEqual(t, 1, <-code)
	require.Regexp(t, `(?s)"event":"elected".*"term":2.*"event":"leader-lost".*"event":"elected".*"term":3`, out.text())
	require.Equal(t, 1, strings.Count(errs.text(), "is elected leader of term 2"))
}

// TestToldWhileFollowing: nobody stops a watcher, so a loss and a log that no adapter reads must not wait for its report.
func TestToldWhileFollowing(t *testing.T) {
	t.Parallel()
	unknown := filepath.Join(t.TempDir(), "access.log")
	addLines(t, unknown, `192.0.2.1 - - [01/Dec/2026:05:17:20 +0000] "GET / HTTP/1.1" 200 612`)
	w := watchFiles(t, "--events", "-o", "ndjson", "../../samples/kraft/lost-records/trace", unknown)
	defer w.end()
	metrics := w.until(fmt.Sprintf("tracecheck_not_checked{trace=%q} 1", unknown))
	require.Contains(t, w.errs.text(), "tracecheck: following the directory ../../samples/kraft/lost-records/trace, "+unknown)
	require.Contains(t, w.errs.text(), "access.log is not checked: no adapter recognises")
	require.NotContains(t, metrics, "tracecheck_traces 0")

	w.until(`tracecheck_lost_records{committed="no"`)
	require.Eventually(t, func() bool { return strings.Contains(w.errs.text(), "orders-0 has lost 73 records") }, time.Minute, 10*time.Millisecond)
	addLines(t, unknown, campaign("a", 1)...)
	w.until(fmt.Sprintf("tracecheck_not_checked{trace=%q} 0", unknown))
	require.Regexp(t, `(?s)"event":"following".*"event":"loss".*has lost 73 records`, w.out.text())
}
