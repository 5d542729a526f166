package check

import (
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// majority is one that a win or a commit needs, and that the lines before it do not show. Those lines may just be missing, so this
// type looks for evidence that they are not: the lines exist and come too late, or too many servers have voted for another candidate.
type majority struct {
	at     spec.Ref // the line that needs it
	leader spec.ID
	term   uint64
	index  uint64 // that the leader commits; 0 for an election

	voters        int
	early, late   spec.Set // the other servers whose support a line shows before that line, and only after it
	votedForOther spec.Set
}

// follow notes the commit index of each step, since a finding does not say which index it is about.
func (m *majority) follow(a *spec.Action, _ *spec.Group) {
	if a.Ref != m.at {
		m.at, m.index = a.Ref, 0
	}
	m.index = max(m.index, a.After.CommitIndex, a.Index)
}

// isWhatFails reports whether a finding on the last line that was followed is about a majority. If so, m becomes that one.
func (m *majority) isWhatFails(f *report.Finding) bool {
	m.leader, m.term = f.Server, f.Term
	if f.Rule == spec.ElectionQuorum {
		m.index = 0
		return true
	}
	return f.Rule == spec.CommitQuorum && m.index != 0
}

// count takes each step of the trace.
func (m *majority) count(a *spec.Action, g *spec.Group) {
	m.voters = g.ConfigOf(g.Voters).Quorums[0].Len()
	votesForOther := a.After.VotedFor != spec.Nil && a.After.VotedFor != m.leader || a.Kind == spec.Timeout && a.Server != m.leader
	if m.index == 0 && a.After.CurrentTerm == m.term && votesForOther {
		m.votedForOther.Add(a.Server)
	}
	switch s := m.supporter(a); {
	case s == spec.Nil, s == m.leader, m.early.Has(s):
	case a.Ref <= m.at:
		m.early.Add(s)
	default:
		m.late.Add(s)
	}
}

// supporter returns the server whose vote, or whose copy of the very entry, a step shows. It returns Nil for any other step.
func (m *majority) supporter(a *spec.Action) spec.ID {
	msg := &a.Message
	isRefusal := msg.Has&spec.MsgSuccess != 0 && !msg.Success
	answers := msg.To == m.leader && msg.Term == m.term && !isRefusal
	switch {
	case m.index == 0 && answers && msg.Type == spec.RequestVoteResponse:
		return msg.From
	case m.index == 0:
	case answers && msg.Type == spec.AppendEntriesResponse && msg.Match == m.index:
		return msg.From
	case a.Kind == spec.Observe && a.Flags&spec.Tentative == 0:
		for _, e := range a.Entries {
			if e.Index == m.index {
				return a.Server
			}
		}
	}
	return spec.Nil
}

// evidence says what speaks against the majority, or returns "" if missing lines are as good an explanation.
func (m *majority) evidence() string {
	switch {
	case m.late.Len() > 0 && 2*(1+m.early.Len()+m.late.Len()) > m.voters:
		return "the rest of that majority comes only on later lines"
	case m.votedForOther.Len() > 0 && 2*(m.voters-m.votedForOther.Len()) <= m.voters:
		return "too many of the others have voted for another candidate"
	}
	return ""
}
