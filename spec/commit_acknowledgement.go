package spec

import "github.com/tracecheck/tracecheck/internal/conventions"

// This file gives a leader the acknowledgements of its followers, and checks its matchIndex against them.

// handleAppendEntriesResponse lets the leader of a term count a follower's copy up to an index, whether a line shows the answer arriving
// or only shows the copy.
func (m *Machine) handleAppendEntriesResponse(leader *server, follower ID, term, index uint64) {
	if acks := m.answersIn(leader, term); acks != nil {
		acks.matchOf(follower).upTo(index, m.by)
	}
}

// receiveAcknowledgement records a follower's answer to leader s.
func (m *Machine) receiveAcknowledgement(s *server, msg *Message) {
	lastAnswerCounts := m.Group.Profile.MatchAsLastSaid
	showsMatch := msg.Has&MsgMatch != 0
	mayFall := m.Group.Profile.CommitMayFall
	mayLowerMatch := lastAnswerCounts || mayFall // then even matchIndex 0 has an effect
	acknowledgesNothing := showsMatch && msg.Match == 0 && !mayLowerMatch
	if msg.refuses() || acknowledgesNothing {
		return
	}
	a := m.answersIn(s, msg.Term)
	if a == nil {
		return
	}
	k := a.matchOf(msg.From)
	if mayFall && m.missing.impliedMessages && s.term.is(msg.Term) {
		s.commit.fall.noteMatch(msg.From, msg.Match)
	}
	if mayFall && (!showsMatch || msg.Match < k.Hi.N) { // a later answer may have overtaken this one
		s.commit.fall.noteLateAnswer(msg.Term)
	}
	if msg.Type == InstallSnapshotResponse { // a snapshot holds only what s has committed
		m.handleAppendEntriesResponse(s, msg.From, msg.Term, s.commit.Hi.N)
		return
	}
	if lastAnswerCounts {
		m.allowLowerMatch(k, msg)
	}
	if !showsMatch {
		m.handleAppendEntriesResponse(s, msg.From, msg.Term, m.highestMatch(msg))
		return
	}
	match := min(msg.Match, m.heldBySender(msg))
	m.handleAppendEntriesResponse(s, msg.From, msg.Term, match)
	// A message that was only sent may never arrive, so only a receipt raises the lower bound.
	if m.by.kind() == Receive {
		k.Lo.raise(match, m.by)
		m.checkWithinLeaderLog(s, msg)
	}
}

// highestMatch returns the most that an answer without its matchIndex can acknowledge. If each step shows its server's log, that is no
// more than either end holds.
func (m *Machine) highestMatch(msg *Message) uint64 {
	if !m.missing.causes && conventions.HasWholeStates(&m.Group.Recording) && m.action.Kind == Receive && m.action.shows(HasLastIndex) {
		return min(m.heldBySender(msg), m.action.After.LastIndex)
	}
	return m.heldBySender(msg)
}

// heldBySender returns where the log ends from which an answer comes, if each write has had its line by now. Otherwise it returns Any.
func (m *Machine) heldBySender(msg *Message) uint64 {
	if m.missing.causes || !conventions.LogsFollowWrites(&m.Group.Recording) || msg.From == msg.To {
		return Any
	}
	follower := m.server(msg.From)
	mayBeTruncated := follower.term.Lo.N > msg.Term && m.Lineage.hasTermAfter(msg.Term) // a later term alone removes no entry
	l, isKnown := follower.logs.one()
	if !isKnown || mayBeTruncated {
		return Any
	}
	if last := m.lastTerm(l); last != 0 && last < msg.Term { // it has no entry of that leader
		return min(l.End, m.inheritedEnd(m.server(msg.To), msg.Term))
	}
	return l.End
}

// inheritedEnd returns where the log of s ended when it won a term, or Any if it no longer leads that or the end is not known.
func (m *Machine) inheritedEnd(s *server, term uint64) uint64 {
	l, isKnown := s.logs.one()
	switch own := m.firstIndexOfOwnTerm(s); {
	case !s.leadsTerm(term), !isKnown:
		return Any
	case own != 0:
		return own - 1
	}
	return l.End
}

// allowLowerMatch lets an answer replace the matchIndex k, even by a lower one; see [Profile.MatchAsLastSaid]. The old
// value stays possible if the answer may be a refusal, or if it is not certain which answer arrived last.
func (m *Machine) allowLowerMatch(k *Range, msg *Message) {
	k.floorAt(Bound{})
	if msg.Has&MsgSuccess != 0 && m.by.kind() == Receive && !m.missing.oneEndOfMessages {
		k.capAt(Bound{})
	}
}

// checkWithinLeaderLog checks that nobody acknowledges more than its leader has.
func (m *Machine) checkWithinLeaderLog(s *server, msg *Message) {
	// Only the leader of that term is sure to still have all that it sent.
	if !s.leadsTerm(msg.Term) || msg.From == s.id || m.action.After.Role == Follower {
		return
	}
	if b := m.breaks(AckWithinLeaderLog, s, m.reaches(s, msg.Match)); b != nil {
		b.Message = sprintf("server %s acknowledged %d to leader %s of term %d, whose log ends at %s",
			m.Name(msg.From), m.written(msg.Match), m.Name(s.id), msg.Term, m.logsText(&s.logs))
		m.finish(b, sprintf("receives the acknowledgement of %d", m.written(msg.Match)), FieldLastIndex, FieldMessageIndex)
	}
}

// claimMatchIndex takes the matchIndex that a leader may show for a peer beside a message. It may fall to 0 if the peer was removed and
// added again.
func (m *Machine) claimMatchIndex(s *server, peer ID, msg *Message) {
	// Only the leader of this term has a matchIndex to compare.
	if msg.Has&MsgLeaderMatch == 0 || !s.leadsTerm(msg.Term) || peer == s.id || s.tally.answersTerm != msg.Term {
		return
	}
	p := &m.Group.Profile
	unseenMayLower := m.missing.anyLine || p.MatchAsLastSaid || p.CommitMayFall
	lateMayLower := s.hasGotLateAnswer() && !p.MatchAsLastSaid // with that profile, allowLowerMatch has followed it
	if s.unseen.answers && unseenMayLower || lateMayLower {
		return // an answer without a line may have lowered it, or a late one
	}
	k := s.tally.matchOf(peer)
	m.checkKeepsMatch(s, peer, msg, k.Lo)
	if msg.LeaderMatch == 0 && k.Lo.N != 0 {
		k.between(0, 0, Mark{})
	}
}

// checkKeepsMatch checks such a matchIndex against what the peer has acknowledged before.
func (m *Machine) checkKeepsMatch(s *server, peer ID, msg *Message, before Bound) {
	kept := msg.LeaderMatch
	truth := Is(kept == before.N).unless(kept == 0 || kept > before.N)
	if b := m.breaks(MatchKeepsAcknowledged, s, truth); b != nil {
		b.Message = sprintf("leader %s of term %d keeps %d as the matchIndex of %s, which has acknowledged %d",
			m.Name(s.id), msg.Term, m.written(kept), m.Name(peer), m.written(before.N))
		m.because(b, before.By, sprintf("matchIndex of %s is %d", m.Name(peer), m.written(before.N)))
		b.Allowed = sprintf("matchIndex %d, or 0 if %s was removed and added again", m.written(before.N), m.Name(peer))
		m.finish(b, sprintf("has matchIndex %d of %s", m.written(kept), m.Name(peer)), FieldPeer, FieldLeaderMatch)
	}
}
