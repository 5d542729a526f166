package plain

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// A follower truncates and stores its log before it answers a request, so the lines of those writes may precede that of the request.
// This file recognizes them. Like any state from the middle of a step (midstep.go), they await the end of that step.

// withholdsWrite is [decoder.withholdsState] for the actions Truncate and Persist, which need show no more than the end of the log.
func (d *decoder) withholdsWrite() bool {
	l, s := d.l, d.s
	changesDisk := l.event.Step == names.Truncate || l.event.Step == names.Persist
	if !changesDisk || !d.isAction() || s.hasStopped {
		return false
	}
	dropsPrev := s.lacksPrev() && d.showsLogEnd() && d.endOnLine()+1 == s.request.LogIndex
	if s.request.Entries > 0 || dropsPrev { // the machine has had that request
		return false
	}
	if !d.holds(conventions.Requests) { // the machine infers the request
		return false
	}
	contradictsItself := l.event.Step == names.Truncate && l.has(names.FirstIndex) && d.position(names.FirstIndex) != d.endOnLine()+1
	c := d.localState()
	if defaultTerm(&c, s.term); contradictsItself || !d.isWriting(c) {
		return false
	}
	d.awaitRequest()
	return true
}

// announcesCommit reports whether a follower whose write awaits its request logs an AdvanceCommitIndex before that step. It shows nothing new.
func (d *decoder) announcesCommit() bool {
	s, u := d.s, &d.s.unfinished
	if u.kind != writing || d.l.event.Step != names.AdvanceCommit || d.l.has(names.Index) {
		return false
	}
	c := d.localState()
	repeatsWrite := c.CurrentTerm == u.term && c.CommitIndex == s.commit && d.endOnLine() == u.end
	return repeatsWrite && d.mayTakeRequest(c) && d.copiesLeader(c)
}

func (d *decoder) awaitRequest() {
	d.await(writing, "changes its log, and no request or entry follows that explains it")
}

// endWriteAtCrash gives the machine a write or a commit whose request has lost its line in a crash.
func (d *decoder) endWriteAtCrash() {
	s, u := d.s, d.s.unfinished
	if u.kind != writing && s.told.awaited == 0 || d.l.event.Step.Topic() != names.OfProcess || !d.isAction() {
		return
	}
	d.hidesRequests()
	if u.kind == writing {
		d.record(spec.Observe, spec.State{Has: spec.HasTerm | spec.HasLastIndex, CurrentTerm: u.term, LastIndex: u.end})
		d.finish(true)
	} else { // that request may have brought entries
		a := d.add(spec.Observe)
		a.Flags, a.Entries = spec.Tentative, append(a.Entries, spec.Entry{})
	}
	mayBeUnsent := d.c.hasSent(spec.AppendEntriesRequest) && d.knowsOrder() && s.told.awaited > d.c.sentCommit
	if !mayBeUnsent {
		s.told.allowed = max(s.told.allowed, s.told.awaited)
	}
	d.endCommit()
}

// testTruncation keeps the doubt about a truncation, if the entries of its request bring the very one with which the log has ended.
func (s *server) testTruncation(entries []spec.Entry) {
	wasLast := func(e spec.Entry) bool { return e.Index == s.end && e.Term == s.endTerm && e.Term != 0 }
	if u := &s.unfinished; u.kind == writing && u.end < s.end && slices.ContainsFunc(entries, wasLast) {
		u.isFinal = true
	}
}

// followWrite is [decoder.followUnfinished] for a line without a whole state.
func (d *decoder) followWrite() {
	s, u := d.s, d.s.unfinished
	switch step := d.l.event.Step; {
	case u.kind != writing:
	case step == names.Persist, step == names.AdvanceCommit, step == names.Apply: // those may be part of the same step
		if d.showsLogEnd() && s.end > u.end {
			d.finish(d.termOnLine() == u.term)
		}
	case d.termOnLine() == u.term && d.writesUpTo(u.end):
		if !d.showsLogEnd() {
			s.end, s.endTerm = max(u.end, d.position(names.Index)), 0
		}
		d.finish(true)
	default:
		d.finish(d.showsLogEnd() && d.termOnLine() == u.term && s.end > u.end)
	}
}

// writesUpTo reports whether the current line appends or accepts entries, up to an index at least.
func (d *decoder) writesUpTo(index uint64) bool {
	step, w := d.l.event.Step, d.s.writes
	accepts := step == names.AppendEntries && w.term == d.s.term && w.reach >= index
	return accepts || step == names.Append && d.s.end >= index
}

// showsLogEnd reports whether [decoder.endOnLine] is known.
func (d *decoder) showsLogEnd() bool {
	return d.listsLog() || d.state().Has&spec.HasLastIndex != 0 || d.l.has(names.LastIndex)
}

// endOnLine returns where the log on the current line ends.
func (d *decoder) endOnLine() uint64 {
	if c := d.localState(); has(&c, spec.HasLastIndex) {
		return c.LastIndex
	}
	return d.l.highestEnd()
}

// keepsLog reports whether the current line has the log of its server's last one.
func (d *decoder) keepsLog() bool {
	if d.s.logText != "" && d.listsLog() {
		return d.l.text(names.Log) == d.s.logText
	}
	return d.endOnLine() == d.s.end && cmp.Or(d.localState().LastTerm, d.s.endTerm) == d.s.endTerm
}

// mayTakeRequest reports whether the role, the term and the vote in c fit a server that handles the request of a known leader.
func (d *decoder) mayTakeRequest(c spec.State) bool {
	s := d.s
	keepsVote := c.CurrentTerm == s.term && (c.VotedFor == s.vote || !has(&c, spec.HasVote))
	entersTerm := c.CurrentTerm > s.term && c.VotedFor == spec.Nil
	return c.Role <= spec.Follower && (keepsVote || entersTerm) && d.leaderOf(c.CurrentTerm) != nil
}

// isWriting reports whether a follower in the state c has stored its leader's entries, or has made room for them, before the line of their request.
func (d *decoder) isWriting(c spec.State) bool {
	if !d.mayTakeRequest(c) || !d.showsLogEnd() || d.keepsLog() {
		return false
	}
	isStored := d.l.event.Step == names.Persist && d.holds(conventions.Requests) && d.takesEntriesUnasked(c)
	return (isStored || d.dropsConflict(c)) && d.copiesLeader(c)
}

// dropsConflict reports whether the log on a line is the last one, cut off before an uncommitted entry that its leader lacks.
func (d *decoder) dropsConflict(c spec.State) bool {
	s, end, leader := d.s, d.endOnLine(), d.leaderOf(c.CurrentTerm)
	if end < s.commit {
		return false
	}
	if d.l.has(names.Log) && s.listsEnd() && leader.listsEnd() {
		return s.conflictsAt(end+1, leader) && !s.conflictsAt(end, leader)
	}
	showsEarlyAppend := d.l.has(names.Log) && end == s.end // whose own line has had the list before it
	mayOnlyGrow := end > s.end && s.writes.reach == spec.Any
	isShorter := end < max(s.end, s.writes.reach) && !showsEarlyAppend && !mayOnlyGrow
	matchesLeader := s.endTerm == c.CurrentTerm || s.hasFrom(c.CurrentTerm, end+1)
	last := max(s.writes.term, s.led)
	hasSameSource := leader.hasFrom(last, end+1) && (s.led == last || s.hasFrom(last, end+1))
	return isShorter && !matchesLeader && !hasSameSource
}

// listsEnd reports whether the last list of s reaches the end of its log.
func (s *server) listsEnd() bool {
	_, isListed := s.entryAt(s.end)
	return isListed
}

// conflictsAt reports whether the logs of two servers list different terms at an index.
func (s *server) conflictsAt(index uint64, other *server) bool {
	own, isListed := s.entryAt(index)
	others, isListedToo := other.entryAt(index)
	return isListed && isListedToo && own.Term != others.Term
}

// copiesLeader reports whether a request of the known leader can have given the log and the commit index on a line with the state c.
// Any others must reach the machine. Either server may have compacted its log.
func (d *decoder) copiesLeader(c spec.State) bool {
	leader, log := d.leaderOf(c.CurrentTerm), d.list(names.Log)
	base, isPlaced := d.baseOfLog()
	number(log, base+1)
	differs := func(e spec.Entry) bool {
		original, isListed := leader.entryAt(e.Index)
		return isListed && original != e
	}
	mayBeTold := c.CommitIndex >= d.s.commit && c.CommitIndex <= d.shared().committed
	fitsCommit := !has(&c, spec.HasCommit) || mayBeTold && (c.CommitIndex <= d.endOnLine() || !d.showsLogEnd())
	return fitsCommit && c.LastTerm <= cmp.Or(leader.endTerm, c.CurrentTerm) && !(isPlaced && slices.ContainsFunc(log, differs))
}
