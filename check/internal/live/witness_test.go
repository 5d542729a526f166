package live

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check/internal/events"
)

// How a line about the health begins.
const (
	works      = "The cluster works."
	isDegraded = "The cluster is degraded."
	isDown     = "The cluster is down."
	mayBeDown  = "The cluster may be down."
	isUnknown  = "The health of the cluster is unknown."
)

// TestWitnesses: a watcher is attached to real logs that show only a part of their cluster.
func TestWitnesses(t *testing.T) {
	for folder, want := range map[string][]string{
		"testdata/witness/etcd-healed":          {isUnknown, "etcd-1 leads", "logs of all servers", "etcd://HOST"},
		"testdata/witness/etcd-leader-cut-off":  {mayBeDown, "logs of all servers"},
		"testdata/witness/etcd-warn-level":      {isUnknown, "etcd://HOST"},
		"testdata/witness/nats-cut-off":         {isDegraded, "nats-1 runs without a leader"},
		"testdata/witness/nats-majority-killed": {isUnknown, "does not reach", "nats://HOST"},
		storyData + "present/followers-paused":  {mayBeDown}, // a pipe does not show that the silent ones are watched
	} {
		t.Run(folder, func(t *testing.T) {
			lines := attach(t, logsIn(t, folder)).healthsWithin(time.Minute)
			require.Len(t, lines, 1)
			for _, words := range want {
				require.Contains(t, lines[0], words)
			}
		})
	}
}

// TestIdleMembersAreNotAway: a follower of a Vault that works is cut off. The other followers have nothing to log, so their empty
// logs do not confirm its time-outs.
func TestIdleMembersAreNotAway(t *testing.T) {
	logs := logsIn(t, storyData+"late/vault-2.0.1-5-follower-cut-off")
	for k := range logs {
		quiet := slices.Clone(logs)
		quiet[k].lines = nil
		for _, line := range healthsOfFiles(t, quiet) {
			require.NotContains(t, line, isDown, "%s is empty", logs[k].name)
			require.NotContains(t, line, "are away", "%s is empty", logs[k].name)
		}
	}
}

// TestRoutineLinesMoveTheClock: a paused follower has resumed, and the leader's log goes on with synthetic lines that no adapter
// needs. They age its complaints, and do not revive those that a silence has aged.
func TestRoutineLinesMoveTheClock(t *testing.T) {
	const routine = `{"level":"info","ts":"%s","caller":"mvcc/index.go:194","msg":"compact tree index","revision":%d}`
	logs := logsIn(t, "testdata/witness/etcd-follower-resumed")
	first := time.Date(2026, 12, 31, 3, 52, 44, 0, time.UTC)
	for _, silence := range []time.Duration{5 * time.Second, 2 * time.Minute} {
		s := attach(t, logs)
		lines := s.healthsWithin(silence)
		for k := range 8 {
			text := fmt.Appendf(nil, routine, first.Add(time.Duration(k)*20*time.Second).Format(time.RFC3339), k)
			s.deliver([]recordedLine{{log: logs[0].name, number: uint64(len(logs[0].lines) + k + 1), text: text, at: s.now}}, true)
			lines = s.healthsWithin(3 * time.Second)
		}
		require.Len(t, lines, 2, strings.Join(lines, "\n"))
		require.Contains(t, lines[0], isDegraded)
		require.Contains(t, lines[1], isUnknown)
		healths := slices.DeleteFunc(s.events, func(e events.Event) bool { return e.Kind != events.Health })
		require.True(t, healths[1].Time.After(first))
	}
}

// TestSilenceEndsNoOutage: two of three servers were killed, and then the stream of the third ends amid its campaigns.
func TestSilenceEndsNoOutage(t *testing.T) {
	logs := logsIn(t, storyData+"states/etcd-replaced-then-two-killed")
	for k, log := range logs {
		logs[k].lines = log.lines[len(log.lines)-40:]
	}
	said := strings.Join(attach(t, logs).healthsWithin(time.Minute), "\n")
	require.Contains(t, said, isDown)
	require.NotContains(t, said, works)
}
