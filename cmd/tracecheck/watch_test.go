package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// watching is a check that follows files.
type watching struct {
	scraper
	out       running
	interrupt *interrupt
	code      chan int
}

func watchFiles(t *testing.T, args ...string) *watching {
	w := &watching{scraper: scraper{t, &running{}}, interrupt: newInterrupt(), code: make(chan int)}
	args = append([]string{"check", "--follow", "--metrics", "127.0.0.1:0"}, args...)
	go func() { w.code <- run(w.interrupt, args, strings.NewReader(""), &w.out, w.errs) }()
	return w
}

// untilChecked waits until one trace has checked so many lines.
func (w *watching) untilChecked(lines int) {
	w.t.Helper()
	checked := regexp.MustCompile(fmt.Sprintf(`verdict="checked"} %d\n`, lines))
	require.Eventually(w.t, func() bool { return checked.MatchString(w.scrape()) }, time.Minute, 10*time.Millisecond, "%d lines: %s", lines, w.errs)
}

// end returns the exit status.
func (w *watching) end() int {
	w.interrupt.request()
	return <-w.code
}

func addLines(t *testing.T, path string, lines ...string) {
	require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o755))
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
	require.NoError(t, err)
	_, err = file.WriteString(strings.Join(lines, "\n") + "\n")
	require.NoError(t, err)
	require.NoError(t, file.Close())
}

// etcdSays is a synthetic line of the server whose id repeats a letter.
func etcdSays(server string, second int, text string) string {
	const form = `{"level":"info","ts":"2026-01-01T00:00:%02d.000Z","logger":"raft","caller":"raft/raft.go:1","msg":"%s %s"}`
	return fmt.Sprintf(form, second, strings.Repeat(server, 16), text)
}

// campaign returns the lines of server a or b, which asks the other.
func campaign(server string, second int) []string {
	other := strings.Repeat(strings.Trim("ab", server), 16)
	return []string{
		etcdSays(server, second, "became candidate at term 2"),
		etcdSays(server, second, "[logterm: 1, index: 3] sent MsgVote request to "+other+" at term 2"),
	}
}

const nothingOfNote = "2026-01-01T00:00:00.000Z compacted"

// TestFilesWithNewNames: servers go on in new files, before the check begins, while it runs and while it is stopped. Their
// logs stay one cluster, and a finding names the real files.
func TestFilesWithNewNames(t *testing.T) {
	for name, form := range map[string]string{"hclog": "%s/etcd-170140671%d.log", "kubelet": "pods/db_%s_5f1c/etcd/%d.log"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir, state := t.TempDir(), t.TempDir()
			file := func(server string, n int) string { return filepath.Join(dir, fmt.Sprintf(form, server, n)) }
			addLines(t, file("a", 0), nothingOfNote)
			addLines(t, file("a", 1), campaign("a", 1)...)
			addLines(t, file("a", 2), etcdSays("a", 2, "became leader at term 2"))
			addLines(t, file("b", 0), campaign("b", 3)[0])
			w := watchFiles(t, "--state", state, dir)
			addLines(t, file("b", 1), campaign("b", 3)[1])
			w.untilChecked(5)
			addLines(t, file("a", 3), etcdSays("a", 4, "became follower at term 3"))
			w.untilChecked(6)
			require.NotEqual(t, 1, w.end())

			addLines(t, file("b", 2), etcdSays("b", 5, "became leader at term 2"))
			w = watchFiles(t, "--state", state, dir)
			w.untilChecked(7)
			require.Equal(t, 1, w.end())
			require.Regexp(t, `(?s)violation I01 .*`+regexp.QuoteMeta(file("b", 2)+":1\n"), w.out.text())

			out, errs, code := tracecheck(t, "check", dir)
			require.Equal(t, 1, code, "the finished files: %s%s", out, errs)
		})
	}
}

// TestOwnStatesIntoACluster: each file has a state of its own, as earlier releases saved them, and one log is rotated
// before the check starts again. The cluster knows the lines from before.
func TestOwnStatesIntoACluster(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	a, b, state := filepath.Join(dir, "a.log"), filepath.Join(dir, "b.log"), filepath.Join(dir, "state")
	addLines(t, a, append(campaign("a", 1), etcdSays("a", 2, "became leader at term 2"))...)
	addLines(t, b, campaign("b", 3)...)
	w := watchFiles(t, "--separate", "--state", state, a, b)
	w.untilChecked(3)
	w.untilChecked(2)
	require.NotEqual(t, 1, w.end())

	require.NoError(t, os.Rename(a, a+".1"))
	require.NoError(t, os.WriteFile(a, nil, 0o644))
	addLines(t, b, etcdSays("b", 4, "became leader at term 2"))
	w = watchFiles(t, "--state", state, a, b)
	w.untilChecked(6)
	require.Equal(t, 1, w.end())
	require.Contains(t, w.out.text(), "violation I01 ")
}

// TestPiecesAtTheStart: a followed log is read from its oldest piece.
func TestPiecesAtTheStart(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	addLines(t, filepath.Join(dir, "a.log.2"), campaign("a", 1)...)
	addLines(t, filepath.Join(dir, "a.log.1"), etcdSays("a", 2, "became leader at term 2"))
	addLines(t, filepath.Join(dir, "a.log"), etcdSays("a", 5, "became follower at term 3"))
	addLines(t, filepath.Join(dir, "b.log"), append(campaign("b", 3), etcdSays("b", 4, "became leader at term 2"))...)
	w := watchFiles(t, dir)
	w.untilChecked(7)
	require.Equal(t, 1, w.end())
	require.Contains(t, w.out.text(), "a.log.1:1 ")
}

// TestSpecificationOfSeveralLogs: the logs of two named processes are one trace of the user's specification, also across a
// restart of the check.
func TestSpecificationOfSeveralLogs(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	path := func(name string) string { return filepath.Join(dir, name) }
	addLines(t, path("Turn.tla"), "---- MODULE Turn ----", "VARIABLE last", "Init == last = 0", `Play(p) == last # p /\ last' = p`,
		`Next == \E p \in {1, 2} : Play(p)`, "====")
	play := func(player, clock int) {
		addLines(t, path(fmt.Sprint("p", player)), fmt.Sprintf(`{"event":"Play","event_args":[%d],"clock":%d}`, player, clock))
	}
	args := []string{"--spec", path("Turn.tla"), "--state", path("state"), "--node", "one=" + path("p1"), "--node", "two=" + path("p2")}
	for clock := 1; clock <= 4; clock++ {
		play(2-clock%2, clock)
	}
	w := watchFiles(t, args...)
	w.untilChecked(4)
	require.Equal(t, 0, w.end(), "%s", w.errs)

	play(2, 5)
	w = watchFiles(t, args...)
	w.untilChecked(5)
	require.Equal(t, 1, w.end(), "%s", w.errs)
	require.Contains(t, w.out.text(), "violation T01 not-a-step: Play(2) ")
}

// TestClusterInOneFileStaysApart: after a restart, the new lines of a file with a whole cluster are all from one server. It
// must not join another cluster that knows that name.
func TestClusterInOneFileStaysApart(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	a, b, other := filepath.Join(dir, "a.log"), filepath.Join(dir, "b.log"), filepath.Join(dir, "other.log")
	const asks = "[logterm: 1, index: 3] sent MsgVote request to %s at term 2"
	addLines(t, a, append(campaign("a", 1), etcdSays("a", 1, fmt.Sprintf(asks, strings.Repeat("c", 16))), etcdSays("a", 2, "became leader at term 2"))...)
	addLines(t, b, campaign("b", 3)...)
	addLines(t, other, etcdSays("a", 1, "became follower at term 1"), etcdSays("c", 1, "became follower at term 1"))
	args := []string{"--state", filepath.Join(dir, "state"), a, b, other}
	w := watchFiles(t, args...)
	w.untilChecked(6)
	w.untilChecked(2)
	require.NotEqual(t, 1, w.end())

	require.NoError(t, os.Rename(other, other+".1"))
	addLines(t, other, etcdSays("c", 4, "became candidate at term 2"))
	for i, line := range []string{fmt.Sprintf(asks, strings.Repeat("a", 16)), "became leader at term 2"} {
		w = watchFiles(t, args...)
		addLines(t, other, etcdSays("c", 5, line))
		w.untilChecked(6)
		w.untilChecked(4 + i)
		require.NotEqual(t, 1, w.end(), "%s", &w.out)
	}
}
