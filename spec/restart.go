package spec

import "slices"

// This file serves [Machine.restart] (Raft Figure 2). A server loses its role and its commit index, and may
// lose any write that nobody has seen. It must keep what restart_disk.go has proven to be on its disk.
//
// Two sets of logs take part. s.disk.logs has every log that the server may have written, and s.logs those that it may have in
// memory. A restart adds s.logs to s.disk.logs, and then reads back a prefix of one of them. That prefix must include s.disk.proof,
// the last entry that the server has acknowledged, unless a later leader has replaced it.

// crash ends the process of s, which may have done and written more than its lines show. c is its state after the restart. isNew says
// that s comes back as a new server; see [Machine.beginIncarnation].
func (m *Machine) crash(s *server, c *State, isCertain bool) (isNew bool) {
	if termWasShown := s.term.Lo.By.Ref != 0; termWasShown {
		m.countAcknowledgements(s) // what it may have committed when it led
	}
	if m.missing.impliedMessages && m.action.Stored == nil { // neither a receipt nor this line shows what is on its disk
		m.persistWonTerm(s)
	}
	staysVoter := c.showsEmptyLog() && m.staysVoter(s)
	m.settleDiskAtCrash(s, c, isCertain)
	isNew = m.beginIncarnation(s, c, isCertain, staysVoter)
	m.allowStoredTermAndCommit(s, c)
	return isNew
}

func (c *State) showsEmptyLog() bool { return c.Has&HasLastIndex != 0 && c.LastIndex == 0 }

// settleDiskAtCrash brings s.disk up to the moment of the crash. c is the state after the restart.
func (m *Machine) settleDiskAtCrash(s *server, c *State, isCertain bool) {
	d := &s.disk
	s.logs.replaceBy(m.logsAfterPending(s)) // every log it may have had, shown or not
	m.ruleOutAppends(s, c)
	s.logs.forgetEndIfLed(&m.Lineage, m.termOfUnloggedAppends(s, c))
	d.listLogs(s.logs.any)
	m.allowLogsOnDisk(s)
	d.listLogs(false)                                           // they may have become too many to track
	if m.by.kind() == Restart && m.action.Flags&Unplaced != 0 { // the receipts that prove its disk may belong after this line
		d.dropProofs()
	}
	if isCertain {
		d.crashIn(s.term.Lo.N)
	}
}

// termOfUnloggedAppends returns the term that s leads, if it restarts in a whole run of events without showing its log in c. The crash
// may have taken the lines of its last entries, but those have that term, so the log stays known. Otherwise it returns 0.
func (m *Machine) termOfUnloggedAppends(s *server, c *State) uint64 {
	l := s.logs.lastShown()
	hidesLog := m.Group.WholeRun && m.Group.Plain && c.Has&HasLastIndex == 0
	if hidesLog && s.logs.isBounded() && l.ledKnownTerm() {
		return l.Led
	}
	return 0
}

// beginIncarnation records the start of s, whose state is then c. It reports whether s is a new server: either nothing was known
// about it, or it has been wiped and added again. staysVoter rules out the latter.
func (m *Machine) beginIncarnation(s *server, c *State, isCertain, staysVoter bool) (isNew bool) {
	d, emptyLog := &s.disk, c.showsEmptyLog()
	isNew = s.lines.start == 0 && s.term.open() && s.term.Lo.N == 0
	emptyDisk := emptyLog && c.Has&HasTerm != 0 && c.CurrentTerm == 0
	s.snapshot.start(isNew && emptyDisk)
	s.voters.stopWaiting()
	if emptyLog { // whoever starts it names its configuration
		m.forgetBaseConfig(s)
	}
	// An empty log after a restart is usually data loss. But an operator may have removed the server, wiped it and added
	// it again.
	mayBeWiped := emptyLog && d.term.N > 0 && !m.showsOldDisk(s, c)
	if mayBeWiped && !staysVoter && m.mayBeRemoved(s, s.voters.since.Ref) {
		m.checkEmptyReturn(s, c)
		m.startFresh(s)
		d.logs.add(Log{})
		s.term.between(0, 0, Mark{})
		s.commit.between(0, 0, Mark{})
		isNew = true
	}
	s.lines.restart(m.by, isCertain)
	s.campaigns.withdrawOffer()
	if s.unseen.requests { // its commit index may have come from any leader
		s.commit.forgetLeader()
	}
	m.AddFact(&Fact{Kind: Incarnated, Server: s.id, Early: m.action.Flags&Unplaced != 0})
	return isNew
}

// allowStoredTermAndCommit raises the highest term and commit index that s may read back. c is the state after the restart.
func (m *Machine) allowStoredTermAndCommit(s *server, c *State) {
	// The crash may have come between writing a new term and the line for it.
	if c.CurrentTerm > s.term.Hi.N && (c.VotedFor == s.id || c.Has&HasVote == 0) {
		m.allowCampaign(s)
	} else if c.CurrentTerm > s.term.Hi.N {
		m.allowLaterTerms(s)
	}
	// What its state machine or its snapshot holds is committed, even if an earlier restart has shown less.
	s.commit.upTo(max(s.applied.Lo.N, s.snapshot.covers.Lo.N), m.by)
	if s.commit.beforeRestart != Any { // if no line shows its state machine, that may hold all that was committed before the last restart
		s.commit.upTo(min(s.commit.beforeRestart, s.applied.Hi.N), m.by)
	}
}

// limitCommitAfterRestart records the most that s may have committed before its restart. c is the state after it.
func (m *Machine) limitCommitAfterRestart(s *server, c *State, isNew bool) {
	// It cannot have committed more than its log holds.
	s.commit.recallBeforeRestart(s.commit.Hi.N)
	if c.Has&HasLastIndex != 0 {
		s.commit.recallBeforeRestart(min(s.commit.beforeRestart, c.LastIndex))
	}
	// That is the limit if no line shows the commit index that it reads back, and it does not write its first entries now.
	profile := &m.Group.Profile
	bootstraps := isNew && profile.BootstrapTerm != 0
	if c.Has&HasCommit == 0 && !profile.RolesAnnounced && !bootstraps {
		s.commit.capAt(Bound{s.commit.beforeRestart, s.commit.Hi.By})
	}
}

// narrowDiskLogs narrows s.disk.logs after a restart, to the logs that s may have now and the fully known ones that it had before. The
// latter stay because a process reads back writes that were never flushed, so a later loss of power may still undo a truncation.
func (m *Machine) narrowDiskLogs(s *server) {
	s.disk.keepKnownLogs()
	m.allowLogsOnDisk(s)
}

// ruleOutAppends rules out that s has appended entries without a line as leader, if the log that it reads back ends in
// another term. Such entries then explain no longer log. c is the state after the restart.
func (m *Machine) ruleOutAppends(s *server, c *State) {
	last := c.lastTerm()
	if last == 0 || c.Has&HasLastIndex == 0 || last > c.CurrentTerm { // [EntryTermAtMostCurrent] reports the last case
		return
	}
	for i := range s.logs.all() {
		l := &s.logs.of[i]
		ledKnownTerm := l.Led != Any && l.Led > m.Group.Profile.BootstrapTerm
		endsInKnownRequest := last > l.Led && !s.unseen.requests // an unseen request may have continued its own entries
		if ledKnownTerm && (last < l.Led || endsInKnownRequest) {
			l.stopGrowing()
		}
	}
}

// noteEntriesLostWithTerm records an assumption for the report, if s restarts in a term and its log may still have entries of a later
// one. If the line shows the term of its last entry, [EntryTermAtMostCurrent] decides instead.
func (m *Machine) noteEntriesLostWithTerm(s *server, term uint64) {
	isLater := func(l Log) bool { return m.lastTerm(&l) > max(term, m.Group.Profile.BootstrapTerm) }
	if !m.action.shows(HasLastTerm) && slices.ContainsFunc(s.logs.all(), isLater) {
		m.noteAssumption("term-first")
	}
}

// startFresh treats s as a new server that reuses an old name, with an empty disk. It owes nothing, but it must not win with
// the votes that the old server got, which may still be under way.
func (m *Machine) startFresh(s *server) {
	s.disk.wipe()
	s.commits.forget()
	m.AddFact(&Fact{Kind: Incarnated, Server: s.id, Known: true})
}

// readBackVote sets the votes that s may have after a restart. wasKnown says that the possible votes before it are listed.
func (m *Machine) readBackVote(s *server, wasKnown bool) {
	term, mayNotHaveVoted := s.term.Lo.N, s.vote.may(Nil)
	if wasKnown && s.term.exact() && !s.askedUnseen(term) {
		s.vote.allow(Nil) // the term is unchanged, but the vote may not have been written
		// If it had not voted, it may have granted a pending request just before the crash.
		for i := range s.received.fromCandidates.of {
			if r := &s.received.fromCandidates.of[i]; r.Type == RequestVoteRequest && r.Term == term && mayNotHaveVoted {
				s.vote.allow(r.From)
			}
		}
	} else {
		s.vote.forget(m.by)
	}
	// A vote that is proven to be on disk overrides all of that.
	s.recallVote()
}

// readBackVoters gives s the voters from before a restart, if it still has the same log. Otherwise they are unknown.
func (m *Machine) readBackVoters(s *server, logsBefore *Logs, before *voters) {
	s.voters.restart()
	l, one := s.logs.one()
	logIsKnown := one && l.isFullyKnown()
	logIsUnchanged := logIsKnown && logsBefore.hasOne() && logsBefore.lastShown().Base == l.Base
	if logIsUnchanged && !m.Group.Profile.ConfigOnApply {
		s.voters.countBy(before.configs[beforeLine], before.configs[onLine])
		s.voters.placeAtIndex(before.index)
	}
}

// dropMessages drops the requests and answers that s has received before a crash.
func (m *Machine) dropMessages(s *server) {
	s.unseen.ruleOut()
	s.snapshot.markOffersComplete()
	if !m.missing.oneEndOfMessages { // otherwise they may still arrive
		s.received.clear()
		s.commit.dropMessages()
		s.tally.clear()
	}
}

// claimLogReadBack gives s the logs that it may have read back. c is its state after the restart.
func (m *Machine) claimLogReadBack(s *server, c *State) {
	possible := m.checkLogsReadBack(s, c)
	if !possible.isBounded() && !possible.any { // continue from the log on this line, so that it is reported only once
		s.disk.dropProvenLog()
		possible.add(Log{End: c.LastIndex})
	}
	led := m.termOfUnloggedAppends(s, c)
	s.logs.replaceBy(possible)
	s.logs.allowAppendsIn(led)
	if m.mayBootstrap(s.term.Lo.N) {
		s.logs.allowAppendsIn(m.Group.Profile.BootstrapTerm)
	}
	m.narrowDiskLogs(s)
}

// checkLogsReadBack returns the logs that s may have read back. Each is a prefix of a log that it had, and keeps what that
// log shares with the acknowledged one. If none fits c, the state after the restart, it reports a breach.
func (m *Machine) checkLogsReadBack(s *server, c *State) (possible Logs) {
	d := &s.disk
	lineShowsEnd := m.by.kind() == Restart && c.Has&HasLastIndex != 0
	// Only a later leader can replace what s has acknowledged, and s would be in that leader's term.
	ofLeadersTerm := m.Lineage.Run(d.proof.Run).Term == d.proofTerm
	leaderHasAcked := ofLeadersTerm || d.proof.hasKnownTerm() && m.leaderLog(d.proofTerm, d.proof.Index) == d.proof
	cannotBeReplaced := c.CurrentTerm == d.proofTerm && m.highestTerm == d.proofTerm && leaderHasAcked
	// In one file of a program's own lines, an acknowledgement that has arrived counts even if no line has brought s that entry.
	hasArrivedBefore := m.missing.impliedMessages && !m.missing.order && d.proofBy.message() == AppendEntriesResponse
	lacksAcked := hasArrivedBefore && lineShowsEnd && c.LastIndex < d.proof.Index
	for k := range d.logs.all() {
		// least is the prefix of o that must survive. If s acknowledged 7@2 and a later leader replaced the entries from 6
		// on, that is only 1 to 5.
		o := &d.logs.of[k]
		least := d.proof
		mustHaveAcked := cannotBeReplaced && (o.End == Any || lacksAcked)
		if d.proof.Index > 0 && m.hasPrefix(o, d.proof) != Holds && !mustHaveAcked {
			common, ok := m.Lineage.Common(o.Base, d.proof)
			least = common
			if !ok || o.End == Any && o.Base.Index < d.proof.Index {
				least = Tip{}
			}
		}
		switch {
		case !lineShowsEnd && o.End == Any:
			possible.add(Log{Base: least, End: Any})
		case !lineShowsEnd: // it may end anywhere from least to o.End
			l := Log{Base: o.Base, End: o.End, Least: 1} // Least 1: it may even be empty
			l.noteReaches(least.Index)
			possible.add(l)
		case c.LastIndex < least.Index || c.LastIndex > o.End: // too short or too long to come from o
		case c.LastIndex <= o.Base.Index:
			if at, ok := m.Lineage.At(o.Base, c.LastIndex); ok {
				possible.add(logEndingWith(at))
				continue
			}
			fallthrough
		default: // the length fits, but the last entry is unknown
			possible.add(Log{Base: least, End: c.LastIndex})
		}
	}
	possible.cite(m.by)
	if possible.n > 0 || possible.any {
		had, one := s.logs.one()
		isShorter := one && had.isFullyKnown() && c.LastIndex < had.End
		truth := m.restartOutcome(isShorter)
		mayOweEntries := d.proof.Index > 0 || truth == Unknown
		if lineShowsEnd && mayOweEntries {
			m.decide(RestartKeepsLog, truth)
		}
		return possible
	}
	m.reportLogAfterRestart(s, c)
	return possible
}

// reportLogAfterRestart reports that the log in c cannot have come from the disk of s.
func (m *Machine) reportLogAfterRestart(s *server, c *State) {
	d := &s.disk
	if b := m.breaks(RestartKeepsLog, s, Fails); b != nil {
		b.Message = sprintf("the log of server %s ends at %d after a restart; it had acknowledged %s",
			m.Name(s.id), m.written(c.LastIndex), m.TipText(d.proof))
		m.because(b, d.proofBy, "log "+m.TipText(d.proof))
		b.Allowed = sprintf("a log that ends at %d or later", m.written(d.proof.Index))
		b.Help = "the server must store entries before it acknowledges them (Raft Figure 2)"
		// Without an acknowledgement, a commit has proved the entry: either one of s itself, or one of another leader.
		if m.leaderOf(d.proofTerm) == s.id && d.proofBy.message() != AppendEntriesResponse && m.missing.byDesign(ShowsPersist) {
			b.Message = sprintf("the log of server %s ends at %d after a restart; as leader it had counted its own copy of %s",
				m.Name(s.id), m.written(c.LastIndex), m.TipText(d.proof))
			b.Help = "a leader may count its own copy only when that is persisted (thesis §10.2.1)"
		}
		if counter := d.proofBy.server(); counter != s.id && d.proofBy.message() != AppendEntriesResponse {
			b.Message = sprintf("the log of server %s ends at %d after a restart; leader %s needed its copy of %s for a commit",
				m.Name(s.id), m.written(c.LastIndex), m.Name(counter), m.TipText(d.proof))
		}
		if c.LastIndex >= d.proof.Index { // it is too long, not too short
			b.Message = sprintf("the log of server %s ends at %d after a restart; no line shows it getting that many entries",
				m.Name(s.id), m.written(c.LastIndex))
			b.Allowed = "a log that ends no later than " + m.logsText(&d.logs)
			b.Help = ""
		}
		m.finish(b, sprintf("shows a log that ends at %d", m.written(c.LastIndex)), FieldLastIndex)
	}
}

// mayBeRemoved reports whether s may have left the cluster. It may if s is no voter in its own configuration, or in one that
// any server has shown after the line since.
func (m *Machine) mayBeRemoved(s *server, since Ref) bool {
	for id := range m.configs {
		c := m.Group.ConfigOf(ConfigID(id))
		hasVoters := c != nil && c.hasVoters()
		current := m.configs[id].shown > since || s.config() == ConfigID(id)
		if !hasVoters || !current || c.IsVoter(s.id) {
			continue
		}
		if s.config() == ConfigID(id) || !m.isOnlyOfNewcomers(ConfigID(id)) {
			return true
		}
	}
	// A configuration that was applied but is not shown yet may lack s, too.
	return slices.ContainsFunc(m.servers, func(o *server) bool { return o != nil && o != s && o.voters.appliedAt > s.lines.last })
}
