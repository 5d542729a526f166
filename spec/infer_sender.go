package spec

import (
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/internal/hidden"
)

// Many programs log a request only in the handler that receives it. It is a step of its sender all the same: a candidate has the log that
// it offers, and a leader has won the term, has the entries, and has counted a majority for leaderCommit. This file judges that step if it
// has no line of its own.
//
// The request may be much older than its receipt, so it never narrows the present state of its sender.

// replayUnloggedSend checks the sender of the request that s receives.
func (m *Machine) replayUnloggedSend(s *server, a *Action) {
	msg := &a.Message
	if hidden.NamesOffer(a) {
		m.checkSendersOffer(s, m.server(msg.From), msg)
	}
	isFromLeader := msg.Type == AppendEntriesRequest || msg.Type == HeartbeatRequest
	if !isFromLeader || msg.From == Nil || msg.From == s.id {
		return
	}
	sender := m.server(msg.From)
	if !m.missing.causes && !m.missing.order { // only then do all its votes and copies stand on earlier lines
		m.inferSendersWin(s, sender, msg)
		m.checkSenderHasCounted(s, sender, msg, m.answersIn(sender, msg.Term))
	}
	m.checkSenderHasPrev(s, sender, msg)
	if m.lineHasFinding { // such a line proves nothing
		return
	}
	sender.led.noteInherited(msg.Term, a.lastBefore(msg.Term))
	// Tell Leader Completeness where the sender's own entries begin, and what it has committed.
	mayBeBootstrapped := msg.Term <= m.Group.Profile.BootstrapTerm // the leader may have won with entries of its own term
	if index := a.firstOfLeadersTerm(); index != 0 && index <= m.MaxCommit && !mayBeBootstrapped {
		m.AddFact(&Fact{Kind: Elected, Server: sender.id, Term: msg.Term, Index: index})
	}
	if msg.Commit > m.MaxCommit {
		m.MaxCommit = msg.Commit
		m.AddFact(&Fact{Kind: Committed, Server: sender.id, Term: msg.Term, Tip: Tip{Index: msg.Commit}, Index: msg.Commit})
	}
}

// checkSendersOffer checks that a candidate has offered no better log than it has. A worse one may be that of its pre-vote.
func (m *Machine) checkSendersOffer(s, sender *server, msg *Message) {
	isBootstrapped := msg.LogTerm <= max(m.Group.Profile.BootstrapTerm, 1)
	isOfTerm0 := msg.LogTerm == 0                  // that may be a dummy entry, which its states leave out
	isEmpty := msg.LogIndex == 0 && isBootstrapped // see [Machine.claimOfferedLog]
	if m.missing.causes || isOfTerm0 || isEmpty {
		return
	}
	l, isShown := m.logAtElection(sender, msg.Term)
	claimed := offered{lastIndex: msg.LogIndex, lastTerm: msg.LogTerm}
	switch {
	case msg.LogTerm >= msg.Term && !isBootstrapped && m.leaderOf(msg.LogTerm) == Nil: // after a win, a late task may read such an entry
		m.reportOffer(s, sender, msg, "no server has won the term of that entry")
	case isShown && claimed.outranks(l.End, m.lastTerm(l)):
		b := m.reportOffer(s, sender, msg, "its own ends at "+m.logText(l))
		if b != nil && msg.LogIndex == l.End+1 && msg.LogTerm == m.lastTerm(l) {
			b.Doubt("all servers offer the length of a log that begins at index 0")
		}
	}
}

// logAtElection returns the log of s, if it still campaigns in a term, and a line of that election has shown it. The lines of its
// writes are not enough, since a crash may take one.
func (m *Machine) logAtElection(s *server, term uint64) (l *Log, isShown bool) {
	l, one := s.logs.one()
	stillCampaigns := s.role.shown == Candidate && s.term.Lo.N == term && !m.missing.order
	mayBeSecondAttempt := s.disk.crashedIn >= term // a crash may lose the term together with some entries
	return l, stillCampaigns && s.lines.logTerm == term && !mayBeSecondAttempt && one && l.exact()
}

// reportOffer reports the log that a sender has offered to s. why says what rules that log out.
func (m *Machine) reportOffer(s, sender *server, msg *Message, why string) *Breach {
	b := m.broken(CandidateOffersOwnLog, sender)
	if b != nil {
		b.Message = sprintf("server %s asked %s for its vote in term %d with a log that ends at %d@%d; %s",
			m.Name(sender.id), m.Name(s.id), msg.Term, m.written(msg.LogIndex), msg.LogTerm, why)
		m.because(b, sender.role.by, "")
		b.Allowed = "a request with the last entry of its own log"
		m.finish(b, "receives that request", FieldMessageIndex, FieldMessageLogTerm)
	}
	return b
}

// firstOfLeadersTerm returns the index of the first entry of its own term that a request names; 0 if it names none. The leader
// has won with a log that ended before it.
func (a *Action) firstOfLeadersTerm() uint64 {
	if msg := &a.Message; msg.Has&logPlace == logPlace && msg.LogTerm == msg.Term {
		return msg.LogIndex
	}
	for i := range a.Entries {
		if a.Entries[i].Term == a.Message.Term {
			return a.Entries[i].Index
		}
	}
	return 0
}

// lastBefore returns the index of the last entry from before a leader's term that a request or a write names; 0 if it names none.
func (a *Action) lastBefore(leadersTerm uint64) (index uint64) {
	isEarlier := func(term uint64) bool { return term != 0 && term < leadersTerm }
	if isEarlier(a.Message.LogTerm) {
		index = a.Message.LogIndex
	}
	for i := range a.Entries {
		if isEarlier(a.Entries[i].Term) {
			index = max(index, a.Entries[i].Index)
		}
	}
	return index
}

// checkSenderHasPrev checks the previous entry of a request against the log of its sender. A stale request is left alone, since its
// sender may have built it after it had stepped down.
func (m *Machine) checkSenderHasPrev(s, sender *server, msg *Message) {
	if msg.LogTerm == 0 || msg.Term < s.term.Lo.N {
		return
	}
	sendersPrev := m.leaderLog(msg.Term, msg.LogIndex)
	if term, _ := m.Lineage.Term(sendersPrev); term == 0 || term == msg.LogTerm {
		return
	}
	if b := m.broken(SendsOwnLog, sender); b != nil {
		b.Message = sprintf("leader %s of term %d sent %s entries that follow %s; its own log has %s there",
			m.Name(sender.id), msg.Term, m.Name(s.id), m.position(msg.LogIndex, msg.LogTerm), m.TipText(sendersPrev))
		m.BecauseLeader(b, msg.Term)
		b.Allowed = "a request that follows " + m.TipText(sendersPrev)
		m.finish(b, "receives that request", FieldMessageIndex, FieldMessageLogTerm)
	}
}

// inferSendersWin gathers the votes of a sender that no line has shown to win. Its own line may still follow.
func (m *Machine) inferSendersWin(s, sender *server, msg *Message) {
	if m.leaderOf(msg.Term) != Nil || m.Group.Conventions.Denies(conventions.Votes) { // the term has a known leader, or votes have no lines
		return
	}
	var votes Set
	if heard := m.answersIn(sender, msg.Term); heard != nil {
		votes = heard.granted
	}
	votes.Add(sender.id)
	for _, voter := range m.servers {
		if voter != nil && voter.votedFor(sender.id, msg.Term) {
			votes.Add(voter.id)
		}
	}
	m.checkSenderHasWon(s, sender, msg, votes)
}

// checkSenderHasWon checks that those votes are a majority of the voters of s.
func (m *Machine) checkSenderHasWon(s, sender *server, msg *Message, votes Set) {
	b := m.breaks(ElectionQuorum, sender, m.anyConfigInForce(s, func(c *Config) bool { return c.Quorum(votes) }))
	if b == nil {
		return
	}
	b.Message = sprintf("server %s sent %s a request as leader of term %d; it has the votes of %s, which is not a majority of %s",
		m.Name(sender.id), m.Name(msg.To), msg.Term, m.setText(votes), m.configText(m.Group.ConfigOf(s.config())))
	b.Allowed = sprintf("no AppendEntries until a majority has voted for %s in term %d", m.Name(sender.id), msg.Term)
	verb := "receives"
	if s == sender { // the line is a recorded RPC; see states_calls.go
		verb = "sends"
		m.BecauseOf(b, FieldRole)
		b.Help = "it may send heartbeats before it has won, or read its term for a request after it has stepped down"
	}
	m.finish(b, sprintf("%s a request of term %d", verb, msg.Term), FieldPeer, FieldMessageTerm)
}

// votedFor reports whether s is proven to have voted for a candidate in a term, or its vote of that term is no longer remembered.
func (s *server) votedFor(candidate ID, term uint64) bool {
	if v, isProven := s.disk.vote(term); isProven {
		return v.candidate == candidate
	}
	return s.disk.votes[len(s.disk.votes)-1].term > term // even the oldest remembered vote is from a later term
}

// checkSenderHasCounted checks that a majority may have acknowledged a leaderCommit that no line has shown before. The receipt is not
// yet among the answers, so a request cannot vouch for itself.
func (m *Machine) checkSenderHasCounted(s, sender *server, msg *Message, heard *answers) {
	n := msg.Commit
	if n <= m.MaxCommit || heard == nil || !m.showsCopies(msg) {
		return
	}
	mayKnowMore := sender.unseen.answers || n <= sender.commit.Hi.N
	if sender.lines.any && mayKnowMore {
		return
	}
	ofTerm := m.entriesOfTerm(msg.Term)
	countedIndex := n
	if ofTerm.Rooted { // its term is known to begin at Low, and only entries of that term are counted (Raft §5.4.2)
		countedIndex = max(n, ofTerm.Low)
	}
	holders := heard.holders(countedIndex)
	holders.Add(sender.id)
	isOwnEntry := ofTerm.Rooted && n >= ofTerm.Low
	if !isOwnEntry && m.missing.implies(ImpliedCommits) { // an earlier leader may have counted it, and told the sender without a line
		countedIndex = n
		m.addLogsThatReach(&holders, n)
	}
	b := m.breaks(CommitQuorum, sender, m.anyConfigInForce(s, func(c *Config) bool { return c.Quorum(holders) }))
	if b == nil {
		return
	}
	b.Message = sprintf("leader %s of term %d told %s that %d is committed; of the voters %s, only %s had entry %d by then",
		m.Name(sender.id), msg.Term, m.Name(s.id), m.written(n), m.configText(m.Group.ConfigOf(s.config())),
		m.setText(holders), m.written(countedIndex))
	m.BecauseLeader(b, msg.Term)
	m.becauseAnswered(b, sender)
	b.Allowed = sprintf("a leaderCommit of at most %d", m.written(m.MaxCommit))
	b.Help = "leaderCommit is the leader's commit index, and not the length of its log"
	m.finish(b, sprintf("receives leaderCommit %d", m.written(n)), FieldMessageCommit)
}

// showsCopies reports whether the lines say which entries followers have. request is the one on the present line.
func (m *Machine) showsCopies(request *Message) bool {
	return !m.missing.implies(ImpliedCopies) && (m.hasConvention(conventions.FollowerLogs) || request.Entries > 0)
}

// addLogsThatReach adds the servers whose lines allow a log that reaches an index.
func (m *Machine) addLogsThatReach(servers *Set, index uint64) {
	for _, s := range m.servers {
		if s != nil && s.lines.any && s.logs.reach(index) != Fails {
			servers.Add(s.id)
		}
	}
}

// checkAcceptsAfterPrev is the consistency check for a follower that acknowledges the log of a leader of whom little else is known.
// That log has the previous entry of the leader's last request, so s must have it too.
func (m *Machine) checkAcceptsAfterPrev(s *server, answer *Message) {
	r := s.received.fromLeaders.last(AppendEntriesRequest, answer.To, answer.Term)
	namesPrevious := r != nil && r.LogTerm != 0 && r.LogIndex != 0
	if !namesPrevious || r.LogIndex > answer.Match { // a lower answer belongs to an earlier request
		return
	}
	logs, lineShowsLog := s.logs, s.lines.log == m.ref
	if !lineShowsLog {
		logs = m.logsAfterPending(s)
	}
	hasPrev := logs.is(func(l *Log) Truth {
		if lineShowsLog && l.End < r.LogIndex {
			return Fails
		}
		return m.hasEntry(l, r.LogIndex, r.LogTerm)
	})
	if hasPrev != Fails {
		return
	}
	if b := m.broken(PrevMatch, s); b != nil {
		m.reportMissingPrev(b, s, r)
		m.becauseSent(b, r)
		m.finish(b, sprintf("acknowledges %d", m.written(answer.Match)), FieldLastIndex, FieldMessageIndex, FieldMessageLogTerm, FieldMessageResult)
	}
}

func (m *Machine) reportMissingPrev(b *Breach, s *server, r *request) {
	b.Message = sprintf("server %s accepted entries that follow %s; its own log %s", m.Name(s.id), m.position(r.LogIndex, r.LogTerm), m.hasAt(s, r.LogIndex))
	b.Allowed = sprintf("%s → %s reject", m.Name(s.id), m.Name(r.From))
}
