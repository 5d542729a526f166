package check

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
)

// TestOrdinaryLogsProveALostCommit has real etcd 3.6.5, which lost 11 acknowledged writes after one member got an old disk.
func TestOrdinaryLogsProveALostCommit(t *testing.T) {
	r := reportOnRecords(t, "etcd-lost-commit.tar.xz")
	require.EqualValues(t, 1, r.Summary.Violations)
	require.Equal(t, "I04", r.Findings[0].Rule.ID)
	require.Equal(t, "lost", jsonOf(t, r).Get("state.data").String())
}

// TestAWinnerAndAnEarlierCommit has synthetic lines. a1 wins term 3 with the log 18@2.
func TestAWinnerAndAnEarlierCommit(t *testing.T) {
	const (
		wins = `a1 became candidate at term 3
a1 [logterm: 2, index: 18] sent MsgVote request to b2 at term 3
a1 [logterm: 2, index: 18] sent MsgVote request to c3 at term 3
a1 received MsgVoteResp from b2 at term 3
a1 became leader at term 3
`
		meets  = "raft.node: c3 elected leader a1 at term 2\n"
		forced = "forcing restart member\n"
	)
	starts := func(id string, term, commit int) string {
		return fmt.Sprintf("newRaft %s [peers: [], term: %d, commit: %d, applied: 0, lastindex: %d, lastterm: %[2]d]\n", id, term, commit, commit+20)
	}
	for name, c := range map[string]struct {
		lines  string
		isLost bool
	}{
		"the commit is shown later":   {wins + starts("c3", 2, 19), true},
		"the commit is shown first":   {starts("c3", 2, 19) + wins, true},
		"a higher one is shown first": {wins + starts("b2", 3, 90) + starts("c3", 2, 19), true},
		"only a tail is lost":         {wins + starts("c3", 2, 18), false},
		"the commit is the winner's":  {wins + starts("c3", 3, 19), false},
		"the winner was forced":       {starts("c3", 2, 19) + forced + wins, false},
		"a forced start makes one up": {wins + forced + starts("c3", 2, 19), false},
	} {
		var log []byte
		for second, text := range strings.Split(strings.TrimSpace(meets+c.lines), "\n") {
			log = fmt.Appendf(log, `{"level":"info","ts":"2026-03-02T10:00:%02d.000Z","msg":%q}`+"\n", second, text)
		}
		path := filepath.Join(t.TempDir(), "etcd.log")
		require.NoError(t, os.WriteFile(path, log, 0o644))
		findings := onlyReport(t, path).Findings
		require.Equal(t, c.isLost, slices.ContainsFunc(findings, func(f *report.Finding) bool { return f.Rule.ID == "I04" }), name)
	}
}

func TestAModuleThatJudgesNothingPassesNothing(t *testing.T) {
	for withModule, want := range map[bool]replay.Verdict{false: replay.Conforms, true: replay.Inconclusive} {
		reports, err := Files([]string{"testdata/records/etcd-healthy-disks.tar.xz"}, Options{Options: replay.Options{Module: withModule}})
		require.NoError(t, err)
		require.Equal(t, want, reports[0].Summary.Verdict)
	}
}
