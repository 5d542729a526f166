package plain

import (
	"fmt"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// Under our header, or in a whole run, a line with a server's whole state promises what a recording of states does: the server has had all those values
// at one time, and has stored them. An action beside them must not hide that. It leaves open only whether that time precedes the step.

// hasWholeState reports whether a line has such a state.
func (l *line) hasWholeState() bool {
	if !l.showsCommit() || !l.hasTerm() || l.role == spec.UnknownRole {
		return false
	}
	hasEnd := l.has(names.Term) && !l.has(names.OwnTerm) && l.hasAny(names.OwnLastIndex, names.LastIndex) // a recording has that only beside "term"
	return l.paths[names.Log] != "" || l.hasNullLog || hasEnd
}

// showsCommit reports whether a line has the commit index where such a state has it: beside the action, or under "after".
func (l *line) showsCommit() bool {
	return l.has(names.Commit) || l.has(names.NewCommit) && l.isAfterStep
}

// ownCommit returns that index as the paper counts.
func (d *decoder) ownCommit() uint64 { return d.position(d.l.either(names.Commit, names.NewCommit)) }

// isRecordedAction reports whether a line has such a state beside an action.
func (l *line) isRecordedAction() bool {
	return l.hasWholeState() && (l.namesAction() || l.hasKeysOfAction())
}

// isRecorded reports whether the current line is an event that makes that promise.
func (d *decoder) isRecorded() bool { return !d.c.Epochs && d.isLabelled() }

// takeStateBefore takes the state c that a server has left by the step on its line. Other programs may pick each value at another time.
func (d *decoder) takeStateBefore(c spec.State) {
	if d.isRecorded() {
		d.step(spec.Observe, c)
	} else {
		d.rememberEnd(c)
	}
}

// showsNewGrant reports whether the line grants a vote, and its state c has a vote for another that no earlier line has cast.
func (d *decoder) showsNewGrant(c spec.State) bool {
	l, s := d.l, d.s
	grants := l.event.Step == names.RequestVote && !l.event.Response && l.result == spec.Holds
	return grants && c.VotedFor != spec.Nil && c.VotedFor != s.id && c.VotedFor != s.vote && c.CurrentTerm < d.messageTerm()
}

// recordedState is what a server's last such line has shown, beyond what the machine has got from it.
type recordedState struct {
	applied      uint64 // since its last restart
	term, commit uint64
	leads        bool
	hasLabel     bool   // and not the name of an action
	isOnlyState  bool   // see [decoder.hasMereLabel]
	openLabel    string // that label, if it may be a restart
	isOfProcess  bool   // its words suggest one
	saysRestart  bool   // a label beside its action does
	resignsNext  bool   // it is a Resign that still shows a leader
	isOutdated   bool   // a later line has had no such state
	vote         spec.ID
	snapshot     spec.Entry // its last one
	end, endTerm uint64     // of its log
	hasRequest   bool       // of a leader, whose entries it may have written since
	persisted    uint64     // the part of its log that a Persist has shown
	held         uint64     // the highest index that it has both acknowledged in that term and shown in its log
}

// beginRecordedState prepares the current line, and judges a vote that no step can have changed. A whole run does that within the step.
func (d *decoder) beginRecordedState() {
	if !d.isRecorded() {
		return
	}
	l, was := d.l, d.s.recorded
	if l.hasNullLog {
		l.setText(names.Log, "[]")
	}
	d.doubtMajority()
	sendsEntries := l.role == spec.Leader && l.event.Step == names.AppendEntries && !l.event.Receives && !l.event.Response
	if was.hasLabel || // that line may have preceded an append
		sendsEntries && !l.isAfterStep && !d.keepsLog() { // the ClientRequest may follow its send
		d.addLeadersLog()
	}
	if d.isAction() || l.event.Step.Topic() == names.OfProcess {
		return
	}
	c := d.recordedVote()
	precedesStep := was.vote != spec.Nil || c.VotedFor == d.s.id && l.role == spec.Follower && l.grantsVote() // a follower does not vote for itself
	if precedesStep && c.CurrentTerm == was.term && has(&c, spec.HasVote) && c.VotedFor != was.vote {
		d.record(spec.Observe, c)
	}
}

func (l *line) recordedTerm() uint64 {
	return l.number[l.first(names.NewTerm, names.OwnTerm, names.Term)]
}

// recordedVote returns the term and the vote on the current line.
func (d *decoder) recordedVote() spec.State {
	c := inTerm(d.l.recordedTerm())
	if d.l.has(names.Vote) {
		d.showsVote(&c)
	}
	return c
}

// followRecordedState compares the current line with the last one of its server, once its steps are made.
func (d *decoder) followRecordedState() {
	l, s, was := d.l, d.s, d.s.recorded
	restarts := l.event.Step.Topic() == names.OfProcess
	if restarts {
		s.recorded.applied, s.keptCommit = 0, 0
	}
	if !d.isRecorded() {
		s.recorded.isOutdated = true
		d.followWrite()
		if (s.queue.last.Index != 0 || l.isAfterStep) && s.leads(s.term) {
			d.testOwnEntries()
		}
		d.testCreatedEntry()
		if l.isAfterStep && d.isAction() && l.has(names.Applied) && !restarts {
			d.followApplied(was.applied)
		}
		return
	}
	conventions.NoteWholeState(&d.c.Recording)
	if was.term != s.term {
		was.leads, was.vote, was.held = false, spec.Nil, 0
	}
	s.recorded = recordedState{term: s.term, commit: d.ownCommit(), end: s.end, leads: s.role == spec.Leader && l.role == spec.Leader && !l.stepsDown()}
	s.recorded.hasLabel, s.recorded.isOnlyState, s.recorded.endTerm = !l.namesAction(), d.hasMereLabel(), s.endTerm
	s.recorded.saysRestart, s.recorded.resignsNext = l.saysRestart, l.event.Resigns && l.role == spec.Leader
	if d.mayBeRestart() {
		s.recorded.openLabel, s.recorded.isOfProcess = l.title, restarts
	}
	s.recorded.hasRequest = l.event.Step == names.AppendEntries || l.event.Step == names.InstallSnapshot
	if s.recorded.leads && !was.leads {
		d.noteLateVotes()
	}
	if was.leads && s.recorded.leads && !d.c.WholeRun {
		d.showLeadership()
	}
	if was.leads && s.recorded.leads {
		d.testOwnEntries()
	}
	d.testLeadersEntries()
	d.followNewestEntry(was)
	d.followUnprovenCommit(was)
	d.followUnfinished(was)
	d.followMissingElection(was.term)
	d.followRecordedVote(was.vote)
	d.followHeldEntries(was.held)
	if s.recorded.persisted = min(was.persisted, s.end); l.event.Step == names.Persist {
		d.notePersist()
	}
	if restarts || was.endTerm == s.term { // no conflict removes an entry of that term
		d.testAppendedEntries(was)
	}
	d.testFallingCommit(was)
	if d.showsSnapshot() {
		d.followSnapshot(was)
	}
	if l.has(names.Applied) && !restarts {
		d.followApplied(was.applied)
	} else if l.has(names.Applied) {
		s.loadable.add(d.position(names.Applied))
		s.loadable.hidesStart = false
	}
}

// followRecordedVote adds that a new vote is on disk.
func (d *decoder) followRecordedVote(was spec.ID) {
	s, c := d.s, d.recordedVote()
	if s.early.Has == spec.HasVote && !s.early.ofHandler { // the step of a grant does not have this state
		d.confirmEffect(&c)
	}
	if c.CurrentTerm != s.term || c.VotedFor != s.vote || s.vote == spec.Nil {
		return
	}
	if s.recorded.vote = s.vote; s.vote == was {
		return
	}
	if was == spec.Nil { // otherwise the vote has changed, which is the fault
		d.testVoteHasCandidate(d.c.serverOf(s.vote))
	}
	if d.storeVote(c); s.recorded.leads { // see [decoder.showLeadership]
		setRole(&d.last.After, spec.Leader)
	}
}

// testFallingCommit doubts a commit index that falls, if its server logs no messages. The machine would assume a late request, as raft.tla
// allows. Among states, only the header allows that. A follower's fall to 0 suggests a restart, and so does any if lines may be missing.
func (d *decoder) testFallingCommit(was recordedState) {
	s, commit := d.s, d.s.recorded.commit
	keepsCampaign := d.l.role == spec.Candidate && was.term == s.term // a restart would end it
	falls := commit < s.keptCommit && (commit > 0 || keepsCampaign) && s.recorded.openLabel == ""
	if d.l.event.Step.Topic() != names.OfProcess || d.use.showsAfter&spec.HasCommit != 0 { // otherwise it may show the state before the crash
		s.keptCommit = commit
	}
	if falls && d.c.Complete && !s.hasMessages && !d.allowsFallingCommits() {
		d.raise("falling commit", fmt.Sprintf("the commit index of %s falls, and no line shows a late request; log the messages, or allow it with commitMayFall",
			d.c.NameOf(s.id)))
	}
}

func (d *decoder) allowsFallingCommits() bool {
	return d.headerOf(d.l.text(names.Group)).Profile.CommitMayFall
}

// followHeldEntries doubts a log that has lost an acknowledged entry. The machine would assume that a request without a line has removed it.
func (d *decoder) followHeldEntries(was uint64) {
	s := d.s
	if s.writes.term == s.term && s.writes.reach != spec.Any && s.endTerm == s.term {
		s.recorded.held = min(s.writes.reach, s.end)
	}
	if s.end < was {
		d.raise("lost entry", fmt.Sprintf("%s has acknowledged entry %d in term %d, and its log has lost that entry", d.c.NameOf(s.id), was, s.term))
	}
}

const lostBeforePersist = "lost before Persist"

// notePersist takes a line that stores the log, or a part of it. In such a program, an entry that was only appended may be lost.
func (d *decoder) notePersist() {
	s := d.s
	conventions.Settle(&d.c.Recording, lostBeforePersist)
	if d.l.has(names.Index) {
		s.recorded.persisted = max(s.recorded.persisted, min(d.position(names.Index), s.end))
	} else {
		s.recorded.persisted = s.end
	}
}

// testAppendedEntries doubts a follower that restarts with a shorter log, if only its states can show what it has stored and acknowledged.
func (d *decoder) testAppendedEntries(was recordedState) {
	s := d.s
	showsOnlyWrites := d.holds(conventions.Writes) && !d.c.hasSent(spec.AppendEntriesResponse)
	if !showsOnlyWrites || s.end >= was.end || s.led >= was.endTerm {
		return
	}
	why := fmt.Sprintf("%s has lost entry %d, which its last state shows", d.c.NameOf(s.id), was.end)
	switch crashes := d.l.event.Step.Topic() == names.OfProcess; {
	case s.end < was.persisted, !crashes:
		d.raise("lost entry", why)
	case d.uses["Persist"] == nil:
		d.raise(lostBeforePersist, why)
	}
}

// termOfOwnSnapshot returns 0 if the line has that key only for its message.
func (l *line) termOfOwnSnapshot() uint64 {
	if l.mayOfferSnapshot(l.paths[names.SnapshotTerm]) && !l.mayOfferSnapshot(l.paths[names.SnapshotIndex]) {
		return 0
	}
	return l.number[names.SnapshotTerm]
}

// followSnapshot adds a new snapshot of entries that the server has held. Any other one comes from a leader, or from its disk.
func (d *decoder) followSnapshot(was recordedState) {
	l := d.l
	now := spec.Entry{Index: d.position(names.SnapshotIndex), Term: l.termOfOwnSnapshot()}
	d.s.recorded.snapshot = now
	isLoaded := l.event.Step == names.InstallSnapshot || l.event.Step.Topic() == names.OfProcess || now.Index == d.s.loadable.beforeCommit
	hasNoSender := was.leads && d.s.recorded.leads || l.event.Step == names.Snapshot && d.c.Counted && d.c.WholeRun && now.Index > d.shared().committed
	if now != was.snapshot && (now.Index <= was.end || hasNoSender) && !isLoaded {
		d.addRecordedSnapshot(now)
	}
}

// addRecordedSnapshot adds a server's own snapshot. The step TakeSnapshot needs lines for the applied entries, so it stands only for one
// that its own line refutes.
func (d *decoder) addRecordedSnapshot(last spec.Entry) {
	if last.Index <= d.ownCommit() {
		d.add(spec.Observe).After = spec.State{Has: spec.HasSnapshot, SnapshotIndex: last.Index, SnapshotTerm: last.Term}
		return
	}
	a := d.add(spec.TakeSnapshot)
	a.Index, a.Term = last.Index, last.Term
	d.showsBareCommit(&a.After)
}

// followApplied gives lastApplied to the machine only if it falls, since it may run ahead of the lines of the applied entries.
func (d *decoder) followApplied(was uint64) {
	applied := d.position(names.Applied)
	if d.s.recorded.applied = applied; applied < was {
		d.add(spec.Observe).After = spec.State{Has: spec.HasApplied, AppliedIndex: was}
		d.add(spec.Observe).After = spec.State{Has: spec.HasApplied, AppliedIndex: applied}
	}
}

// showLeadership gives each step of a line the role of a server that leads one term before and after it. Otherwise the machine would allow
// for a missing step down between them.
func (d *decoder) showLeadership() {
	for a := d.head; a != nil && d.last != nil; a = a.Then {
		if a.Server == d.s.id && a.Flags&spec.Durable == 0 {
			setTerm(&a.After, d.s.term)
			setRole(&a.After, spec.Leader)
		}
	}
}
