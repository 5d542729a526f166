package main

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// watchRecording follows copies of the logs of three servers.
func watchRecording(t *testing.T, folder string) *watching {
	dir := t.TempDir()
	for _, name := range []string{"n1.log", "n2.log", "n3.log"} {
		addLines(t, filepath.Join(dir, name), readLog(t, filepath.Join(folder, name+".gz"))...)
	}
	return watchFiles(t, dir)
}

// TestFullDatabaseInMetrics: the cluster has raised NOSPACE, and refuses all writes until the end.
func TestFullDatabaseInMetrics(t *testing.T) {
	t.Parallel()
	w := watchRecording(t, "../../adapters/testdata/faults/etcd-3.6.15/nospace")
	full := regexp.MustCompile(`\ntracecheck_database_full\{.*\} 1\n`)
	require.Eventually(t, func() bool { return full.MatchString(w.scrape()) }, time.Minute, 10*time.Millisecond)
	w.end()
}

// TestRivalsInMetrics: n2 was forced while n1 led on. The warnings are replaced, since by those n2 might also have ended.
func TestRivalsInMetrics(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	for _, name := range []string{"n1.log", "n2.log", "n3.log"} {
		lines := readLog(t, "../../story/testdata/states/etcd-split/"+name+".gz")
		for k, line := range lines {
			if stamp, _, isWarning := strings.Cut(line, " W | "); isWarning {
				lines[k] = stamp + " I | etcdserver: idle"
			}
		}
		addLines(t, filepath.Join(dir, name), lines...)
	}
	w := watchFiles(t, dir)
	rivals := regexp.MustCompile(`\ntracecheck_rival_leaders\{.*\} 2\n`)
	require.Eventually(t, func() bool { return rivals.MatchString(w.scrape()) }, time.Minute, 10*time.Millisecond)
	w.end()
}

// TestStateInMetrics: one of three members has crashed for good, so a watcher says that no further one may fail.
func TestStateInMetrics(t *testing.T) {
	t.Parallel()
	w := watchRecording(t, "../../samples/dragonboat/4.0-wiped/trace")
	metrics := w.until(`tracecheck_member_away{group="",kind="down",name="127.0.0.11:63000"`)
	require.Regexp(t, `\ntracecheck_health\{.*health="degraded".*\} 1\n`, metrics)
	require.Regexp(t, `\ntracecheck_spare_members\{.*\} 0\n`, metrics)
	require.Regexp(t, `\ntracecheck_database_full\{.*\} 0\n`, metrics)
	require.Regexp(t, `\ntracecheck_rival_leaders\{.*\} 0\n`, metrics)
	w.end()
}

// TestReplacedClusterDoesNotReassure: an empty cluster begins right after another has ended. The summary of the old one comes
// first, and must not say that no data is lost.
func TestReplacedClusterDoesNotReassure(t *testing.T) {
	dir := t.TempDir()
	for minute, ids := range [][]string{{"a", "b"}, {"c", "d"}} {
		leader, follower := strings.Repeat(ids[0], 16), strings.Repeat(ids[1], 16)
		say := func(server string, second int, text string) {
			addLines(t, filepath.Join(dir, server[:1]+".log"), fmt.Sprintf(
				`{"level":"info","ts":"2026-01-01T00:00:%02d.000Z","logger":"raft","caller":"raft/raft.go:1","msg":"%s"}`, 20*minute+second, text))
		}
		for _, server := range []string{leader, follower} {
			say(server, 0, server+" became follower at term 0")
			say(server, 0, "newRaft "+server+" [peers: [], term: 0, commit: 0, applied: 0, lastindex: 0, lastterm: 0]")
			say(server, 0, server+" became follower at term 1")
		}
		say(leader, 14, leader+" became candidate at term 2")
		say(leader, 14, leader+" [logterm: 1, index: 2] sent MsgVote request to "+follower+" at term 2")
		say(leader, 15, leader+" became leader at term 2")
		say(follower, 15, "raft.node: "+follower+" elected leader "+leader+" at term 2")
	}
	_, summary, _ := tracecheck(t, "check", dir)
	summary = strings.Join(strings.Fields(summary), " ")
	require.Contains(t, summary, "An empty cluster begins right after this one.")
	require.NotContains(t, summary, "No line shows a loss of data")
}
