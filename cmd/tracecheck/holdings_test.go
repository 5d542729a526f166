package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// etcdLogs writes the synthetic logs of three members, in the words of etcd 3.5. All have seen the election of n1.
type etcdLogs struct {
	lines [3][]string
	now   time.Time
}

var etcdIDs = [3]uint64{0x1d4a77c09e35b821, 0x6b90f2e4a1c7d553, 0xa83c15d7f0926e4b}

const learnerID, otherLearnerID = 0xd2e6094b7c18f3a5, 0xe11c5e0f6a3d9b47

func newEtcdLogs(versions ...string) *etcdLogs {
	l := &etcdLogs{now: time.Date(2031, 3, 4, 8, 0, 0, 0, time.UTC)}
	for n := range 3 {
		l.start(n, versions[n%len(versions)], 3)
	}
	l.raft(0, "became candidate at term 4")
	l.raft(1, fmt.Sprintf("[logterm: 3, index: 410, vote: 0] cast MsgVote for %x [logterm: 3, index: 410] at term 4", etcdIDs[0]))
	l.raft(0, fmt.Sprintf("received MsgVoteResp from %x at term 4", etcdIDs[1]))
	l.raft(0, "became leader at term 4")
	for n := range 3 {
		l.raft(n, fmt.Sprintf("elected leader %x at term 4", etcdIDs[0]))
	}
	return l
}

func (l *etcdLogs) log(n int, caller, message, fields string) {
	l.now = l.now.Add(time.Second)
	l.lines[n] = append(l.lines[n], fmt.Sprintf(`{"level":"info","ts":%q,"caller":%q,"msg":%q%s}`, l.now.Format(time.RFC3339), caller, message, fields))
}

func (l *etcdLogs) raft(n int, text string) {
	l.log(n, "etcdserver/zap_raft.go:77", fmt.Sprintf("%x %s", etcdIDs[n], text), "")
}

func (l *etcdLogs) start(n int, version string, term int) {
	l.log(n, "embed/etcd.go:306", "starting an etcd server", fmt.Sprintf(`,"etcd-version":%q,"name":"n%d"`, version, n+1))
	l.members(n)
	l.log(n, "etcdserver/zap_raft.go:77", fmt.Sprintf("newRaft %x [peers: [], term: %d, commit: 410, applied: 0, lastindex: 410, lastterm: %d]", etcdIDs[n], term, min(term, 3)), "")
}

func (l *etcdLogs) members(n int, learners ...uint64) {
	text := fmt.Sprintf("switched to configuration voters=(%d %d %d)", etcdIDs[0], etcdIDs[1], etcdIDs[2])
	if len(learners) > 0 {
		text += " learners=(" + strings.Trim(fmt.Sprint(learners), "[]") + ")"
	}
	l.raft(n, text)
}

// add logs that the last of the learners is added.
func (l *etcdLogs) add(n int, learners ...uint64) {
	l.members(n, learners...)
	l.log(n, "membership/cluster.go:421", "added member", fmt.Sprintf(`,"local-member-id":"%x","added-peer-id":"%x"`, etcdIDs[n], learners[len(learners)-1]))
}

func (l *etcdLogs) reject(n int, applying bool) {
	l.log(n, "etcdserver/server.go:2074", "Validation on configuration change failed", `,"shouldApplyV3":`+strconv.FormatBool(applying)+`,"error":"membership: too many learner members in cluster"`)
	l.members(n)
}

// compact logs a compaction for each member whose hash is not 0.
func (l *etcdLogs) compact(revision int, hashes ...int) {
	for n, hash := range hashes {
		if hash != 0 {
			l.log(n, "mvcc/index.go:214", "compact tree index", fmt.Sprintf(`,"revision":%d`, revision))
			l.hash(n, revision, hash)
		}
	}
}

func (l *etcdLogs) hash(n, revision, hash int) {
	l.log(n, "mvcc/hash.go:"+strconv.Itoa(137+l.build(n)), "storing new hash", fmt.Sprintf(`,"hash":%d,"revision":%d,"compact-revision":%d`, hash, revision, revision-100))
}

// build tells the builds apart, as the number of a source line does.
func (l *etcdLogs) build(n int) int {
	if strings.Contains(l.lines[n][0], `"3.5.5"`) {
		return 0
	}
	return 14
}

func (l *etcdLogs) refuse(n, revision int) {
	l.log(n, "etcdserver/util.go:123", "failed to apply request", fmt.Sprintf(`,"request":"header:<ID:7 > compaction:<revision:%d > ","error":"mvcc: required revision is a future revision"`, revision))
}

func TestHoldingsInLogs(t *testing.T) {
	old, current, mixed := []string{"3.5.5"}, []string{"3.6.8"}, []string{"3.5.5", "3.5.5", "3.6.8"}
	for _, c := range []struct {
		name     string
		versions []string
		play     func(l *etcdLogs)
		exit     int
		want     string
	}{
		{"equal hashes", current, func(l *etcdLogs) { l.compact(1200, 7, 7, 7) }, 0, "their data agreed at revision 1,200"},
		{"a member skips a compaction", current, func(l *etcdLogs) { l.compact(200, 7, 0, 7) }, 0, "the data of n1 and n3 agreed"},
		{"no compaction", current, func(*etcdLogs) {}, 0, "not checked whether the clock of n3 agrees with the others (its log shares too few events, and its times are shown as they stand); replication; whether the servers hold the same data"},
		{"the first to log is odd", current, func(l *etcdLogs) { l.compact(200, 8, 7, 7) }, 1, "n1 holds other data than n2 and n3 at revision 200"},
		{"two without a third", current, func(l *etcdLogs) { l.compact(200, 8, 7) }, 1, "n1 and n2 hold different data"},
		{"later agreement clears nothing", current, func(l *etcdLogs) { l.compact(200, 7, 7, 8); l.compact(300, 9, 9, 9) }, 1, "n3 holds other data"},
		{"versions that hash differently", mixed, func(l *etcdLogs) { l.compact(200, 7, 7, 8) }, 4, "versions that hash"},
		{"the odd one has a peer of its version", mixed, func(l *etcdLogs) { l.compact(200, 8, 7, 7) }, 1, "n1 holds other data"},
		{"a resumed compaction", old, func(l *etcdLogs) {
			l.compact(200, 7, 7)
			l.start(2, "3.5.5", 4)
			l.log(2, "mvcc/kvstore.go:400", "resume scheduled compaction", `,"scheduled-compact-revision":200`)
			l.compact(200, 0, 0, 8)
		}, 0, "the data of n1 and n2 agreed"},
		{"a resumed compaction that ends before its line", old, func(l *etcdLogs) {
			l.compact(200, 7, 7)
			l.start(2, "3.5.5", 4)
			l.log(2, "mvcc/kvstore.go:393", "kvstore restored", `,"current-rev":250`)
			l.compact(200, 0, 0, 8)
			l.log(2, "mvcc/kvstore.go:400", "resume scheduled compaction", `,"scheduled-compact-revision":200`)
		}, 0, "the data of n1 and n2 agreed"},
		{"the line about resuming may be missing", old, func(l *etcdLogs) {
			l.compact(200, 7, 7)
			l.start(2, "3.5.5", 4)
			l.hash(2, 200, 8)
		}, 4, "may have resumed"},
		{"a restored cluster", current, func(l *etcdLogs) {
			l.compact(200, 7, 7)
			l.start(2, "3.6.8", 1)
			l.compact(200, 0, 0, 8)
		}, -1, ""},
		{"a member lacks the revision", current, func(l *etcdLogs) { l.compact(200, 7, 7); l.refuse(2, 200) }, 4, "n3 lacks revision 200"},
		{"a client compacts too early", current, func(l *etcdLogs) {
			for n := range 3 {
				l.refuse(n, 200)
			}
			l.compact(200, 7, 7)
		}, 0, "agreed at revision 200"},
		{"one rejects a change", current, func(l *etcdLogs) { l.add(0, learnerID); l.reject(2, true); l.add(1, learnerID) }, 4, "n3 rejected a committed change of members, and n1 applied it"},
		{"all reject a change", current, func(l *etcdLogs) {
			for n := range 3 {
				l.reject(n, true)
			}
			l.add(0, learnerID)
		}, 0, ""},
		{"a rejection while the log is applied again", current, func(l *etcdLogs) { l.reject(2, false); l.add(0, learnerID) }, 0, ""},
		{"other members after one change", current, func(l *etcdLogs) {
			l.add(0, learnerID)
			l.add(0, learnerID, otherLearnerID)
			l.add(1, otherLearnerID)
		}, 1, "the members of n2 and n1 differ after the change that adds e11c5e0f6a3d9b47"},
		{"a snapshot skips changes", current, func(l *etcdLogs) {
			l.add(0, learnerID)
			l.add(0, learnerID, otherLearnerID)
			l.members(1, otherLearnerID)
		}, 0, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			l, dir := newEtcdLogs(c.versions...), t.TempDir()
			c.play(l)
			for n, lines := range l.lines {
				require.NoError(t, os.WriteFile(filepath.Join(dir, fmt.Sprintf("n%d.log", n+1)), []byte(strings.Join(lines, "\n")+"\n"), 0o644))
			}
			out, summary, code := tracecheck(t, "check", dir)
			text := strings.Join(strings.Fields(out+summary), " ")
			require.Contains(t, text, c.want)
			if c.exit < 0 { // other rules judge that run
				require.NotContains(t, text, "I09")
				return
			}
			require.Equal(t, c.exit, code, text)
			if c.exit == 1 {
				_, summary, _ = tracecheck(t, "check", "--skip", "I09", dir)
				require.Regexp(t, `hid \d+ findings?: \d+ of I09`, summary)
			}
		})
	}
}
