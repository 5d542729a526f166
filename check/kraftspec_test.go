package check

import (
	"bytes"
	"compress/gzip"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
)

// againstKRaft checks the log of a quorum against KRaft.tla itself.
func againstKRaft(t *testing.T, log []byte) *report.Report {
	s, err := ReadSpecification("", "../spec/formal/kraft/binding.yaml", "")
	require.NoError(t, err)
	r, err := hold(s, log)
	require.NoError(t, err)
	return r
}

// quorumLog returns the lines of all servers of a recording in samples/kraft, in the order of their times.
func quorumLog(t *testing.T, sample string) []byte {
	folder := filepath.Join("..", "samples", "kraft", sample)
	nodes, err := filepath.Glob(filepath.Join(folder, "nodes", "*.gz"))
	require.NoError(t, err)
	if len(nodes) == 0 {
		log, err := os.ReadFile(filepath.Join(folder, "trace.log"))
		require.NoError(t, err)
		return log
	}
	const stamp = len("[2026-12-01 14:33:01,799]")
	var lines [][]byte
	for _, node := range nodes {
		packed, err := os.ReadFile(node)
		require.NoError(t, err)
		in, err := gzip.NewReader(bytes.NewReader(packed))
		require.NoError(t, err)
		log, err := io.ReadAll(in)
		require.NoError(t, err)
		for line := range bytes.Lines(log) {
			if len(line) > stamp && line[0] == '[' {
				lines = append(lines, line)
			}
		}
	}
	slices.SortStableFunc(lines, func(a, b []byte) int { return bytes.Compare(a[:stamp], b[:stamp]) })
	return bytes.Join(lines, nil)
}

// TestKRaftRecordings checks recordings of real Kafka against KRaft.tla.
func TestKRaftRecordings(t *testing.T) {
	for sample, want := range map[string]replay.Verdict{
		"3.9-static": replay.Conforms, "3.9-majority-lost": replay.Conforms, "3.9-truncation": replay.Conforms,
		"4.4-leader-killed": replay.Conforms, "4.4-leader-killed-trace": replay.Conforms, "4.4-leader-paused": replay.Conforms,
		"4.4-membership": replay.Conforms, "4.4-membership-nodes": replay.Conforms, "4.4-snapshots": replay.Conforms,
		"4.4-truncation-trace": replay.Conforms, "4.4-unclean-election": replay.Conforms,
		"3.9-wiped-static": replay.Violation, "4.4-wiped-disk": replay.Violation, // a static voter has lost its disk
		"3.9-to-4.4-upgrade": replay.Inconclusive, // the fetches allow too many states
	} {
		t.Run(sample, func(t *testing.T) {
			r := againstKRaft(t, quorumLog(t, sample))
			assert.Equal(t, want, r.Summary.Verdict)
			assert.NotContains(t, r.Use.Untaken, "BecomeCandidate")
			assert.NotContains(t, r.Use.Untaken, "BecomeLeader")
		})
	}
}

// TestKRaftUpgrade checks the rolling upgrade without its broker, whose fetches multiply the possible states.
func TestKRaftUpgrade(t *testing.T) {
	log := regexp.MustCompile(`(?m)^.*id=10\].*\n`).ReplaceAll(quorumLog(t, "3.9-to-4.4-upgrade"), nil)
	assert.Equal(t, replay.Conforms, againstKRaft(t, log).Summary.Verdict)
}

// TestKRaftChangedRecordings changes the lines of a recording that a pattern matches.
func TestKRaftChangedRecordings(t *testing.T) {
	for _, c := range []struct {
		name, line, old, change string
		want                    replay.Verdict
		message                 string // a part of the first finding
	}{
		{"a second vote", `id=1\] Vote .*replicaEpoch=3.*preVote=false`, `rejected`, `granted`, replay.Violation, "GrantVote(1"},
		{"a follower of the loser", `id=1\] Completed .*FollowerState\(.*epoch=2, leader=2`, `leader=2`, `leader=3`, replay.Violation, "Follow(1, 2, 3)"},

		// The built-in machine does not find these two.
		{"a candidate without pre-votes", `id=1\] Vote .*replicaId=2.*preVote=true`, `granted`, `rejected`, replay.Violation, "BecomeCandidate(2)"},
		{"a vote for a log of an earlier epoch", `id=1\] Vote .*replicaEpoch=4.*preVote=false`, `lastOffsetEpoch=2`, `lastOffsetEpoch=1`, replay.Violation, "GrantVote(1"},

		// Here the log does not show every step.
		{"a missing transition", `id=2\] Completed transition to ProspectiveState\(epoch=1`, `Completed`, `-`, replay.Inconclusive, "GrantPreVote(1"},
		{"a missing beginning", `id=1\] Completed .*(epoch=0|to UnattachedState\(epoch=1)`, `Completed`, `-`, replay.Inconclusive, ""},
		{"a missing server", `id=1\]`, `RaftManager`, `-`, replay.Inconclusive, ""},
		{"a new disk", `id=3\] Completed .*Resigned.*from null`, `ResignedState\(.* from`, `UnattachedState(epoch=0) from`, replay.Inconclusive, "Restart(3"},
	} {
		t.Run(c.name, func(t *testing.T) {
			var log strings.Builder
			line, old := regexp.MustCompile(c.line), regexp.MustCompile(c.old)
			for text := range strings.Lines(string(quorumLog(t, "4.4-leader-killed"))) {
				if line.MatchString(text) {
					text = old.ReplaceAllString(text, c.change)
				}
				log.WriteString(text)
			}
			r := againstKRaft(t, []byte(log.String()))
			assert.Equal(t, c.want, r.Summary.Verdict)
			require.NotEmpty(t, r.Summary.Findings)
			assert.Contains(t, r.Summary.Findings[0].Message, c.message)

			proposed := Reader(strings.NewReader(log.String()), "log", withKRaft(t))
			assert.True(t, proposed.Summary.Module.Unchecked)
			if c.want == replay.Violation {
				assert.Equal(t, r.Summary.Findings[0].Ref, proposed.Summary.Module.Refused, "the search refuses the same line")
			} else {
				assert.Empty(t, proposed.Summary.Module.Refused)
			}
		})
	}
}

func withKRaft(t *testing.T) Options {
	s, err := ReadSpecification("kraft", "", "")
	require.NoError(t, err)
	return Options{Spec: s}
}

// TestKRaftAllowsHealthyRecordings gives the built-in module logs, disks and dumps of real Kafka.
func TestKRaftAllowsHealthyRecordings(t *testing.T) {
	for _, path := range []string{
		"../samples/kraft/3.9-to-4.4-upgrade/nodes", "../samples/kraft/3.9-truncation/nodes", "../samples/kraft/4.4-membership-nodes/nodes",
		"../samples/kraft-metadata/3.9-snapshots/trace", "../samples/kraft-metadata/4.4-leader-killed/trace", "../samples/kraft-metadata/4.4-truncation/trace",
		"testdata/records/behind-snapshot", "testdata/records/cleared-elr.txt.gz", "testdata/records/five-controllers.tar.xz",
	} {
		t.Run(path, func(t *testing.T) {
			reports, err := Files([]string{path}, withKRaft(t))
			require.NoError(t, err)
			s := reports[0].Summary
			assert.Equal(t, replay.Conforms, s.Verdict)
			assert.False(t, s.Module.Unchecked)
			assert.True(t, slices.ContainsFunc(s.Notes, func(n replay.Note) bool { return strings.Contains(n.Text, "were inferred") }))
		})
	}
}

// TestKRaftBesideTheMachine checks that the built-in module hides no violation of the machine, and makes none by itself.
func TestKRaftBesideTheMachine(t *testing.T) {
	s, err := ReadSpecification("kraft", "", "")
	require.NoError(t, err)
	changed := func(pattern, change string) *report.Report {
		log := regexp.MustCompile(pattern).ReplaceAll(quorumLog(t, "4.4-leader-killed"), []byte(change))
		return Reader(bytes.NewReader(log), "log", Options{Spec: s})
	}
	assert.Equal(t, replay.Violation, changed(`epoch=4, epochStartOffset=\d+`, "epoch=4, epochStartOffset=5").Summary.Verdict)
	withoutPreVotes := changed(`(id=1\] Vote .*replicaId=2.*preVote=true.*)granted`, "${1}rejected")
	assert.Equal(t, replay.Inconclusive, withoutPreVotes.Summary.Verdict)
	assert.Contains(t, withoutPreVotes.Findings[0].Message, "BecomeCandidate(2)")

	perServer, err := Files([]string{"../samples/kraft/4.4-leader-paused/nodes"}, Options{Spec: s})
	require.NoError(t, err)
	assert.Equal(t, replay.Conforms, perServer[0].Summary.Verdict)
	assert.NotZero(t, perServer[0].Summary.Module.Allowed)
}
