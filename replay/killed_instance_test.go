package replay

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/internal/dev/ruletest"
	"github.com/tracecheck/tracecheck/invariants"
	"github.com/tracecheck/tracecheck/spec"
)

// parser is a subject of package ruletest that only collects the actions.
type parser struct {
	ruletest.Subject
	actions []*spec.Action
}

func (*parser) Begin(*spec.Groups, spec.Reading) {}

func (p *parser) Step(a *spec.Action, _ string) *spec.Book {
	p.actions = append(p.actions, a)
	return nil
}

// actionsOf reads lines in the language of package ruletest, with semicolons between them.
func actionsOf(t *testing.T, lines string) []*spec.Action {
	t.Helper()
	p := &parser{}
	require.NoError(t, ruletest.Play(nil, strings.ReplaceAll(lines, "; ", "\n"), p))
	return p.actions
}

// killedAs returns an instance that was killed in term 5. Of its 9 entries, 7 were committed, 6 applied, and 2 in a snapshot.
func killedAs(role spec.Role) *instance {
	state := spec.State{Has: spec.HasApplied, Role: role, CurrentTerm: 5, LastIndex: 9, CommitIndex: 7, AppliedIndex: 6, SnapshotIndex: 2}
	return (&trial{group: &spec.Group{Shows: spec.ShowsCommit}}).instanceOf(1, state)
}

// TestKilledInstanceWrites: may an instance without a network have written the last line? If so, that line proves no fault.
func TestKilledInstanceWrites(t *testing.T) {
	const follower, candidate, leader = spec.Follower, spec.Candidate, spec.Leader
	for _, c := range []struct {
		role  spec.Role
		lines string
		may   bool
		why   string
	}{
		{follower, "1 becomes-candidate term=6", true, "its timer runs on"},
		{follower, "1 becomes-candidate term=5", false, "an election raises the term"},
		{follower, "1 becomes-candidate term=8", false, "and only by one"},
		{follower, "1 becomes-pre-candidate term=8", false, "it hears of no later term"},
		{follower, "1 becomes-follower term=5", false, "it has no role to give up"},
		{follower, "1 shows role=candidate term=5", false, "it has not campaigned"},
		{follower, "1 applies 7", true, "that is committed, and next"},
		{follower, "1 applies 3", false, "only the new instance applies entries again"},
		{follower, "1 applies 7; 1 applies 8", false, "it learns of no further commit"},
		{follower, "1 takes-snapshot 7", false, "it has not applied that"},

		{candidate, "1 shows role=candidate term=5", true, "it stays a candidate"},
		{candidate, "1 shows role=candidate term=7", false, "but in its own term"},
		{candidate, "1 -> 2 request-pre-vote term=6", true, "it may ask in vain"},
		{candidate, "1 -> 2 request-vote term=8", false, "but not for a term beyond its reach"},
		{candidate, "1 becomes-leader term=5", false, "no vote has reached it"},
		{candidate, "1 <- 2 grants term=5; 1 becomes-leader term=5", true, "the vote was on its way"},
		{candidate, "1 <- 2 grants term=5; 1 becomes-leader term=6", false, "that vote is for term 5"},
		{candidate, "1 <- 2 grants term=6", false, "no request of term 6 has left it"},

		{leader, "1 appends 10@5", true, "it still takes requests of clients"},
		{leader, "1 appends", true, "a line without a term may be of its own"},
		{leader, "1 appends 10@6", false, "it leads no other term"},
		{leader, "1 -> 2 heartbeat", true, "its ticker runs on"},
		{leader, "1 <- 2 heartbeat term=5", false, "no request reaches it"},
		{leader, "1 -> 2 accepts term=5", false, "so it answers none"},
		{leader, "1 becomes-follower term=5", true, "it notices that it has no quorum"},
		{leader, "1 <- 2 rejects term=7; 1 becomes-follower term=7", true, "the refusal was on its way"},
		{leader, "1 <- 2 rejects term=7; 1 becomes-follower term=8", false, "the refusal has another term"},
		{leader, "1 commits 8", true, "it may count earlier answers"},
		{leader, "1 commits 7", false, "it had committed that"},
		{leader, "1 <- 2 heartbeat term=6; 1 commits 8", false, "a leader has told the new instance"},
		{leader, "1 <- 2 install-snapshot term=6; 1 commits 8", false, "a snapshot does that too"},
		{leader, "1 <- 2 request-vote term=6; 1 commits 8", true, "a candidate does not"},
		{leader, "1 tells-client 8", false, "that is not committed"},
		{leader, "1 <- 2 accepts term=5 match=8; 1 tells-client 8", true, "this answer may commit it"},
	} {
		k, may := killedAs(c.role), false
		for _, a := range actionsOf(t, c.lines) {
			may = k.follow(a, &spec.State{}, false)
		}
		assert.Equal(t, c.may, may, "%s, %s: %s", c.role, c.lines, c.why)
	}
}

func TestKilledInstanceBesideOthers(t *testing.T) {
	k := killedAs(spec.Leader)
	mayWrite := func(line string, successor spec.State) bool { return k.continues(actionsOf(t, line)[0], &successor) }
	successorLeads := spec.State{Role: spec.Leader, CurrentTerm: 6}
	assert.False(t, mayWrite("1 appends", successorLeads), "the new instance leads, and explains the line")
	assert.False(t, mayWrite("1 <- 2 rejects term=6", successorLeads), "the refusal is for the new instance")
	assert.True(t, mayWrite("1 appends", spec.State{Role: spec.Leader, CurrentTerm: 5}), "the leader of term 5 is the old instance itself")

	k = killedAs(spec.Follower)
	k.maySkipTerms, k.ofEarlierRun = true, true
	assert.True(t, mayWrite("1 becomes-candidate term=8", spec.State{}), "its elections in between may have been taken for another's")
	assert.True(t, mayWrite("1 shows term=5", spec.State{}), "a server of an earlier run may print anything in its term")
}

// TestKilledInstanceExplains: the instance may have campaigned for term 6 on line 1. Which breaches does that excuse?
func TestKilledInstanceExplains(t *testing.T) {
	k := killedAs(spec.Follower)
	require.True(t, k.follow(actionsOf(t, "1 becomes-candidate term=6")[0], &spec.State{}, false))
	explains := func(r *spec.Rule, server spec.ID, cited spec.Ref, termNow uint64) bool {
		return k.linesIn(&spec.Breach{Rule: r, Server: server, Why: []spec.Evidence{{Ref: cited}}}, termNow) != nil
	}
	termFalls := &invariants.TermMonotonicity.Rule
	assert.True(t, explains(spec.VoteKept, 1, 1, 6), "the breach cites that line")
	assert.False(t, explains(spec.VoteKept, 2, 1, 6), "it is another server's")
	assert.False(t, explains(&invariants.ElectionSafety.Rule, 1, 1, 6), "even a killed instance is no second leader")
	assert.False(t, explains(termFalls, 1, 2, 5), "the breach rests on another line")

	k.maySkipTerms = true
	assert.True(t, explains(termFalls, 1, 2, 5), "instances are known to run on, and this one has raised the term")
	assert.False(t, explains(termFalls, 1, 2, 6), "but not above 6")

	k.ofEarlierRun = true
	assert.True(t, explains(spec.VoteKept, 1, 2, 5), "the term of another run may lead to any breach")
	assert.False(t, explains(spec.VoteKept, 2, 2, 5), "but only of its namesake")
	assert.False(t, explains(spec.VoteKept, 1, 2, 6), "and only in a lower term")

	k.noteArrival(&spec.Message{Type: spec.RequestVoteRequest, Term: 5})
	assert.True(t, explains(spec.VoteKept, 1, 1, 6), "an older request says nothing about that campaign")
	k.noteArrival(&spec.Message{Type: spec.RequestVoteRequest, Term: 6})
	assert.False(t, explains(spec.VoteKept, 1, 1, 6), "the request has arrived, so the campaign was the new instance's")
}
