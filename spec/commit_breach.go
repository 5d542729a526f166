package spec

import "github.com/tracecheck/tracecheck/internal/conventions"

// This file words the findings about a commit index that is too high. The callers have decided that it is; see commit.go.
// s.commit.Lo is the last commit index that s has shown, and s.commit.Hi the highest that anything explains.

// reportUncountedCommit reports a leader that commits without a majority, or without an entry of its own term.
func (m *Machine) reportUncountedCommit(s *server, n uint64) {
	term := s.term.Lo.N
	held := s.tally.holders(n)
	config := m.decidingConfig(s, s.tally.holders)
	rule := CommitQuorum
	// If only states or writes show the copies, a follower that had an entry before the election acknowledges it without a new line.
	needsNoNewLine := (m.Group.OfStates || m.missing.implies(ImpliedAcks)) && n < m.firstIndexOfOwnTerm(s)
	majorityMayBeUnseen := s.unseen.answers || needsNoNewLine
	// If a majority has the entry, the fault must be its term: Figure 8 of the paper.
	if config != nil && config.Quorum(held) || majorityMayBeUnseen {
		rule = CommitCurrentTerm
	}
	b := m.broken(rule, s)
	if rule == CommitQuorum {
		b.Message = sprintf("leader %s committed %d in term %d; %s", m.Name(s.id), m.written(n), term, m.acknowledgedText(config, held))
		b.Allowed = sprintf("a commit index of at most %d", m.written(s.commit.Hi.N))
		m.becauseConfig(b, s, held)
		m.becauseStored(b, s)
		if m.missing.impliedMessages && !m.hasConvention(conventions.FollowerLogs) {
			b.Help = "a program that does not log what its followers store has no line for every step; check it without --whole-run"
		}
	} else {
		at, _ := m.Lineage.At(s.logs.lastShown().Base, n)
		b.Message = sprintf("leader %s of term %d committed %s by counting replicas; no entry of its own term is held by a quorum yet",
			m.Name(s.id), term, m.TipText(at))
		b.Allowed = sprintf("committing %d together with an entry of term %d (Raft Figure 8)", m.written(n), term)
	}
	m.becauseAnswered(b, s)
	m.because(b, s.role.by, "")
	b.Fields = []Field{FieldAction, FieldTerm, FieldCommit, FieldConfig}
	m.finish(b, sprintf("commits %d", m.written(n)))
}

// becauseAnswered adds the acknowledgements that a leader has counted.
func (m *Machine) becauseAnswered(b *Breach, s *server) {
	for id := range s.tally.match {
		if k := &s.tally.match[id].Hi; k.N > 0 && k.N != Any { // a line has shown the index
			m.because(b, k.By, sprintf("matchIndex of %s is %d", m.Name(ID(id)), m.written(k.N)))
		}
	}
}

// reportUnexplainedCommit reports a step that depends on a commit index that s cannot have.
func (m *Machine) reportUnexplainedCommit(s *server, n uint64, rule *Rule) {
	b := m.breaks(rule, s, Fails)
	if b == nil {
		return
	}
	name := m.Name(s.id)
	msg := &m.action.Message
	hi := s.commit.Hi.N
	// For the message, prefer the commit index on this line to the upper bound. The reader can see that one.
	switch {
	case rule == FollowerCommitTold: // the line shows what is wrong
	case m.action.After.Has&HasCommit != 0:
		hi = m.action.After.CommitIndex
	case m.action.Before.Has&HasCommit != 0:
		hi = s.commit.Lo.N
	}
	most := sprintf("at most %d", m.written(hi))
	if hi == s.commit.Lo.N {
		most = sprintf("%d", m.written(hi))
	}
	if s.commit.Hi.N != Any { // otherwise only this line limits it
		m.because(b, s.commit.Hi.By, sprintf("commit at most %d", m.written(s.commit.Hi.N)))
	}
	fields := []Field{FieldCommit, FieldEntryIndex, FieldApplied, FieldMessageCommit}
	b.Allowed = sprintf("an index of at most %d", m.written(hi))
	what := sprintf("shows commit index %d", m.written(n))
	switch rule {
	case FollowerCommitTold:
		b.Message = sprintf("server %s, %s, moved its commit index from %d to %d; no leader has told it that more than %d is committed",
			name, s.role.shown, m.written(s.commit.Lo.N), m.written(n), m.written(hi))
		if hi == 0 {
			b.Message = sprintf("server %s, %s, moved its commit index to %d; no leader has told it that anything is committed",
				name, s.role.shown, m.written(n))
		}
	case ApplyCommitted:
		b.Message = sprintf("server %s applied entry %d; its commit index is %s", name, m.written(n), most)
		what = sprintf("applies %d", m.written(n))
	case AckImpliesCommitted:
		b.Message = sprintf("server %s told a client that entry %d is committed; its commit index is %s", name, m.written(n), most)
		what = sprintf("acknowledges %d to a client", m.written(n))
	case SnapshotCommitted:
		b.Message = sprintf("server %s has a snapshot up to %d; its commit index is %s", name, m.written(n), most)
		what = sprintf("has a snapshot up to %d", m.written(n))
		if msg.Type == InstallSnapshotRequest && m.action.Kind == Send {
			b.Message = sprintf("leader %s sent %s a snapshot up to %d; its commit index is %s", name, m.Name(msg.To), m.written(n), most)
			what = "sends a snapshot"
		}
		fields = []Field{FieldCommit, FieldSnapshotIndex, FieldMessageIndex}
	default:
		who := "leader"
		if msg.relaysCommit() {
			who = "server"
		}
		b.Message = sprintf("%s %s told %s that %d is committed; its own commit index is %s", who, name, m.Name(msg.To), m.written(n), most)
		what = sprintf("sends leaderCommit %d", m.written(n))
	}
	m.finish(b, what, fields...)
}

// requestEndingBefore returns a request whose leaderCommit is at least n but whose entries end before n, or nil.
func (s *server) requestEndingBefore(n uint64) *request {
	for i := len(s.received.fromLeaders.of) - 1; i >= 0; i-- {
		if r := &s.received.fromLeaders.of[i]; r.Type == AppendEntriesRequest && r.Commit >= n && r.end() < n {
			return r
		}
	}
	return nil
}

// reportUnmatchedCommit reports a follower that copies leaderCommit although its log is not known to match the leader's
// that far.
func (m *Machine) reportUnmatchedCommit(s *server, n uint64, r *request) {
	if b := m.breaks(FollowerCommitMatched, s, Fails); b != nil {
		b.Message = sprintf("server %s committed %d; its leader %s told it that %d is committed, but that request only shows that their logs match up to %d",
			m.Name(s.id), m.written(n), m.Name(r.From), m.written(r.Commit), m.written(r.end()))
		m.becauseSent(b, r)
		b.Allowed = sprintf("min(leaderCommit, index of the last new entry), which is %d", m.written(r.end()))
		m.finish(b, sprintf("shows commit index %d", m.written(n)), FieldCommit)
	}
}
