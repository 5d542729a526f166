package plaintest

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/replay"
)

// These tests show where each clause of check/majority.go ends. All traces are synthetic, and none is declared a whole run.
// The cases in one paragraph stand on both sides of a clause.

// A report says one of these things about a majority.
const (
	unsuspected = "conforms"
	suspected   = "conforms, with a suspected fault"
	comesLate   = "the rest of that majority comes only on later lines"
	outvoted    = "too many of the others have voted for another candidate"
)

const (
	threeVoters = `{"nodes":["a","b","c"]}` + "\n"
	fiveVoters  = `{"nodes":["a","b","c","d","e"]}` + "\n"
)

// TestSuspectedWin: a win without its votes is suspected only if the trace begins before the election.
func TestSuspectedWin(t *testing.T) {
	campaigns := func(action string) string { return actionLine(action, "a", 1, `,"role":"Candidate"`) }
	const bareGrant = `{"action":"HandleRequestVoteRequest","server":"b","currentTerm":2,"from":"a","voteGranted":true}` + "\n"
	checkMajorities(t, threeVoters, []majorityCase{
		{"the winner shows an earlier term", restarts("a", 2) + wins("a", 3), suspected},
		{"the winner has its vote", restarts("a", 2) + grants("b", "a", 3) + wins("a", 3), unsuspected},
		{"only another server shows an earlier term", restarts("b", 2) + wins("a", 3), unsuspected},
		{"the winner shows no term", `{"action":"Restart","server":"a"}` + "\n" + wins("a", 3), unsuspected},

		{"a grant may show the term before its step", restarts("a", 2) + bareGrant + wins("a", 3), unsuspected},
		{"that grant has the term of its request", restarts("a", 2) + grants("b", "a", 2) + wins("a", 3), suspected},
		{"that grant fits an earlier election", timesOut("a", 2) + bareGrant + timesOut("a", 3) + wins("a", 3), suspected},

		{"the trace begins within the election", campaigns("Observe") + wins("a", 1) + timesOut("b", 2), unsuspected},
		{"it begins with the Timeout", campaigns("Timeout") + wins("a", 1) + timesOut("b", 2), suspected},
		{"no Timeout has a line", campaigns("Observe") + wins("a", 1), suspected},

		{"an earlier term has a winner", grants("c", "b", 2) + wins("b", 2) + hears("c", "a", 3), suspected},
		{"only a later term has a winner", grants("c", "b", 4) + wins("b", 4) + wins("a", 3), unsuspected},

		{"a request implies the win", timesOut("a", 3) + hears("b", "a", 3), suspected},
		{"the request has its vote", timesOut("a", 3) + grants("b", "a", 3) + hears("b", "a", 3), unsuspected},
		{"the request is older than the campaign", timesOut("a", 5) + hears("b", "a", 3), unsuspected},
		{"an entry without an index precedes the win", grants("c", "b", 2) + wins("b", 2) + actionLine("ClientRequest", "b", 2, "") + hears("c", "a", 3), suspected},
	})
}

// TestSuspectedFirstWin: if a program logs no Timeout, a vote in term 1 is taken for the beginning of its run.
func TestSuspectedFirstWin(t *testing.T) {
	vote := grants("b", "a", 1)
	checkMajorities(t, fiveVoters, []majorityCase{
		{"too few votes", vote + wins("a", 1), suspected},
		{"enough votes", vote + grants("c", "a", 1) + wins("a", 1), unsuspected},
		{"enough votes with one answer", vote + grants("c", "a", 1) + counts("a", "b", 1) + wins("a", 1), unsuspected},
		{"no vote has a line", wins("a", 1), unsuspected},
		{"a later term", grants("b", "a", 3) + wins("a", 3), unsuspected},
		{"the win has no line", vote + hears("b", "a", 1), unsuspected},
		{"the program logs Timeouts", vote + wins("a", 1) + timesOut("b", 2) + grants("c", "b", 2), unsuspected},
		{"a Timeout may only begin a pre-vote", vote + wins("a", 1) + timesOut("c", 0), suspected},
	})
}

// TestLateVotes: votes after a win speak against it, unless others may have made the majority.
func TestLateVotes(t *testing.T) {
	votes := grants("b", "a", 3) + grants("c", "a", 3)
	answers := counts("a", "b", 3) + counts("a", "c", 3)
	leads := appends("a", 3, 1)
	long := strings.Repeat(hears("b", "a", 3), 60) // a short trace is assumed to have gaps
	checkMajorities(t, threeVoters, []majorityCase{
		{"answers reach the leader of an excerpt", leads + answers, unsuspected},
		{"both votes are cast under that leader", leads + votes, comesLate},
		{"the trace has the campaign", timesOut("a", 3) + leads + answers, comesLate},
		{"the trace has the win", wins("a", 3) + answers, comesLate},

		{"a spare vote in a long excerpt", leads + grants("b", "a", 3) + long, unsuspected},
		{"a long trace has the campaign", timesOut("a", 3) + leads + grants("b", "a", 3) + long, comesLate},
		{"a long trace has the win", wins("a", 3) + grants("b", "a", 3) + long, comesLate},

		{"the Timeout of the win precedes the excerpt", wins("a", 3) + grants("b", "a", 3) + long + timesOut("b", 4) + grants("c", "b", 4), unsuspected},
		{"both votes follow that win", wins("a", 3) + votes + long + timesOut("b", 4) + grants("c", "b", 4), comesLate},

		{"the silent server may have voted", wins("a", 3) + grants("b", "a", 3), unsuspected},
		{"that server is a rival", timesOut("c", 3) + wins("a", 3) + grants("b", "a", 3), comesLate},
	})

	beforeWin := grants("b", "a", 3) + grants("c", "a", 3) + counts("a", "b", 3)
	afterWin := grants("d", "a", 3) + long
	checkMajorities(t, fiveVoters, []majorityCase{
		{"an answer may precede the excerpt", beforeWin + wins("a", 3) + afterWin, unsuspected},
		{"no answer precedes the campaign", timesOut("a", 3) + beforeWin + wins("a", 3) + afterWin, comesLate},

		{"one voter has a line on each side of the win", grants("b", "a", 3) + wins("a", 3) + counts("a", "b", 3) + long, unsuspected},
		{"the winner's own vote comes late", grants("b", "a", 3) + wins("a", 3) + counts("a", "a", 3) + long, unsuspected},
		{"another vote comes late", grants("b", "a", 3) + wins("a", 3) + counts("a", "c", 3) + long, comesLate},
	})
}

// TestRivalVotes: a server has voted for itself only if it has surely campaigned in the winner's term.
func TestRivalVotes(t *testing.T) {
	rivals := timesOut("b", 3) + timesOut("c", 3)
	checkMajorities(t, threeVoters, []majorityCase{
		{"both campaign before the win", rivals + wins("a", 3), outvoted},
		{"both campaign after the winner", timesOut("a", 3) + wins("a", 3) + rivals, outvoted},
		{"both may show the term that they leave", wins("a", 3) + rivals, unsuspected},
		{"both ask in that term", wins("a", 3) + rivals + asks("b", "a", 3) + asks("c", "a", 3), outvoted},
		{"both ask in the next term", wins("a", 3) + rivals + asks("b", "a", 4) + asks("c", "a", 4), unsuspected},
		{"one only answers in that term", wins("a", 3) + timesOut("b", 3) + counts("a", "b", 3) + timesOut("c", 3), unsuspected},

		{"a rival gets a vote", wins("a", 3) + timesOut("b", 3) + actionLine("VoteAccepted", "c", 3, `,"candidateId":"b"`), outvoted},
		{"the winner gets that vote", timesOut("b", 3) + grants("c", "a", 3) + wins("a", 3), unsuspected},

		{"both may only begin a pre-vote", timesOut("a", 0) + timesOut("b", 0) + timesOut("c", 0) + wins("a", 1), suspected},
		{"both go on to ask", timesOut("a", 0) + timesOut("b", 0) + timesOut("c", 0) + asks("b", "a", 1) + asks("c", "a", 1) + wins("a", 1), outvoted},
	})
}

// TestLeaderWithoutAWin: a follower that acts as a leader needs the same votes as a winner.
func TestLeaderWithoutAWin(t *testing.T) {
	follows := timesOut("c", 1) + grants("b", "c", 1) + wins("c", 1) + timesOut("a", 2) + restarts("a", 2)
	sends := actionLine("AppendEntries", "a", 2, `,"to":"b","messageTerm":2,"prevLogIndex":0,"prevLogTerm":0,"entries":[]`)
	votes := grants("b", "a", 2) + grants("c", "a", 2)
	leads := timesOut("c", 0) + grants("b", "c", 1) + wins("c", 1) + hears("a", "c", 1) + timesOut("a", 1)
	checkMajorities(t, threeVoters, []majorityCase{
		{"a request precedes the votes", follows + sends + votes, comesLate},
		{"the request follows a win", timesOut("a", 2) + votes + wins("a", 2) + sends, unsuspected},

		{"it appends after its vote for a rival", leads + grants("c", "a", 2) + appends("c", 2, 1), outvoted},
		{"it appends before that vote", leads + appends("c", 1, 1) + grants("c", "a", 2), unsuspected},
	})
}

// TestMajorityOfACommit: only the copies of the entry count for a commit or against it.
func TestMajorityOfACommit(t *testing.T) {
	elected := election(1, "a", "b")
	written, committed := entry("a", 1, 1, 1), commit("a", 1, 1)
	copies := entry("b", 1, 1, 1) + entry("c", 1, 1, 1)
	vote, long := grants("b", "a", 1), strings.Repeat(hears("b", "a", 1), 60)
	advances := actionLine("AdvanceCommitIndex", "a", 1, `,"role":"Leader","commitIndex":1,"ownLastIndex":1,"ownLastTerm":1`)
	answers := matches("a", "b", 1, 1) + matches("a", "c", 1, 1)
	second := entry("a", 1, 2, 1) + entry("a", 1, 3, 1) + commit("a", 1, 2)
	checkMajorities(t, threeVoters, []majorityCase{
		{"both copies come in time", elected + written + copies + committed, unsuspected},
		{"both copies come late", elected + written + committed + copies, comesLate},
		{"a rival may have a copy", event("c", "ElectionStarted", 1, "") + elected + written + committed + entry("b", 1, 1, 1), suspected},

		{"only an earlier entry has copies", elected + written + copies + second, suspected},
		{"no copy has a line", elected + written + second, unsuspected},

		{"the commit is the leader's first line", vote + advances + answers, unsuspected},
		{"the entry is its first line", vote + appends("a", 1, 1) + advances + answers, comesLate},
		{"the answers come in time", vote + appends("a", 1, 1) + answers + advances, unsuspected},

		{"a long excerpt has a copy in time", vote + appends("a", 1, 1) + entry("b", 1, 1, 1) + committed + long, unsuspected},
		{"a long excerpt has a late copy", vote + appends("a", 1, 1) + committed + entry("b", 1, 1, 1) + long, comesLate},
	})
}

// TestCommitInAnExcerpt: a commit needs its copies if the entry is created within the trace.
func TestCommitInAnExcerpt(t *testing.T) {
	cutWin := grants("b", "a", 1) + counts("a", "c", 1) + wins("a", 1)
	committed, answers := actionLine("AdvanceCommitIndex", "a", 1, `,"commitIndex":1`), matches("a", "b", 1, 1)+matches("a", "c", 1, 1)
	elected := timesOut("a", 3) + grants("b", "a", 3) + wins("a", 3)
	const yes = `,"to":"a","messageTerm":3,"success":true,"matchIndex":1`
	late := actionLine("RespondAppendEntries", "b", 3, yes) + actionLine("RespondAppendEntries", "c", 3, yes)
	tells := func(entryTerm, commit int) string {
		const request = `,"from":"a","messageTerm":3,"prevLogIndex":1,"prevLogTerm":%d,"entries":[],"leaderCommit":%d,"success":false`
		return strings.Repeat(actionLine("HandleAppendEntriesRequest", "b", 3, fmt.Sprintf(request, entryTerm, commit)), 2)
	}
	checkMajorities(t, threeVoters, []majorityCase{
		{"the copies follow the commit", cutWin + appends("a", 1, 1) + committed + answers, comesLate},
		{"the copies come in time", cutWin + appends("a", 1, 1) + answers + committed, unsuspected},
		{"the entry may be older than the win", cutWin + committed + answers, unsuspected},

		{"a later win lacks its votes", cutWin + timesOut("b", 2) + grants("a", "b", 2) + timesOut("c", 2) + wins("c", 2), outvoted},
		{"it has them", cutWin + timesOut("c", 2) + grants("a", "c", 2) + counts("c", "a", 2) + wins("c", 2), unsuspected},

		{"the entry is of a term before the trace", elected + tells(2, 1) + late, unsuspected},
		{"the trace begins in that term", restarts("c", 2) + elected + tells(2, 1) + late, comesLate},
		{"a request shows it uncommitted", elected + tells(2, 0) + tells(2, 1) + late, comesLate},
		{"a state shows it uncommitted", elected + actionLine("Observe", "a", 3, `,"commitIndex":0`) + tells(2, 1) + late, comesLate},
		{"its commit has a line", elected + actionLine("AdvanceCommitIndex", "a", 3, `,"commitIndex":1`) + tells(2, 1) + late, comesLate},
	})
}

type majorityCase struct{ name, lines, want string }

func checkMajorities(t *testing.T, header string, cases []majorityCase) {
	// A trace with too little to compare is inconclusive, so each one ends with an election that has its votes.
	end := grants("a", "c", 9) + grants("b", "c", 9) + wins("c", 9)
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			r := checkRun(t, writeLogs(t, map[string]string{"all": header + c.lines + end}), check.Options{})
			got, detail := outcome(r)
			if c.want == comesLate || c.want == outvoted {
				assert.Equal(t, "inconclusive", got, detail)
				assert.Contains(t, r.Summary.Doubt.Why, c.want)
				return
			}
			if slices.ContainsFunc(r.Summary.Notes, func(n replay.Note) bool { return n.Topic == "suspected" }) {
				got += ", with a suspected fault"
			}
			assert.Equal(t, c.want, got, detail+r.Summary.Doubt.Why)
		})
	}
}

func actionLine(action, server string, term int, more string) string {
	return fmt.Sprintf(`{"action":%q,"server":%q,"currentTerm":%d%s}`+"\n", action, server, term, more)
}

func restarts(server string, term int) string { return actionLine("Restart", server, term, "") }
func timesOut(server string, term int) string { return actionLine("Timeout", server, term, "") }
func wins(server string, term int) string     { return actionLine("BecomeLeader", server, term, "") }

func asks(candidate, voter string, term int) string {
	return actionLine("RequestVote", candidate, term, fmt.Sprintf(`,"to":%q,"messageTerm":%d`, voter, term))
}

func grants(voter, candidate string, term int) string {
	return actionLine("HandleRequestVoteRequest", voter, term, fmt.Sprintf(`,"from":%q,"messageTerm":%d,"voteGranted":true`, candidate, term))
}

func counts(candidate, voter string, term int) string {
	return actionLine("HandleRequestVoteResponse", candidate, term, fmt.Sprintf(`,"from":%q,"messageTerm":%d,"voteGranted":true`, voter, term))
}

func hears(follower, leader string, term int) string {
	return actionLine("HandleHeartbeat", follower, term, fmt.Sprintf(`,"from":%q,"messageTerm":%d,"success":true`, leader, term))
}

func appends(leader string, term, index int) string {
	return actionLine("ClientRequest", leader, term, fmt.Sprintf(`,"index":%d`, index))
}

func matches(leader, follower string, term, index int) string {
	return actionLine("HandleAppendEntriesResponse", leader, term, fmt.Sprintf(`,"from":%q,"messageTerm":%d,"success":true,"matchIndex":%d`, follower, term, index))
}

// TestRivalWithoutItsOwnVote: where Timeout casts no vote, a rival may have voted for the winner on a missing line.
func TestRivalWithoutItsOwnVote(t *testing.T) {
	var free, cast string
	for _, server := range []string{"a", "b", "c"} {
		free += actionLine("Timeout", server, 1, `,"votedFor":null`)
		cast += actionLine("Timeout", server, 1, `,"votedFor":"`+server+`"`)
	}
	checkMajorities(t, threeVoters, []majorityCase{
		{"their votes are free", free + wins("a", 1), suspected},
		{"they have voted for themselves", cast + wins("a", 1), outvoted},
	})
}
