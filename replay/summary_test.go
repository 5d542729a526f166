package replay

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/loss"
)

func TestOptionsHideRules(t *testing.T) {
	r := spec.VoteKept
	assert.True(t, Hides(Options{Skip: []string{r.Name}}, r), "a rule may be skipped by its name")
	assert.False(t, Hides(Options{Only: []string{r.ID}}, r))
	assert.True(t, Hides(Options{Only: []string{"V01"}}, r))

	c, _ := cluster(t, Options{Skip: []string{"A98"}})
	assert.Nil(t, c.Quality(&spec.Rule{ID: "A98"}, 1, "alarm"), "an adapter's own alarm may be skipped too")
	assert.NotNil(t, c.Quality(&spec.Rule{ID: "A99"}, 2, "alarm"))
}

func TestOptionsOnceAsksAgainOnlyAfterFinding(t *testing.T) {
	c, line := cluster(t, Options{Once: true})
	line(term(1, 5))
	line(term(spec.Nil, 5))
	line(term(spec.Nil, 3))
	assert.False(t, c.Undecided(), "a line without a server is no step")
	line(term(1, 3))
	assert.True(t, c.Undecided())
}

func TestSummaryKeepsGroupsApart(t *testing.T) {
	c, line := cluster(t, Options{})
	other := c.groups.Get("other", spec.Profile{}, 0)
	later := term(other.Server([]byte("a")), 5)
	later.Group = other.Index
	line(later)
	assert.False(t, c.StartedEmpty(0), "the first group has no line yet")
	assert.Equal(t, spec.Unknown, c.Sent(&spec.Action{}))
	assert.Empty(t, line(term(1, 3)), "a server has a term in each group")
	assert.Empty(t, c.Preview(), "only calls wait for late lines")
	assert.True(t, c.Finish().Unanswered, "terms alone answer no question")
}

func TestSummaryOfSpoiltTrace(t *testing.T) {
	c, line := cluster(t, Options{})
	line(term(1, 5))
	line(term(1, 6))
	c.Quality(&spec.Rule{ID: "Q99", Spoils: true}, 1, "its meaning is unclear")
	assert.Equal(t, Inconclusive, c.Finish().Verdict)
}

func TestSummaryOfRecords(t *testing.T) {
	s := &Summary{Verdict: Conforms, Account: &loss.Account{}}
	assert.False(t, s.Records() || s.clients().Checked || s.data(nil).Checked, "an empty account has checked nothing")
	s.Account.Clients = &loss.Clients{}
	assert.True(t, s.answersQuestion(nil))
	s.Weigh(0, 0)
	assert.Equal(t, Conforms, s.Verdict, "the histories of clients need no rule of Raft")

	s.Cover(s.clients())
	s.Cover(s.clients())
	assert.Equal(t, []Aspect{s.clients()}, s.Aspects, "two inputs that check the same are named once")
}

func TestSummaryOfSituations(t *testing.T) {
	assert.Nil(t, AddSituations(nil, nil), "no trace has shown messages")
	for _, s := range AddSituations(nil, make([]Situation, len(Situations()))) {
		assert.False(t, s.NeedsRestarts || s.NeedsSteps, "one trace that can count %s is enough", s.Name)
	}
}

// TestSentIsKnown: a message is known not to have been sent only if its line could not be missing.
func TestSentIsKnown(t *testing.T) {
	c, line := cluster(t, Options{})
	sentBy := func(server spec.ID) spec.Truth {
		return c.Sent(&spec.Action{Message: spec.Message{Type: spec.HeartbeatRequest, From: server}})
	}
	line(spec.Action{Server: 2, Seq: 1})
	line(spec.Action{Server: 2, Seq: 3})
	line(spec.Action{Server: 3, Seq: 1})
	assert.Equal(t, spec.Unknown, sentBy(1), "it has no lines")
	assert.Equal(t, spec.Unknown, sentBy(2), "one of its lines is missing")
	assert.Equal(t, spec.Fails, sentBy(3))
	c.groups.List[0].Shows &^= spec.ShowsSends
	assert.Equal(t, spec.Unknown, sentBy(3), "sends have no lines")
}
