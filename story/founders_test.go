package story_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/story"
)

// TestStaggeredFirstStart: the synthetic log of a1 ends, and then two others start empty and elect a leader. They have replaced
// a cluster only if a1 held anything.
func TestStaggeredFirstStart(t *testing.T) {
	line := func(minute int, fields string) string {
		return fmt.Sprintf(`{"level":"info","ts":"2031-05-06T10:%02d:00.000Z",%s}`+"\n", minute, fields)
	}
	raft := func(minute int, message string) string { return line(minute, `"logger":"raft","msg":"`+message+`"`) }
	start := func(minute int, id string) string {
		return line(minute, `"caller":"embed/etcd.go:1","msg":"starting an etcd server","member-initialized":false`) +
			line(minute, `"caller":"etcdserver/raft.go:1","msg":"starting local member","local-member-id":"`+id+`","cluster-id":"c1"`) +
			raft(minute, "newRaft "+id+" [peers: [], term: 0, commit: 0, applied: 0, lastindex: 0, lastterm: 0]")
	}
	for role, lost := range map[string]bool{"candidate": false, "leader": true} {
		dir := t.TempDir()
		for name, text := range map[string]string{
			"a1.log": start(0, "a1") + raft(1, "a1 became "+role+" at term 2"),
			"b1.log": start(20, "b1") + raft(21, "b1 became leader at term 3"),
			"b2.log": start(20, "b2") + raft(21, "b2 became follower at term 3"),
		} {
			require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
		}
		reports, err := check.Files([]string{dir}, check.Options{Clusters: map[string]string{dir: "prod"}})
		require.NoError(t, err)
		require.Len(t, reports, 1)
		require.Equal(t, lost, slices.ContainsFunc(reports[0].Story.Incidents, (*story.Incident).LossIfTrue), role)
	}
}

// TestFounderWhoseLogEndsEarly: the log of the first server of RedisRaft is cut before the other two join it. They elect its
// successor, and have replaced nothing.
func TestFounderWhoseLogEndsEarly(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS("../samples/redisraft/recorded-leader-killed/trace")))
	founder := filepath.Join(dir, "node1.log")
	text, err := os.ReadFile(founder)
	require.NoError(t, err)
	before, _, isCut := bytes.Cut(text, []byte("18259:M 30 Dec 2026 18:06:27"))
	require.True(t, isCut)
	require.NoError(t, os.WriteFile(founder, before, 0o644))

	reports, err := check.Files([]string{dir}, check.Options{})
	require.NoError(t, err)
	require.Len(t, reports, 1)
	require.False(t, slices.ContainsFunc(reports[0].Story.Incidents, (*story.Incident).LossIfTrue))
}
