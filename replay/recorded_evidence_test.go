package replay

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/tracecheck/tracecheck/internal/ruletopic"
	"github.com/tracecheck/tracecheck/spec"
)

// TestShownByOneLine: a kind of fact counts as shown in whichever form a line has it.
func TestShownByOneLine(t *testing.T) {
	for line, want := range map[string]spec.Facts{
		"1 -> 2 grants term=2":         spec.ShowsSends | spec.ShowsTerm | spec.ShowsVote,
		"1 <- 2 request-vote last=3@1": spec.ShowsReceives | spec.ShowsLogTerms,
		"1 becomes-leader":             spec.ShowsRole,
		"1 writes 3@1:x":               spec.ShowsLogTerms | spec.ShowsContents,
		"1 commits 3":                  spec.ShowsCommit,
		"1 applies 3":                  spec.ShowsApply,
	} {
		var none, seen shown
		seen.see(actionsOf(t, line)[0])
		assert.Equal(t, want, seen.facts()&^none.facts(), line)
	}
}

// TestShownOfLogs: only a line about the server's own log is evidence of what it has stored.
func TestShownOfLogs(t *testing.T) {
	for _, c := range []struct {
		role spec.Role
		line string
		want evidence
	}{
		{spec.Follower, "1 writes 3@1", logs | copies | entryTerms | entries},
		{spec.Follower, "1 writes 3", logs | copies},
		{spec.Follower, "1 shows log=3", logs | copies},
		{spec.Follower, "1 writes 0", 0},                // it does not say where
		{spec.Follower, "1 applies 3@1", 0},             // that is no write
		{spec.Follower, "1 <- 2 append-entries 3@1", 0}, // it may refuse them
		{spec.Leader, "1 appends", leaderLogs},
		{spec.Leader, "1 becomes-leader log=3", 0}, // it shows none of its own entries
	} {
		assert.Equal(t, c.want, evidenceOfRole(actionsOf(t, c.line)[0], c.role), c.line)
	}
}

// TestShownEnoughToPass: each of these sets of topics answers a question, and none does without its first topic.
func TestShownEnoughToPass(t *testing.T) {
	isEnough := func(topics []ruletopic.Set) bool {
		s := &Summary{}
		for _, topic := range topics {
			s.allCoverage = append(s.allCoverage, Coverage{Rule: &spec.Rule{Topics: topic}, Verified: 1})
		}
		return s.answersQuestion(nil)
	}
	for what, topics := range map[string][]ruletopic.Set{
		"an election":                  {ruletopic.Votes, ruletopic.Leaders, ruletopic.Transitions},
		"a voter":                      {ruletopic.Grants, ruletopic.Terms},
		"a candidate":                  {ruletopic.Campaigns, ruletopic.Terms, ruletopic.SingleVote, ruletopic.Roles},
		"a follower":                   {ruletopic.Following, ruletopic.Terms, ruletopic.Leaders},
		"a restart":                    {ruletopic.KeptVotes, ruletopic.Leaders, ruletopic.Restarts, ruletopic.SingleVote},
		"a log that a leader changes":  {ruletopic.Overwrites, ruletopic.Leaders},
		"a log that keeps its commits": {ruletopic.CommitBounds, ruletopic.Contents},
		"the data of the replicas":     {ruletopic.Data},
	} {
		assert.True(t, isEnough(topics), what)
		assert.False(t, isEnough(topics[1:]), what)
	}
	assert.True(t, majoritySawElection(1, 2, 3))
	assert.False(t, majoritySawElection(1, 2, 5), "two logs of five are a minority")
	assert.False(t, majoritySawElection(1, 1, 1), "a single log may not name its peers")
}
