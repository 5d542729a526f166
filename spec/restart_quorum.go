package spec

import "github.com/tracecheck/tracecheck/internal/conventions"

// This file checks that a win or a commit does not depend on a vote or an entry that a restart has lost. A server may answer,
// crash, and come back without it while the answer is still under way. That harms nobody, unless the majority needs this answer.

// canJudgeLoss reports whether a loss by s can be judged: s has restarted in a term or a later one, and all that it has received
// since is known. Otherwise an unseen message may have given it the vote or the entry again.
func (m *Machine) canJudgeLoss(s *server, term uint64) bool {
	// Each answer must come after the earlier lines of its sender. That holds if sends have lines, or in a single file.
	showsSends := !m.missing.byDesign(ShowsSends) && m.action.Flags&Unplaced == 0
	inOrder := showsSends || !m.missing.causes
	stateIsCurrent := !s.unseen.requests && // no request can have changed it without a line
		!s.lines.hasAnsweredAhead // no recorded reply shows a step whose state is still to come
	receiptsAreKnown := inOrder && !m.missing.wholeMessages && stateIsCurrent
	return s.disk.crashedIn >= term && receiptsAreKnown
}

// promiseCountedCopies puts the copies that leader s needs to commit n on the disks of their servers.
func (m *Machine) promiseCountedCopies(s *server, n uint64) {
	term, index := s.term.Lo.N, max(n, m.firstIndexOfOwnTerm(s)) // only entries of its own term are counted (Raft §5.4.2)
	entry := m.leaderLog(term, index)
	if !entry.hasKnownTerm() || !s.term.exact() {
		return
	}

	holders, areEnough := m.checkKeptCopies(s, n, entry)
	if !areEnough {
		return
	}

	// The copies that it needs must survive later restarts.
	isNeeded := func(id ID) bool {
		others := holders
		others.Remove(id)
		return m.isQuorum(s, others, n) == Fails
	}
	if isNeeded(s.id) {
		s.disk.proveLog(m, entry, term)
	}
	if !m.missing.causes { // acknowledgements are implied, so no receipt proves them
		m.rememberQuorum(quorum{term: term, entry: entry, members: holders, configs: s.voters.configs, by: m.by})
	}
	// No line may have shown yet what a restart has left of a log. A copy that the commit needs must be in it.
	for id := range s.tally.match {
		if m.Restarts == 0 || !holders.Has(ID(id)) {
			continue
		}
		o := m.server(ID(id))
		l, one := o.logs.one()
		endIsUnshown := one && l.mayBeShorter() && len(o.received.fromLeaders.of) == 0
		if endIsUnshown && m.canJudgeLoss(o, term) && isNeeded(o.id) {
			l.noteReaches(entry.Index)
		}
	}
}

// checkKeptCopies checks that the majority for a commit of n stands without the copies of an entry that restarts have lost. It returns
// who still has one.
func (m *Machine) checkKeptCopies(s *server, n uint64, entry Tip) (holders Set, areEnough bool) {
	holders = s.tally.holders(entry.Index)
	var lost *server
	for id := range s.tally.match {
		if m.Restarts == 0 { // only a restart can lose a copy
			break
		}
		if o := ID(id); o != s.id && holders.Has(o) && m.lostCopy(m.server(o), s.term.Lo.N, entry) {
			lost = m.server(o)
			holders.Remove(o)
		}
	}
	if lost != nil && m.isQuorum(s, holders, n) == Fails {
		m.reportLostCopy(s, lost, n, entry)
		return holders, false
	}
	return holders, true
}

// ownCopy says which commits of a leader need its own copy: those after the highest index that a quorum may hold without it.
type ownCopy struct{ term, after uint64 }

// promiseOwnCopy is for a commit index n that s shows after its leadership has ended, and that nobody has shown before. So s has
// counted the copies itself. If it needed its own, that must be on its disk. This is for traces whose answers have lines, and
// [Machine.promiseEarlierCount] for the others.
func (m *Machine) promiseOwnCopy(s *server, n uint64) {
	own := s.led.ownCopy
	mayBeTold := n <= max(m.MaxCommit, s.commit.told.N) || m.missing.anyLine || m.missing.linesOf(ShowsSends)
	if own.term == 0 || n <= own.after || mayBeTold {
		return
	}
	entry, isKnown := m.entryAt(s, n)
	if isKnown && m.Lineage.Run(entry.Run).Term == own.term {
		s.disk.proveLog(m, entry, own.term)
	}
}

// promiseEarlierCount is [Machine.promiseCountedCopies] for a commit that s shows only after its leadership has ended. The answers that it
// may have counted had no lines, so they were no promises until now.
func (m *Machine) promiseEarlierCount(s *server, n uint64) {
	// Nobody can have told s of n, and yet s may know it: so it has counted for itself.
	mayBeToldUpTo := max(m.MaxCommit, s.commit.told.N, m.bootstrapEnd)
	mayKnowIt := n <= s.commit.Hi.N && !s.commit.open()
	isOwnCount := n > mayBeToldUpTo && mayKnowIt
	if !isOwnCount || m.missing.causes || !m.hasConvention(conventions.FollowerLogs) {
		return
	}
	entry, isKnown := m.entryAt(s, n)
	if !isKnown {
		return
	}
	q := quorum{term: m.Lineage.Run(entry.Run).Term, entry: entry, configs: s.voters.configs, by: m.by}
	for _, o := range m.servers {
		if o != nil && !m.hasLost(o, &q) {
			q.members.Add(o.id)
		}
	}
	b := m.breaks(CommitQuorum, s, m.anyConfigInForce(s, func(c *Config) bool { return c.Quorum(q.members) }))
	if b == nil {
		m.rememberQuorum(q)
		return
	}
	b.Message = sprintf("server %s takes %s for committed; only %s may have that entry, which is no majority",
		m.Name(s.id), m.TipText(entry), m.setText(q.members))
	b.Allowed = sprintf("a commit index of at most %d", m.written(m.MaxCommit))
	b.Help = "a server that it has counted as leader may have lost its copy in a restart"
	m.finish(b, sprintf("shows commit index %d", m.written(n)), FieldCommit)
}

// lostCopy reports whether s has restarted without the entry t, and cannot have got it again.
func (m *Machine) lostCopy(s *server, term uint64, t Tip) bool {
	has := func(l *Log) Truth { return m.hasPrefix(l, t) }
	recording := &m.Group.Recording
	mayPrecedeWrite := s.lines.hiddenMatch == s.lines.last && conventions.HasWholeStates(recording) && !conventions.LogsFollowWrites(recording)
	if mayPrecedeWrite || !m.canJudgeLoss(s, term) || s.logs.is(has) != Fails {
		return false
	}
	afterPending := m.logsAfterPending(s)
	return afterPending.is(has) == Fails
}

func (m *Machine) reportLostCopy(leader, s *server, n uint64, t Tip) {
	b := m.breaks(RestartKeepsLog, s, Fails)
	if b == nil {
		return
	}
	b.Message = sprintf("server %s acknowledged %s and restarted without it; leader %s needs that copy to commit %d",
		m.Name(s.id), m.TipText(t), m.Name(leader.id), m.written(n))
	m.becauseRestart(b, s)
	m.because(b, s.logs.by, "log "+m.logsText(&s.logs))
	m.becauseAnswered(b, leader)
	b.Allowed = sprintf("a log that ends at %d or later after the restart", m.written(t.Index))
	b.Help = "the server must store entries before it acknowledges them (Raft Figure 2)"
	b.Fields = []Field{FieldCommit}
	m.finish(b, sprintf("commits %d", m.written(n)))
}

// checkCountedVotes checks that the votes which s needs to win its term are still on the disks of their servers.
func (m *Machine) checkCountedVotes(s *server) {
	if m.Restarts == 0 || !s.term.exact() || s.unseen.answers { // no vote can be lost, or the votes are unknown
		return
	}
	term := s.term.Lo.N
	kept, lost := m.keptVotes(s)
	if lost == nil || m.anyConfigInForce(s, func(c *Config) bool { return c.Quorum(kept) }) != Fails {
		return
	}
	rule := RestartKeepsVote
	if lost.term.Lo.N < term {
		rule = RestartKeepsTerm
	}
	b := m.breaks(rule, lost, Fails)
	if b == nil {
		return
	}
	b.Message = sprintf("server %s voted for %s in term %d and restarted without that vote; %s needs it to become leader",
		m.Name(lost.id), m.Name(s.id), term, m.Name(s.id))
	m.becauseRestart(b, lost)
	if v, proven := lost.disk.vote(term); proven {
		m.because(b, v.by, "")
	}
	b.Allowed = sprintf("term %d and votedFor %s after the restart", term, m.Name(s.id))
	b.Help = "the server must store its vote before it answers (Raft Figure 2)"
	b.Fields = []Field{FieldAction, FieldRole}
	m.finish(b, sprintf("becomes leader of term %d", term))
}

// keptVotes returns the votes for s that no restart has taken, and a server that has lost its vote, or nil.
func (m *Machine) keptVotes(s *server) (kept Set, lost *server) {
	kept = s.tally.granted
	for _, id := range s.tally.granted.Members() {
		if o := m.server(id); id != s.id && m.lostVote(o, s.term.Lo.N, s.id) {
			lost = o
			kept.Remove(id)
		}
	}
	return kept, lost
}

// lostVote reports whether s has restarted without its vote for a candidate, and cannot have given it again.
func (m *Machine) lostVote(s *server, term uint64, candidate ID) bool {
	other, isProven := s.disk.vote(term)
	if gaveItAway := isProven && other.candidate != candidate && other.by.Ref > s.lines.start; gaveItAway { // whatever its term is by now
		return m.canJudgeLoss(s, term)
	}
	askedAgain := s.askedUnseen(term) || s.received.fromCandidates.last(RequestVoteRequest, candidate, term) != nil
	if !m.canJudgeLoss(s, term) || askedAgain || s.term.isUnread {
		return false
	}
	return s.term.Hi.N < term || s.term.Lo.N == term && !s.vote.may(candidate)
}
