package labrpc

import (
	"fmt"
	"os"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck"
	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/report"
)

type voteArgs struct{ Term, LastLogIndex, LastLogTerm int }

type voteReply struct {
	Term        int
	VoteGranted bool
}

// raft is as much of a student's Raft as an election needs.
type raft struct {
	mu    Mutex
	ends  []*ClientEnd
	state State
}

type lab struct {
	t       *testing.T
	network Network
	servers [3]*raft
}

func newLab(t *testing.T) *lab {
	t.Chdir(t.TempDir())
	t.Cleanup(func() { traces[t].Close() })
	l := &lab{t: t, network: Network{connections: map[interface{}]interface{}{}}}
	for me := range l.servers {
		l.start(me, 0, -1)
	}
	return l
}

func (l *lab) start(me, term, vote int) {
	rf := &raft{state: State{Term: term, VotedFor: vote, CommitIndex: 0, LastLogIndex: 0, LastLogTerm: 0, Log: []int{}}}
	for to := range l.servers {
		end := &ClientEnd{handle: func(args, reply interface{}) bool {
			return l.servers[to].vote(me, args.(voteArgs), reply.(*voteReply))
		}}
		end.endname, l.network.connections[end] = end, to
		rf.ends = append(rf.ends, end)
	}
	Record(l.t, rf.ends, me)
	rf.mu.Watch(rf.ends, func() State { return rf.state })
	l.servers[me] = rf
}

func (rf *raft) vote(candidate int, args voteArgs, reply *voteReply) bool {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if args.Term > rf.state.Term.(int) {
		rf.state.Term, rf.state.VotedFor, rf.state.Leader, rf.state.Candidate = args.Term, candidate, false, false
	}
	*reply = voteReply{rf.state.Term.(int), rf.state.VotedFor == candidate}
	return true
}

// campaign asks one voter, and reports whether it has answered.
func (rf *raft) campaign(me, voter int) bool {
	rf.mu.Lock()
	term := rf.state.Term.(int) + 1
	rf.state.Term, rf.state.VotedFor, rf.state.Leader, rf.state.Candidate = term, me, false, true
	rf.mu.Unlock()
	var reply voteReply
	answered := rf.ends[voter].Call("Raft.RequestVote", voteArgs{Term: term}, &reply)
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.state.Leader = reply.VoteGranted
	return answered
}

func verdict(t *testing.T) *tracecheck.Report {
	report, err := tracecheck.CheckFiles([]string{"traces"}, tracecheck.Options{})
	require.NoError(t, err)
	return report
}

func TestAKilledInstanceIsSetAside(t *testing.T) {
	l := newLab(t)
	killed := l.servers[0]
	require.True(t, killed.campaign(0, 1))
	l.network.DeleteServer(0)
	assert.False(t, killed.campaign(0, 1))
	l.start(0, 1, 0)
	require.True(t, l.servers[2].campaign(2, 1))
	require.True(t, l.servers[2].campaign(2, 0))
	assert.NoError(t, verdict(t).Err())
}

func TestAReplyWaitsForTheStateOfItsSender(t *testing.T) {
	l := newLab(t)
	voter := l.servers[1]
	l.servers[0].ends[1].handle = func(_, reply interface{}) bool {
		voter.mu.Lock()
		voter.state.Term, voter.state.VotedFor = 1, 0
		*reply.(*voteReply) = voteReply{1, true}
		time.AfterFunc(time.Millisecond, voter.mu.Unlock)
		return true
	}
	require.True(t, l.servers[0].campaign(0, 1))
	text, err := os.ReadFile(traces[t].Name())
	require.NoError(t, err)
	assert.Regexp(t, `"server":1,"term":1,"time":\d+,"votedFor":0}\n.*"VoteGranted":true.*"time":\d+`, string(text))
}

// summary returns the report on the folder, whose verdict must be a pass.
func summary(t *testing.T) string {
	o, err := check.NewOptions("", "", false)
	require.NoError(t, err)
	reports, err := check.Files([]string{"traces"}, o)
	require.NoError(t, err)
	require.NoError(t, report.Err(reports))
	var text strings.Builder
	require.NoError(t, report.Summary(&text, reports[0], report.TextOptions{}))
	return text.String()
}

func TestALockIsReportedUntilItIsReleased(t *testing.T) {
	l := newLab(t)
	require.True(t, l.servers[0].campaign(0, 1))
	mu := &l.servers[1].mu
	_, _, line, _ := runtime.Caller(0)
	mu.Lock()
	recording.Lock()
	mu.takenAt = mu.takenAt.Add(-lockPatience)
	recording.Unlock()
	mu.reportIfBlocked()
	assert.Contains(t, summary(t), "its test hangs in a stall: server 1 holds its lock")
	assert.Contains(t, summary(t), fmt.Sprintf("took at record_test.go:%d", line+1))

	mu.Unlock()
	recordResult(t)
	assert.NotRegexp(t, "stall|its test", summary(t))
}

func TestAPanicIsRecordedAsAFailure(t *testing.T) {
	require.True(t, newLab(t).servers[0].campaign(0, 1))
	require.Panics(t, func() {
		defer recordResult(t)
		panic("index out of range")
	})
	assert.Contains(t, summary(t), "its test failed")
}

func TestTheFolderShowsALostTermAndReplicasThatDiffer(t *testing.T) {
	l := newLab(t)
	require.True(t, l.servers[0].campaign(0, 1))
	l.start(1, 0, -1)
	Applied(t, 0, 1, "x")
	Applied(t, 2, 1, "y")
	assert.ErrorContains(t, verdict(t).Err(), "violation P02")
	assert.ErrorContains(t, verdict(t).Err(), "violation I05")
}
