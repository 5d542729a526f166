package spec

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/internal/conventions"
)

// This file infers the log of a new leader from the start of its election, since many traces show it only there or in the request
// for votes. Only a leader can change a candidate's log, and a candidate that follows a leader has lost. So the winner still has
// that log, whatever lines are missing.
//
// s.campaigns.lastOffer holds that log. [Machine.noteCandidacy] sets it, and [Machine.restoreCandidateLog] uses it at the win.

// mayShowCandidacy reports whether a line of s belongs to an election. Few do, and the others save the call of [Machine.noteCandidacy].
func mayShowCandidacy(s *server, a *Action) bool {
	isAboutVote := a.Message.Type == RequestVoteRequest || a.Message.Type == RequestVoteResponse
	return isAboutVote || a.Kind == Timeout || s.role.shown == Candidate
}

// noteCandidacy remembers the log with which a server campaigns, if the line shows it. s is the server that wrote the line.
func (m *Machine) noteCandidacy(s *server, a *Action) {
	msg := &a.Message
	messageShowsLog := msg.Has&MsgTerm != 0 && msg.Has&MsgLogIndex != 0
	if a.Kind == Timeout { // it may have campaigned in this term before a crash, with another log
		s.campaigns.withdrawOffer()
	}
	switch {
	case m.lineHasFinding: // such a line proves nothing
	case m.Group.Profile.SignedCommits: // a candidate offers its log only up to the last signature
	case a.After.Has&HasLastIndex != 0 && s.role.shown == Candidate && s.term.exact():
		s.campaigns.offer(offered{s.term.Lo.N, a.After.LastIndex, a.After.lastTerm(), m.by})
	case !messageShowsLog: // the remaining cases take the log from the message
	case a.Kind == Send && msg.Type == RequestVoteRequest:
		m.noteLogInRequest(s, msg)
	case a.Kind == Receive && msg.Type == RequestVoteRequest && m.believesVoters():
		m.noteLogInRequest(m.server(msg.From), msg)
	case a.grantsVote() && m.believesVoters():
		m.noteLogInRequest(m.server(msg.To), msg)
	}
}

// believesVoters reports whether a candidate's log may be taken from the line of a voter. Outside the native format, the keys on such
// a line may describe the voter's own log. They prove no violation, so a [Reading] that allows for missing lines ignores them. So does
// a production log, in which they would only raise doubts.
func (m *Machine) believesVoters() bool {
	return m.Group.Recorded || m.missing.impliedMessages && !m.missing.anyLine
}

// noteLogInRequest takes the log of a candidate from a message of its election, unless that is known already.
func (m *Machine) noteLogInRequest(candidate *server, msg *Message) {
	mayBeFromBeforeCrash := candidate.lines.start != 0 && candidate.disk.crashedIn >= msg.Term
	if candidate.campaigns.lastOffer.term < msg.Term && !mayBeFromBeforeCrash {
		candidate.campaigns.offer(offered{msg.Term, msg.LogIndex, msg.LogTerm, m.by})
	}
}

// candidateLog returns the log with which s has begun the election that it wins, or nil if that is not known.
func (m *Machine) candidateLog(s *server) *offered {
	if s.campaigns.lastOffer.term == 0 || !s.term.is(s.campaigns.lastOffer.term) {
		return nil
	}
	// A crash may take the term, so that s catches up and campaigns in it again. All lines about that would have to be missing.
	mayHaveCampaignedAgain := m.Group.Profile.mayForgetTerm() || m.action.shows(HasLastIndex)
	if mayHaveCampaignedAgain && m.missing.anyLine && !m.hasConvention(conventions.Restarts) {
		return nil
	}
	return &s.campaigns.lastOffer
}

// restoreCandidateLog gives the winner s the log with which it campaigned, and tells the invariants how long that is.
func (m *Machine) restoreCandidateLog(s *server) {
	campaign := m.candidateLog(s)
	if campaign == nil {
		return
	}
	if s.logs.any && !m.action.shows(HasLastIndex) { // nothing else shows its log
		if fits := m.tryLogEnd(s, campaign.lastIndex, campaign.lastTerm); fits {
			s.logs.stopAppending()
			s.logs.cite(campaign.by)
		}
	}
	fact := leaderWithLength(s.id, campaign.term, campaign.lastIndex)
	fact.Earlier, fact.Peer = campaign.by.Ref, campaign.by.server()
	m.AddFact(fact)
}

// joinElectedFacts makes one fact of all that the current line says about the log with which s leads, so that one fault is one finding.
func (m *Machine) joinElectedFacts(s *server) {
	var first *Fact
	for i := 0; i < len(m.Facts); i++ {
		switch f := &m.Facts[i]; {
		case f.Kind != Elected, f.Server != s.id, !s.term.is(f.Term):
		case first == nil:
			first = f
		default:
			first.Known, first.Tip, first.Index = first.Known || f.Known, cmp.Or(first.Tip, f.Tip), cmp.Or(first.Index, f.Index)
			m.Facts = slices.Delete(m.Facts, i, i+1)
			i--
		}
	}
}
