package spec

import "github.com/tracecheck/tracecheck/internal/conventions"

// This file checks which entry a server commits, after commit.go has checked the index. A follower that hears "5 is committed" must
// have the same entry 5 as the leader that said so (Raft §5.3). [Machine.claimCommittedEntry] is the entry point.

// commitment is a commit index in a certain log and term. Many lines repeat it, but it becomes a fact only once.
type commitment struct {
	index, term uint64
	run         RunID // the term of the last entry of the log
	final       bool  // the application has received the entries
}

// claimCommittedEntry checks the entry that s has committed at n, and records it as a fact. It does nothing if that entry is not known.
// quorum says whether a majority had the entry when s counted as leader. final means that the application has received it.
func (m *Machine) claimCommittedEntry(s *server, n uint64, quorum Truth, final bool) {
	wasFinal := s.commits.recorded.final && s.commits.recorded.index == n // once the application has the entry, its commit is no news
	now := commitment{index: n, term: s.knownTerm(), run: s.logs.lastShown().Base.Run, final: final || wasFinal}
	if now == s.commits.recorded {
		return
	}
	at, known := m.entryAt(s, n)
	if !known {
		return
	}
	s.commits.record(now, m.Lineage.Run(at.Run).Term)
	term := now.term
	leads := s.leads()
	// How has s learned of the commit?
	switch {
	case quorum == Holds: // by its own count
		m.Counted = Counted{By: s.tally.holders(n), Config: m.Group.ConfigOf(s.config())}
	case n <= s.commit.fromVotes: // from a vote or a pre-vote, perhaps of a term that s has not entered
		term = Any
	case !final && !leads: // from a leader
		m.checkFollowsLeader(s, n, at)
		m.checkCommitsWithinRequest(s, n)
	case m.leadsDespiteLaterRequest(s): // perhaps from a later leader, whose log may differ
		m.checkCommitsSameEntry(s, n)
	}
	// Followers mostly repeat what the last fact has said. Only a leader's own decision is always news.
	lastFact := &m.lastCommitFact
	repeats := at.Run == lastFact.run && n <= lastFact.index && term >= lastFact.term
	if !repeats || leads && !final {
		*lastFact = commitment{index: n, term: term, run: at.Run}
		m.AddFact(&Fact{Kind: Committed, Server: s.id, Term: term, Tip: at, Index: n, Known: true, Final: final, Leader: leads, Quorum: quorum})
	}
}

// checkFollowsLeader checks that the entry a follower commits is also in its leader's log.
func (m *Machine) checkFollowsLeader(s *server, n uint64, at Tip) {
	if m.missing.implies(ImpliedCommits) && !m.missing.causes { // no line says which leader has told it
		m.checkFollowsLaterLeaders(s, n, at)
	}
	mayBeFromOtherLeader := n <= s.commit.toldEarlier || // an earlier leader had allowed n
		!s.term.is(s.commit.toldInTerm) || // the latest leader that s has heard may be of another term
		s.unseen.requests // a request may have arrived without a line
	if mayBeFromOtherLeader {
		m.checkCommitsSameEntry(s, n)
		return
	}
	leadersEntry := m.leaderLog(s.term.Lo.N, n)
	if b := m.breaks(FollowerCommitMatched, s, m.Lineage.Same(at, leadersEntry, n)); b != nil {
		b.Message = sprintf("server %s committed %s; the leader of its term %d has %s there, so its log is not known to match that far",
			m.Name(s.id), m.TipText(at), s.term.Lo.N, m.TipText(leadersEntry))
		m.because(b, s.commit.told.By, sprintf("commit at most %d", m.written(s.commit.told.N)))
		b.Allowed = "min(leaderCommit, index of the last entry that matches the leader's)"
		m.finish(b, sprintf("shows commit index %d", m.written(n)), FieldCommit, FieldLastIndex)
	}
}

// checkCommitsSameEntry checks a commit index that has outlived a restart or a term. It stands for the entry that the leader of
// s.commit.leaderTerm had there. If that leader has committed 5@3, then s must not take its own 5@2 for committed.
func (m *Machine) checkCommitsSameEntry(s *server, n uint64) {
	rule, since := commitKeepsItsLog, "it had that commit index before its restart"
	switch {
	case s.commit.leaderTerm == 0 || s.unseen.requests || n <= s.commit.fromVotes: // it is not known whose log n refers to
		return
	case m.missing.implies(ImpliedRequests): // its present leader may have told it without a line
		return
	case s.role.possible.has(Leader) && m.mayCount(s, n) != Fails: // it may have won without a line, and counted the copies itself
		return
	case n <= s.commit.beforeRestart && s.commit.beforeRestart != Any: // n has outlived a restart, so the rule above applies
	case n <= s.commit.told.N:
		rule, since = FollowerCommitMatched, "a leader has told it that index"
	default: // n comes from neither a restart nor a request
		return
	}
	at, known := m.entryAt(s, n)
	if term, _ := m.Lineage.Term(at); !known || term > s.commit.leaderTerm { // it may have led that later term without a line
		return
	}
	leadersEntry := m.leaderLog(s.commit.leaderTerm, n)
	if b := m.breaks(rule, s, m.Lineage.Same(at, leadersEntry, n)); b != nil {
		b.Message = sprintf("server %s takes %s for committed; %s, but for the log of the leader of term %d, which has %s there",
			m.Name(s.id), m.TipText(at), since, s.commit.leaderTerm, m.TipText(leadersEntry))
		m.BecauseLeader(b, s.commit.leaderTerm)
		m.because(b, s.commit.Hi.By, sprintf("commit at most %d", m.written(s.commit.Hi.N)))
		b.Allowed = "a commit index up to the last entry that it shares with that leader"
		m.finish(b, sprintf("takes %d for committed", m.written(n)), FieldCommit, FieldLastIndex)
	}
}

// checkCommitsWithinRequest records a hazard if only a request that ends before n lets follower s commit n.
func (m *Machine) checkCommitsWithinRequest(s *server, n uint64) {
	mayHideRequest := s.unseen.requests || m.Group.Conventions.Denies(conventions.Requests) // its line may follow the commit
	if !m.Group.Profile.CommitsPastRequest || mayHideRequest || s.commit.leaderTerm == 0 {
		return
	}
	mostByPaper := max(s.commit.matched, s.commit.beforeRestart) // Figure 2 stops at the last entry of each request
	if n > mostByPaper && n <= s.commit.told.N {
		m.noteHazard("commit-past-request", "server %s committed %d, beyond the end of the request that told it to, so it had not compared that entry with its leader's", m.Name(s.id), m.written(n))
	}
}

// entryAt returns the entry at an index in the log of s, if it is certain. It is not if a pending request may have
// replaced it.
func (m *Machine) entryAt(s *server, index uint64) (at Tip, known bool) {
	l, one := s.logs.one()
	isInRequest := s.received.owesAnswer                                // otherwise the lines of its request and its write may follow
	if !one && isInRequest && m.Group.WholeRun && m.showsEveryWrite() { // an earlier refusal leaves open only how much remains
		l, one = s.logs.oneButForCuts()
	}
	if !one || index == 0 || index > l.End {
		return at, false
	}
	at, known = m.Lineage.At(l.Base, index)
	if !known || len(s.received.fromLeaders.of) == 0 || s.lines.log == m.ref {
		return at, known
	}
	// Every log that the pending requests can lead to must have the same entry there.
	afterPending := m.logsAfterPending(s)
	for i := range afterPending.all() {
		if other, ok := m.Lineage.At(afterPending.of[i].Base, index); !ok || other != at {
			return at, false
		}
	}
	return at, !afterPending.any
}
