package spec

import "github.com/tracecheck/tracecheck/internal/hidden"

// This file checks what a server does with committed entries: it applies them once and in order, and then answers its clients
// (Raft §5.3, §8).

// mayBeCommitted reports whether the commit index of s has reached n. It may have advanced since a line last showed
// it.
func (m *Machine) mayBeCommitted(s *server, n uint64) Truth {
	a := m.action
	// A commit index from before the step is out of date if the step itself can raise it.
	stepMayCommit := m.showedStateBefore && (a.Kind == Receive || a.Kind == InstallSnapshot)
	switch {
	case n <= s.commit.Lo.N:
		return Holds
	case a.Before.Has&HasCommit != 0 && !stepMayCommit, a.After.Has&HasCommit != 0 && n > a.After.CommitIndex:
		return Fails // this very line shows it
	// No line has shown n yet. But a leader's request may have allowed it, or s may have counted it as leader.
	case n <= s.commit.Hi.N, m.mayHaveUnseenRequest(s), s.role.possible.has(Leader) && m.mayCount(s, n) != Fails:
		return Unknown
	}
	return Fails
}

// claimRestsOnCommit checks a step that requires s to have committed everything up to n.
func (m *Machine) claimRestsOnCommit(s *server, n uint64, rule *Rule) {
	// The state machine and the snapshot may survive a restart that resets the commit index.
	ofStateMachine := rule == ApplyCommitted || rule == SnapshotCommitted
	switch {
	case ofStateMachine && s.committedBeforeRestart(n), rule == SnapshotCommitted && m.mayHaveForgottenCommit(s, n):
		m.decide(rule, Unknown)
		m.checkCommitsSameEntry(s, n)
	case m.mayBeCommitted(s, n) == Fails:
		m.reportUnexplainedCommit(s, n, rule)
	default:
		m.claimCommitsAtLeast(s, n, rule)
	}
}

// committedBeforeRestart reports whether s may have committed n before its last restart, and not again since. A restart
// may reset the commit index to 0, while the state machine or the snapshot still has entry n.
func (s *server) committedBeforeRestart(n uint64) bool {
	if n <= s.commit.Lo.N || s.commit.beforeRestart == Any {
		return false
	}
	mayBeApplied := n <= s.applied.Lo.N || s.applied.open()
	return n <= s.commit.beforeRestart && mayBeApplied
}

// apply replays the application of an entry to the state machine.
func (m *Machine) apply(s *server, a *Action) {
	if a.Index == 0 {
		return
	}
	m.claimRestsOnCommit(s, a.Index, ApplyCommitted)
	m.checkInOrder(s, a.Index)
	// Find out which entry this is, so that it can be compared with what others apply at that index. Use the term on the
	// line, or else the server's log.
	t := Tip{Index: a.Index}
	if a.Term != 0 {
		if l, one := s.logs.one(); !one || a.Index <= l.End || l.mayBeLonger() { // the log may have that index
			m.claimEntryTerm(s, a.Index, a.Term, ApplyOwnLog)
		}
		t.Run = m.Lineage.Find(a.Term)
	} else if l, one := s.logs.one(); one {
		t, _ = m.Lineage.At(l.Base, a.Index)
	}
	f := Fact{Kind: Applied, Server: s.id, Tip: t, Index: a.Index, Term: a.Term}
	if len(a.Entries) > 0 && a.Entries[0].HasHash {
		f.Known = true
		f.Hash = a.Entries[0].Hash
		if !a.HashedApart {
			m.checkAppliesLogged(s, t, f.Hash)
		}
	}
	if len(a.Entries) > 0 && t.Run != 0 && !m.lineHasFinding { // without its term, the entry cannot be looked up
		m.checkAppliesKind(s, t, &a.Entries[0])
	}
	m.AddFact(&f)
	m.noteStateHash(s, a, a.Index)
	s.applied.between(a.Index, a.Index, m.by)
	s.applied.upTo(s.snapshot.pendingIndex.N, s.snapshot.pendingIndex.By) // it may load a received snapshot at any time
}

// noteStateHash records the digest on a line as that of the state machine of s at an index. Before the first entry, the machines may differ.
func (m *Machine) noteStateHash(s *server, a *Action, index uint64) {
	if a.HasHash && index > 0 {
		m.AddFact(&Fact{Kind: StateShown, Server: s.id, Index: index, Hash: a.Hash})
	}
}

// checkAppliesLogged checks that the entry t is applied with the contents that it has in the logs. State Machine Safety
// compares each later application with the first.
func (m *Machine) checkAppliesLogged(s *server, t Tip, hash uint64) {
	logged := m.contents.at(t)
	if logged == nil || !logged.fresh { // no line has shown its hash, or it was applied before
		return
	}
	logged.fresh = false
	if b := m.breaks(ApplyOwnLog, s, Is(logged.hash == hash)); b != nil {
		b.Message = sprintf("server %s applied entry %s with other contents than that entry has in the log", m.Name(s.id), m.TipText(t))
		m.Because(b, logged.ref, logged.by, "shows the contents of "+m.TipText(t))
		b.Allowed = "applying the entry as it was logged"
		b.Help = "if Apply hashes only a part of the entry, hash the same part on every line"
		if beside := hidden.BesideOf(m.action); beside != nil && beside.MayBeReworded {
			b.Doubt("this line writes the command in another form than the log; write both alike")
		}
		m.finish(b, sprintf("applies %d", m.written(t.Index)), FieldEntryIndex, FieldEntryHash)
	}
}

// checkAppliesKind checks that the entry t is applied as a configuration only if it is one in the logs, and with the same voters.
func (m *Machine) checkAppliesKind(s *server, t Tip, e *Entry) {
	if m.Group.Profile.ConfigOnApply && e.Kind != Configuration { // the state machine may turn a change down
		return
	}
	m.checkKeepsKind(s, e, t)
}

// checkInOrder checks that an entry is the next one to apply.
func (m *Machine) checkInOrder(s *server, n uint64) {
	if m.Group.Profile.AppliesCommandsOnly && m.checkSkippedCommand(s, n-1, ApplyInOrder, "applies entry %d") {
		return
	}
	// After entry 7 comes 8. If only commands are shown, 9 is fine too: 8 may have been a no-op.
	truth := Is(n > s.applied.Lo.N && (n <= s.applied.Hi.N+1 || m.Group.Profile.AppliesCommandsOnly))
	// A snapshot skips entries. Only a trace that shows snapshots or receipts rules one out.
	if s.applied.open() || n > s.applied.Hi.N+1 && m.missing.byDesign(ShowsSnapshots|ShowsReceives) {
		truth = Unknown
	}
	if b := m.breaks(ApplyInOrder, s, truth); b != nil {
		b.Message = sprintf("server %s applied entry %d; it had applied everything up to %d, and entries are applied once and in order",
			m.Name(s.id), m.written(n), m.written(s.applied.Lo.N))
		b.Allowed = sprintf("applying entry %d", m.written(s.applied.Lo.N+1))
		m.finish(b, sprintf("applies %d", m.written(n)), FieldEntryIndex, FieldApplied)
	}
}

// mayHaveLoadedSnapshot reports whether a leader's snapshot up to n would explain a state. Many programs leave their commit index as
// it was when they load one.
func (m *Machine) mayHaveLoadedSnapshot(s *server, n uint64) bool {
	c := &m.action.After
	isEventOfLoad := m.missing.impliedMessages && c.Has == HasSnapshot|HasApplied // among events, only a load shows just those two
	if (m.lineIsState || isEventOfLoad) && c.Has&HasSnapshot != 0 {
		isOwn := c.Role == Leader && c.SnapshotTerm == c.CurrentTerm                    // no other leader has had that entry
		return !isOwn && n <= c.SnapshotIndex && (n <= m.MaxCommit || m.missing.causes) // unless lines are in order, the leader's commit may show later
	}
	return m.Group.OfStates && !s.leads() && n <= m.MaxCommit
}

// claimApplied checks the claim that s has applied everything up to n.
func (m *Machine) claimApplied(s *server, n uint64) {
	m.checkKeepsApplied(s, n, ApplyInOrder, "shows lastApplied")
	switch {
	case n <= s.commit.Lo.N: // it is known to be committed
	case m.mayHaveForgottenCommit(s, n):
		s.commit.recallBeforeRestart(n)
		m.decide(ApplyCommitted, Unknown)
	case m.mayHaveLoadedSnapshot(s, n):
		m.decide(ApplyCommitted, Unknown)
	default:
		m.claimRestsOnCommit(s, n, ApplyCommitted)
	}
	s.applied.set(n, m.by)
	s.applied.upTo(s.snapshot.pendingIndex.N, s.snapshot.pendingIndex.By) // it may load a received snapshot at any time
}

// mayHaveForgottenCommit reports whether a restart without a line may have left the commit index of s below n, where
// its state machine or its snapshot ends. These may be on disk while the commit index is not.
func (m *Machine) mayHaveForgottenCommit(s *server, n uint64) bool {
	if m.action.Kind == Apply || n <= s.commit.Lo.N {
		return false
	}
	anyStateOnDisk := s.applied.open() && s.commit.beforeRestart == Any // as before its first line, or after lost lines
	return anyStateOnDisk || m.missing.linesOf(ShowsRestart) && m.mayBeCommitted(s, n) == Fails
}

// checkKeepsApplied checks that lastApplied does not fall to n. what describes the step for the message.
func (m *Machine) checkKeepsApplied(s *server, n uint64, rule *Rule, what string) {
	if b := m.breaks(rule, s, s.applied.keeps(n)); b != nil {
		b.Message = sprintf("server %s %s %d; it had applied everything up to %d, so its state goes back",
			m.Name(s.id), what, m.written(n), m.written(s.applied.Lo.N))
		b.Allowed = sprintf("%d or more, until a restart", m.written(s.applied.Lo.N))
		m.finish(b, sprintf("%s %d", what, m.written(n)), FieldApplied, FieldSnapshotIndex)
	}
}

// replayClientReply replays a success reply to a client.
func (m *Machine) replayClientReply(s *server, a *Action) {
	if a.Index == 0 {
		return
	}
	if a.Flags&Tentative != 0 {
		m.checkRepliesBeforeCommit(s, a.Index)
		return
	}
	m.claimRestsOnCommit(s, a.Index, AckImpliesCommitted)
	m.reads.acknowledged.raise(a.Index, m.by)
	if a.Term != 0 {
		t := Tip{a.Index, m.Lineage.Find(a.Term)}
		r := m.Lineage.Run(t.Run)
		// An invariant compares the entry with other commits. If its term has no such entry, only the log of s can refute it.
		termLacksEntry := t.Run == 0 || r.Rooted && a.Index < r.Low // the term has no known entries, or they begin later
		if l, one := s.logs.one(); termLacksEntry && one && a.Index <= l.End {
			m.claimEntryTerm(s, a.Index, a.Term, AckImpliesCommitted)
		}
		if t.Run == 0 && !m.lineHasFinding { // this line is the first to show an entry of that term
			t = m.recordEntry(a.Index, a.Term)
		}
		m.AddFact(&Fact{Kind: Committed, Server: s.id, Term: s.knownTerm(), Tip: t, Index: a.Index, Known: t.Run != 0, Final: true})
	}
}

// checkRepliesBeforeCommit checks a reply which promises only that s has an entry, as with Kafka's acks=1.
func (m *Machine) checkRepliesBeforeCommit(s *server, index uint64) {
	// Such a reply can break the rule, but never verifies it.
	if b := m.breaks(AckImpliesCommitted, s, m.mayReach(s, index).And(Unknown)); b != nil {
		b.Message = sprintf("server %s told a client that it has entry %d; its log ends at %s", m.Name(s.id), m.written(index), m.logsText(&s.logs))
		b.Allowed = "appending the entry first"
		m.finish(b, sprintf("acknowledges %d to a client", m.written(index)), FieldEntryIndex, FieldLastIndex)
	}
}

// checkAfterOwnCommit checks a step that a leader may take only after it has committed an entry of its own term. Until
// then its commit index may be stale.
func (m *Machine) checkAfterOwnCommit(s *server, rule *Rule, what string) {
	truth := Unknown
	first := m.firstIndexOfOwnTerm(s)
	if s.leads() && s.term.exact() && first != 0 {
		truth = m.mayBeCommitted(s, first)
		if truth == Unknown && s.commitLeftOpen() && m.mayCount(s, first) == Fails {
			truth = Fails
		}
	}
	if b := m.breaks(rule, s, truth); b != nil {
		b.Message = sprintf("leader %s of term %d %s; no entry of that term is committed yet, and its commit index is %d",
			m.Name(s.id), s.term.Lo.N, what, m.written(s.commit.Lo.N))
		b.Allowed = "waiting until the first entry of its own term is committed"
		m.finish(b, what, FieldAction, FieldRole, FieldTerm, FieldCommit)
	}
}

// commitLeftOpen reports whether the commit index of s has no limit only because an earlier leader's request had no
// leaderCommit. That request cannot have committed an entry of the term of s.
func (s *server) commitLeftOpen() bool {
	by := s.commit.Hi.By
	byRequest := by.message() == AppendEntriesRequest || by.message() == HeartbeatRequest
	ofEarlierLeader := by.server() == s.id && by.kind() == Receive && s.commit.toldInTerm < s.term.Lo.N
	sameVoters := s.voters.since.Ref < by.Ref
	openedByThat := s.commit.open() && byRequest && ofEarlierLeader
	return openedByThat && sameVoters && !s.unseen.requests
}
