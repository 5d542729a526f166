package spec

// This file checks taking and installing snapshots, and compacting the log (Raft §7, Figure 13). A snapshot holds only committed
// entries, and installing one loses nothing that is committed or applied.
//
// A leader's snapshot goes through three steps. It is offered when its request arrives; see snapshot_received.go. It is installed on
// the line that says so. And it is loaded some time later: until then, lines may still show the old log.

// takeSnapshot replays a server taking a snapshot of its own state.
func (m *Machine) takeSnapshot(s *server, a *Action) {
	// If only commands are shown as applied, the snapshot may rightly end later, at a no-op.
	if a.Index <= s.applied.Hi.N || m.Group.Profile.AppliesCommandsOnly {
		m.claimRestsOnCommit(s, a.Index, SnapshotCommitted)
		m.checkSkippedCommand(s, a.Index, SnapshotCommitted, "takes a snapshot up to %d")
	} else if b := m.breaks(SnapshotCommitted, s, Fails); b != nil {
		b.Message = sprintf("server %s took a snapshot up to %d; its lastApplied is %d",
			m.Name(s.id), m.written(a.Index), m.written(s.applied.Hi.N))
		b.Allowed = sprintf("a snapshot up to %d", m.written(s.applied.Hi.N))
		m.finish(b, sprintf("takes a snapshot up to %d", m.written(a.Index)), FieldSnapshotIndex, FieldApplied)
	}
	namesEntry := a.Term != 0 && a.Index != 0
	if l, one := s.logs.one(); namesEntry && (!one || a.Index <= l.End) {
		m.claimEntryTerm(s, a.Index, a.Term, SnapshotTerm)
	}
	if namesEntry && !m.lineHasFinding { // State Machine Safety compares the entry
		m.AddFact(&Fact{Kind: Applied, Server: s.id, Tip: Tip{a.Index, m.Lineage.Find(a.Term)}, Index: a.Index, Term: a.Term})
	}
	s.snapshot.take(a, m.by)
}

// claimSnapshot checks the snapshot index and term that a line shows.
func (m *Machine) claimSnapshot(s *server, c *State) {
	if l, one := s.logs.one(); c.SnapshotTerm != 0 && one && c.SnapshotIndex <= l.End {
		m.claimEntryTerm(s, c.SnapshotIndex, c.SnapshotTerm, SnapshotTerm)
	}
	s.snapshot.covers.set(c.SnapshotIndex, m.by)
}

// installSnapshot replays the installation of a leader's snapshot. It replaces the log, unless the log has the
// snapshot's last entry.
func (m *Machine) installSnapshot(s *server, a *Action) {
	r := s.offerOf(a.Index)
	index := a.Index
	term := a.Term
	if index == 0 { // not shown, so take the snapshot that was offered last
		index = r.end()
		term = r.LogTerm
	}
	if index == 0 { // the offer does not show it either
		s.logs.forget(m.by)
		s.applied.forget()
		return
	}
	m.checkKeepsApplied(s, max(index, a.After.AppliedIndex), InstallKeepsApplied, "installs a snapshot up to")
	if m.lineHasFinding { // go on from its index, so that later lines do not repeat it
		s.applied.between(index, index, m.by)
	}
	m.checkInstallsFresh(s, r, index)
	m.checkInstallsOffered(s, index, term)
	m.checkInstallsWhole(s, r, a, index)

	// The guards are done. Now the snapshot takes effect.
	t := m.recordEntry(index, term)
	if !t.hasKnownTerm() && r.Type != NoMessage { // the sender's log may give the term
		t = m.leaderLog(r.Term, index)
	}
	m.installIntoLogs(s, t)
	s.commit.upTo(index, m.by)
	s.allowLoading(index, m.by)
	s.snapshot.adopt(index, a, m.by)
	s.voters.loseTrack() // the snapshot brings its own configuration, which may be the same
	s.voters.stopWaiting()
}

// offerOf returns the request that brought the snapshot up to an index, which is 0 if it is not shown. That is the last
// offer, unless it is of an older term and another request may have brought the snapshot. An unknown request is empty.
func (s *server) offerOf(index uint64) *request {
	last := &s.snapshot.lastReceived
	if last.Type == NoMessage || last.Term >= s.term.Lo.N {
		return last
	}
	if s.unseen.requests {
		return &request{}
	}
	for i := range s.received.fromLeaders.of {
		r := &s.received.fromLeaders.of[i]
		mayEndThere := index == 0 || r.LogIndex == 0 || r.end() == index
		if r.Type == InstallSnapshotRequest && r.Term >= s.term.Lo.N && mayEndThere {
			return r
		}
	}
	return last
}

// allowLoading allows the state machine of s to load a snapshot up to an index, now or later.
func (s *server) allowLoading(index uint64, by Mark) {
	s.applied.upTo(index, by)
	s.snapshot.covers.upTo(index, by)
	if index != Any {
		s.snapshot.pendingIndex.raise(index, by)
	}
}

// installIntoLogs sets the logs of s to those that it may have with a snapshot that ends with t, and checks that no committed entry is lost.
func (m *Machine) installIntoLogs(s *server, t Tip) {
	s.snapshot.install(t, m.replaced(&s.logs, t), s.logs.by, m.by)
	after := Logs{by: m.by, any: s.logs.any}
	keepsCommitted := Unknown
	if !after.any {
		keepsCommitted = Is(s.commit.Lo.N <= t.Index) // the snapshot covers all committed entries
	}
	// Figure 13: a log that has t is kept, and any other is discarded. If that is unknown, both are possible.
	for _, l := range s.logs.all() {
		hasLastEntry := m.hasPrefix(&l, t)
		if l.End >= s.commit.Lo.N {
			keepsCommitted = keepsCommitted.Or(hasLastEntry)
		}
		if hasLastEntry != Fails {
			after.add(l)
		}
		if hasLastEntry != Holds {
			after.add(logEndingWith(t))
		}
	}
	if b := m.breaks(InstallKeepsCommitted, s, keepsCommitted); b != nil {
		b.Message = sprintf("server %s replaced its log, which ended at %s, by a snapshot up to %d; everything up to %d was committed",
			m.Name(s.id), m.logsText(&s.logs), m.written(t.Index), m.written(s.commit.Lo.N))
		b.Allowed = "keeping the entries that follow the snapshot's last entry"
		m.finish(b, sprintf("installs a snapshot up to %d", m.written(t.Index)), FieldSnapshotIndex, FieldLastIndex, FieldCommit)
	}
	// The old log may show again, unless this line shows the new one or its write, or has a finding.
	if m.action.After.Has&HasLastIndex != 0 || m.action.Flags&Durable != 0 || m.lineHasFinding {
		s.snapshot.endLoading()
	}
	s.logs.replaceBy(after)
	m.allowLogsOnDisk(s)
}

// updateLoading ends the loading of a snapshot, unless the log that ends with index@term is the one that s had before. The server
// may show that log until it has loaded the snapshot. Term 0 is unknown.
func (m *Machine) updateLoading(s *server, index, term uint64) {
	sn := &s.snapshot
	oldTerm, _ := m.Lineage.Term(sn.oldLogEnd)
	showsOldLog := index == sn.oldLogEnd.Index && (term == 0 || term == oldTerm)
	loaded := s.commit.Lo.N >= sn.tip.Index || s.lines.start >= sn.by.Ref
	if loaded || !showsOldLog {
		sn.endLoading()
	}
}

// replaced returns the end of the log that the snapshot at t replaces, or the zero Tip if that is not certain.
func (m *Machine) replaced(ls *Logs, t Tip) (over Tip) {
	for i := range ls.all() {
		switch l := &ls.of[i]; {
		case l.Base == t: // this is the snapshot itself, added when its request arrived
		case !l.isFullyKnown() || over.Index != 0 && over != l.Base: // the old log is not fully known, or there are two
			return Tip{}
		default:
			over = l.Base
		}
	}
	return over
}

// checkInstallsFresh checks that a snapshot does not come from an older term.
func (m *Machine) checkInstallsFresh(s *server, r *request, index uint64) {
	// The snapshot may have come with another request than r.
	otherRequest := r.LogIndex != 0 && r.end() != index || m.missing.byDesign(ShowsReceives)
	if r.Has&MsgTerm == 0 || otherRequest {
		return
	}
	if b := m.breaks(StaleSnapshotRefused, s, s.term.keeps(r.Term)); b != nil {
		b.Message = sprintf("server %s of term %d installed a snapshot that a leader of term %d sent", m.Name(s.id), s.term.Lo.N, r.Term)
		m.becauseSent(b, r)
		m.finish(b, sprintf("installs a snapshot up to %d", m.written(index)), FieldTerm, FieldSnapshotIndex)
	}
}

// checkInstallsWhole compares a snapshot that is installed with the one that its sender took.
func (m *Machine) checkInstallsWhole(s *server, r *request, a *Action, index uint64) {
	if !a.HasHash {
		return
	}
	truth := Unknown
	sent := m.server(r.From).snapshot.image
	// The hashes are comparable only if the sender's latest snapshot is the one that it sent.
	offered := r.Type != NoMessage && r.end() == index
	if offered && sent.index == index && !sent.vague {
		truth = Is(sent.hash == a.Hash)
	}
	if b := m.breaks(SnapshotWhole, s, truth); b != nil {
		b.Message = sprintf("server %s installed a snapshot up to %d that differs from the one that %s took",
			m.Name(s.id), m.written(index), m.Name(r.From))
		m.because(b, sent.by, sprintf("takes a snapshot up to %d", m.written(index)))
		m.becauseSent(b, r)
		m.finish(b, sprintf("installs a snapshot up to %d", m.written(index)), FieldSnapshotIndex, FieldEntryHash)
	}
}

// becauseInstalled improves the message for a leader that sends an entry which contradicts a snapshot it has
// installed.
func (m *Machine) becauseInstalled(b *Breach, s *server, index, term uint64) {
	sn := &s.snapshot
	if sn.by.Ref == 0 || sn.by.Ref == m.ref || index > sn.tip.Index { // no earlier line has installed a snapshot that covers index
		return
	}
	at, _ := m.Lineage.At(sn.tip, index)
	b.Message = sprintf("leader %s sent %s entry %d@%d; the snapshot up to %s that it has installed has %s there",
		m.Name(s.id), m.Name(m.action.Message.To), m.written(index), term, m.TipText(sn.tip), m.TipText(at))
	m.because(b, sn.oldLogBy, "log "+m.TipText(sn.oldLogEnd))
	m.because(b, sn.by, sprintf("log %s→%s", m.TipText(sn.oldLogEnd), m.TipText(sn.tip)))
	if m.Lineage.HasTerm(sn.oldLogEnd, index, term) == Holds {
		b.Help = sprintf("it may have kept its old log, which ended at %s, when it installed the snapshot (Raft Figure 13, rule 7)",
			m.TipText(sn.oldLogEnd))
	}
}

// claimFirstIndex takes the index at which a line shows the log of s to begin; 0 if it is not shown.
func (m *Machine) claimFirstIndex(s *server, first uint64, rule *Rule) {
	m.checkBeginsAt(s, first, rule)
	if sn := &s.snapshot; sn.oldLogEnd.Index != 0 && !sn.oldLogChecked && first != 0 {
		m.checkDiscardsOldLog(s, first)
		sn.noteOldLogChecked()
	}
}

// checkBeginsAt checks that the snapshot of s covers everything before the first index of its log.
func (m *Machine) checkBeginsAt(s *server, first uint64, rule *Rule) {
	covers := s.snapshot.covers
	if m.hasNoSnapshot(s) {
		covers = Range{}
	}
	if b := m.breaks(rule, s, covers.reaches(max(first, 1)-1)); b != nil {
		taken := covers.Hi.N
		b.Message = sprintf("the log of server %s begins at %d; its snapshot ends at %d, which leaves a gap",
			m.Name(s.id), m.written(first), m.written(taken))
		b.Allowed = sprintf("a log that begins at %d or earlier", m.written(taken+1))
		m.finish(b, sprintf("has a log that begins at %d", m.written(first)), FieldEntryIndex, FieldSnapshotIndex)
	}
}

// hasNoSnapshot reports whether s has started without a snapshot, and has neither taken nor received one since.
func (m *Machine) hasNoSnapshot(s *server) bool {
	sn := &s.snapshot
	mayBeOffered := len(sn.allReceived.of) > 0 || sn.allReceived.unlisted != 0 || s.unseen.requests
	allAreShown := !m.missing.linesOf(ShowsSnapshots|ShowsReceives) && m.Group.Profile.BootstrapTerm == 0
	noneWasShown := sn.covers.Lo.N == 0 && sn.covers.open()
	noneHasArrived := allAreShown && !mayBeOffered
	return sn.noneOfItsOwn && noneWasShown && noneHasArrived
}

// checkDiscardsOldLog checks that s discarded an old log that contradicts its installed snapshot. It runs when a line shows the
// first index.
func (m *Machine) checkDiscardsOldLog(s *server, first uint64) {
	sn := &s.snapshot
	lastCovered := min(sn.oldLogEnd.Index, sn.tip.Index) // the last old entry that the snapshot covers
	truth := m.Lineage.Same(sn.oldLogEnd, sn.tip, lastCovered)
	if first > lastCovered { // the old entries are gone
		truth = Holds
	}
	if b := m.breaks(SnapshotReplacesLog, s, truth); b != nil {
		b.Message = sprintf("server %s keeps entries %d to %d of its old log, which ended at %s, under the snapshot up to %s that it has installed; the two contradict each other",
			m.Name(s.id), m.written(first), m.written(lastCovered), m.TipText(sn.oldLogEnd), m.TipText(sn.tip))
		m.because(b, sn.oldLogBy, "log "+m.TipText(sn.oldLogEnd))
		m.because(b, sn.by, sprintf("log %s→%s", m.TipText(sn.oldLogEnd), m.TipText(sn.tip)))
		b.Allowed = sprintf("discarding the whole log, up to %s", m.TipText(sn.oldLogEnd))
		b.Help = "if it becomes leader, it may send these entries as if they were committed"
		b.Fields = []Field{FieldEntryIndex, FieldSnapshotIndex}
		m.finish(b, sprintf("keeps its log from %d on", m.written(first)))
	}
}
