package spec

import (
	"slices"

	"github.com/tracecheck/tracecheck/internal/conventions"
)

// This file decides whether a commit index may decrease. In raft.tla a follower copies it from each request, so a delayed request
// with leaderCommit 3 takes it from 5 back to 3. A leader may likewise count again after a late acknowledgement. Only a trace
// with [Profile.CommitMayFall] may do that.

// fall says how far late messages may lower a commit index; see [Profile.CommitMayFall].
//
// What was committed stays committed, so server.commit keeps the highest index that a line has shown.
type fall struct {
	floor      uint64 // the lowest commit index that the server may show
	unanswered int    // requests that it has received, and may still act on
	lateAnswer uint64 // the last term in which it received a lower acknowledgement after a higher one; 0 if there is none

	hasFallen bool     // its last commit index was below an earlier one
	shown     uint64   // that last commit index
	lastMatch []uint64 // by server, the last acknowledgement that it has received since its election
}

// noteMatch notes an acknowledgement.
func (f *fall) noteMatch(from ID, match uint64) {
	for int(from) >= len(f.lastMatch) {
		f.lastMatch = append(f.lastMatch, 0)
	}
	f.lastMatch[from] = match
}

// forgetMatches begins a leadership.
func (f *fall) forgetMatches() { f.lastMatch = nil }

// noteShown notes the commit index on a line, and the highest so far.
func (f *fall) noteShown(n, highest uint64) {
	f.hasFallen, f.shown = n < highest, n
	f.noteCommit(n)
}

// noteRequest notes a request that sets the commit index to n.
func (f *fall) noteRequest(n uint64) {
	f.allow(n)
	f.unanswered++
}

// allow lets the commit index fall to n.
func (f *fall) allow(n uint64) { f.floor = min(f.floor, n) }

// noteLateAnswer notes a lower acknowledgement that comes after a higher one.
func (f *fall) noteLateAnswer(term uint64) { f.lateAnswer = max(f.lateAnswer, term) }

// leastCommit returns the lowest commit index that a request may set: 0 if the line hides a value that decides it.
func leastCommit(msg *Message) uint64 {
	switch {
	case msg.Type == HeartbeatRequest && msg.Has&MsgCommit == 0:
		return Any // it leaves the commit index alone
	case msg.Type == HeartbeatRequest:
		return msg.Commit
	}
	return min(msg.Commit, msg.LogIndex+msg.Entries)
}

// noteAnswer notes the answer to a request. after is the state on its line.
func (f *fall) noteAnswer(after *State) {
	f.unanswered = max(f.unanswered-1, 0)
	if after.Has&HasCommit != 0 {
		f.noteCommit(after.CommitIndex)
	}
}

// noteCommit notes a commit index. Only a request that is still unanswered can lower it.
func (f *fall) noteCommit(n uint64) {
	if f.unanswered == 0 {
		f.floor = n
	}
}

// mayFallTo reports whether a late message may have lowered the commit index of s to n.
func (m *Machine) mayFallTo(s *server, n uint64) bool {
	isDeclared := conventions.DeclaresFallingCommits(&m.Group.Recording)
	hasOtherLeader := func(term uint64) bool { return !slices.Contains([]ID{Nil, s.id}, m.leaderOf(term)) }
	if c := &m.action.After; m.lineIsState && isDeclared && !m.missing.wholeMessages { // no state shows the late request
		return n >= s.commit.fall.floor || c.Role == Follower && (m.missing.causesOfState || hasOtherLeader(c.CurrentTerm))
	}
	mayFollow := max(s.role.shown, m.action.After.Role) <= Follower
	if isDeclared && m.missing.implies(ImpliedCommits) && mayFollow && hasOtherLeader(s.term.Lo.N) { // nor need an event
		return true
	}
	actsAsLeader := s.leads() || m.commitsAsLeader(s)
	fellEarlier := s.commit.fall.hasFallen && n >= s.commit.fall.shown // as a follower, or on an earlier line
	countsAnew := s.hasGotLateAnswer() && !m.stillCounts(s, n+1)
	fallsAsLeader := m.missing.impliedMessages && actsAsLeader && !fellEarlier // so no request explains it
	if !m.Group.Profile.CommitMayFall || fallsAsLeader && !countsAnew {
		return false
	}
	countedAgain := m.mayCountAgain(s) && n >= max(m.firstIndexOfOwnTerm(s), 1) // a count always ends at an entry of its own term
	return n >= s.commit.fall.floor || s.unseen.requests && !fallsAsLeader || countedAgain
}

// stillCounts reports whether leader s counts on this line, and the last acknowledgements of a majority reach n.
func (m *Machine) stillCounts(s *server, n uint64) bool {
	if m.action.Kind != AdvanceCommitIndex || s.unseen.answers || m.missing.implies(ImpliedAcks) {
		return false
	}
	holders := SetOf(s.id)
	for id, match := range s.commit.fall.lastMatch {
		if match >= n {
			holders.Add(ID(id))
		}
	}
	return m.anyConfigInForce(s, func(c *Config) bool { return c.Quorum(holders) }) == Holds
}

// mayCountAgain reports whether s may be a leader that counts anew after a late answer, and comes to a lower commit index.
func (m *Machine) mayCountAgain(s *server) bool {
	mayHaveLateAnswer := s.hasGotLateAnswer() || s.unseen.answers
	return m.Group.Profile.CommitMayFall && s.role.possible.has(Leader) && mayHaveLateAnswer
}

// hasGotLateAnswer reports whether a late answer may have lowered a matchIndex of s.
func (s *server) hasGotLateAnswer() bool {
	return s.commit.fall.lateAnswer != 0 && s.commit.fall.lateAnswer >= s.term.Lo.N
}
