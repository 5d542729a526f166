package plain

import (
	"cmp"
	"fmt"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// This file does for the log what effects.go does for the other variables. A server that acknowledges an entry beside a log without it
// has either written the line before the entry, or never writes the entry. Its next step decides which. If no line is missing, so does
// any later line of that action which shows the log after its write.

// acknowledgement is a server's yes to the entries of a leader.
type acknowledgement struct {
	term uint64
	last spec.Entry // its term is 0 if the line does not show it
	end  uint64     // of the log on that line

	isPartial  bool         // see [decoder.withholdsPartialWrite]
	withheld   []spec.Entry // on those lines
	isShown    bool         // a later line has had the entry
	hasCrashed bool         // since then
}

// mayPrecedeWrite is [decoder.mayPrecedeStep] for a line that writes entries. A grant without its vote is sign enough for that. Under our
// header no sign is needed, since such lines are also a legal recording of states.
func (d *decoder) mayPrecedeWrite() bool {
	return d.mayPrecedeStep() || d.l.namesAction() && (d.c.earlyHandler != "" || d.headers != nil)
}

// takeLogBeforeAnswer reads the log in the state c of a line that handles a request, if it may accept entries.
func (d *decoder) takeLogBeforeAnswer(x *exchange, c *spec.State) {
	if x.result == spec.Fails || x.request != spec.AppendEntriesRequest || d.use.followsWrite() {
		return
	}
	if d.readLog(c); !has(c, spec.HasLastIndex) {
		return
	}
	m, entries := d.request(x.request, x.peer.id, d.s.id)
	shown, last := *c, d.lastAccepted(m, entries)
	isOverstated := m.Has&spec.MsgLogIndex != 0 && m.Has&spec.MsgEntries != 0 && last.Index > max(m.LogIndex+m.Entries, shown.LastIndex)
	hasFutureEntry := has(&shown, spec.HasTerm) && shown.LastTerm > max(shown.CurrentTerm, m.Term)
	if isOverstated || hasFutureEntry || lacks(shown, spec.Entry{Index: m.LogIndex, Term: m.LogTerm}) { // that is a fault before the step as well
		return
	}
	isMissing := d.misses(shown, last)
	hidesEntries := x.result == spec.Holds && !isMissing && !d.l.hasAny(names.Entries, names.Count)
	switch {
	case hidesEntries && d.c.earlyHandler != "" && d.isRecorded() && !conventions.LogsFollowWrites(&d.c.Recording): // like the other handlers
		d.observeBefore(c, logEnd)
	case x.result == spec.Unknown:
		if isMissing && d.use.showsBefore&spec.HasLastIndex != 0 { // it may write now, and answer a later copy
			d.s.writes.accept(spec.Message{Has: spec.MsgMatch, Term: m.Term, Match: last.Index}, spec.Message{}, shown.LastIndex)
		}
	case !isMissing && d.showsWrite(shown, last):
		d.refute(d.l.title, fmt.Sprintf("has its new entries on this line, so %s shows the log after its step", d.l.title))
		d.noteLateLog()
	case !d.showsEarlyLog(shown, last):
	case m.Has&spec.MsgEntries != 0 && m.Entries == 0: // a heartbeat leaves the log as it is, so the answer must fit that
		d.observeBefore(c, 0)
	default:
		d.observeBefore(c, logEnd)
		if isMissing {
			d.s.unwritten = acknowledgement{term: m.Term, last: last, end: shown.LastIndex}
			d.excuseUnwritten(x.peer)
		}
	}
}

// excuseUnwritten keeps an acknowledgement whose log lacks the entry. That is legal only if its server goes on to write the entry, and if
// its action always precedes the write.
func (d *decoder) excuseUnwritten(leader *server) {
	if d.use.hasGrown && !d.c.logsEarly && d.c.earlyHandler == "" {
		d.raise("unwritten", fmt.Sprintf("%s acknowledges entry %d beside a log without it, and an earlier %s shows its new entries; if no line is missing, add --complete",
			d.c.NameOf(d.s.id), d.s.unwritten.last.Index, d.l.title))
	}
	if !d.c.Complete { // a missing line could explain any refutation
		return
	}
	ack := d.s.unwritten
	own := fmt.Sprintf("ends at %d", ack.end)
	if ack.end >= ack.last.Index {
		own = "has an entry of another term there"
	}
	why := fmt.Sprintf("server %s told leader %s of term %d that it holds the log up to %d; its own %s",
		d.c.NameOf(d.s.id), d.c.NameOf(leader.id), ack.term, ack.last.Index, own)
	d.addExcuse(d.ownAction("write"), conventions.UnwrittenEntry, why)
	if !d.hasExcuse(d.l.title) {
		d.addExcuse(d.l.title, conventions.UnwrittenEntry, why)
	}
}

// takeLogBeforeAppend reads the log on the line of a ClientRequest, whose state is c. It returns that state with the end of the log, unless
// that cannot precede the step.
func (d *decoder) takeLogBeforeAppend(c *spec.State, index uint64) (shown spec.State) {
	if d.readLog(c); !d.mayAppendAt(*c, index) {
		return shown
	}
	if d.l.isAfterStep { // that log cannot precede the step, but the entry may still wait in a queue
		if c.LastIndex >= index {
			d.use.showsAfter |= spec.HasLastIndex
		}
		if shown = *c; d.hasLostOwnEntry(*c) {
			d.observeBefore(c, logEnd)
		}
		return shown
	}
	hasShrunk := d.isRecorded() && d.s.recorded.leads && d.s.queue.last.Index == 0 && c.LastIndex < min(index, d.s.recorded.end) // no request waits, which would explain that
	if shown = *c; hasShrunk || d.l.has(names.Log) && d.showsEarlyLog(*c, spec.Entry{Index: index}) {
		d.observeBefore(c, logEnd)
	}
	return shown
}

// hasLostOwnEntry reports whether the log of a leader in c ends before that of an earlier line in its term, while no request waits.
func (d *decoder) hasLostOwnEntry(c spec.State) bool {
	s := d.s
	return has(&c, spec.HasLastIndex) && s.leads(c.CurrentTerm) && s.queue.last.Index == 0 && c.LastIndex < s.end && d.use.followsWrite()
}

// mayAppendAt reports whether the log in c may be from before an append at an index. One that has grown, and leaves a gap, has that entry misplaced.
func (d *decoder) mayAppendAt(c spec.State, index uint64) bool {
	s := d.s
	if !d.c.WholeRun { // a missing line explains a gap, but not a log that has shrunk
		written := s.end
		if s.queue.last.Index != 0 {
			written = s.queue.written
		}
		hasShrunk := s.writes.endShownIn == s.term && s.leads(c.CurrentTerm) && c.LastIndex < written
		return !hasShrunk && (d.mayPrecedeWrite() || !d.use.followsWrite())
	}
	mayEndBatch := !d.l.hasCommand()
	leavesGap := index > max(c.LastIndex, s.queue.last.Index)+1 || index > c.LastIndex && d.use.followsWrite() && d.endsWithRequest(c)
	return !leavesGap || c.LastIndex <= s.end || mayEndBatch
}

// endsWithRequest reports whether the list beside a ClientRequest ends with the command of that line.
func (d *decoder) endsWithRequest(c spec.State) bool {
	last, isListed := d.s.entryAt(c.LastIndex)
	own := d.entryOn(d.l, &d.contents.logForm)
	return isListed && own.Kind == spec.Command && last.Hash == own.Hash
}

// takeLogOfRequest reads the log in the state c of a ClientRequest without an index. One that has not grown shows that they precede their steps.
func (d *decoder) takeLogOfRequest(c *spec.State) {
	if d.readLog(c); !has(c, spec.HasLastIndex) {
		return
	}
	if d.l.isAfterStep {
		if c.LastIndex > d.s.end && (d.s.endTerm == d.s.term || d.endsWithRequest(*c)) { // otherwise a no-op may be what is new
			d.use.showsAfter |= spec.HasLastIndex
		}
		return
	}
	if c.LastIndex == d.s.end || d.endsWithNoOp(*c) {
		d.use.showsBefore |= spec.HasLastIndex
	}
	if d.use.showsBefore&spec.HasLastIndex != 0 && d.s.leads(c.CurrentTerm) {
		d.observeBefore(c, logEnd)
	}
}

// endsWithNoOp reports whether the list beside the ClientRequest of a command ends with a no-op, which needs no line.
func (d *decoder) endsWithNoOp(c spec.State) bool {
	last, isListed := d.s.entryAt(c.LastIndex)
	return isListed && last.Kind == spec.NoOp && d.entryOn(d.l, &d.contents.logForm).Kind == spec.Command
}

// lastAccepted returns the last entry that the line acknowledges.
func (d *decoder) lastAccepted(m spec.Message, entries []spec.Entry) spec.Entry {
	last := spec.Entry{Index: m.LogIndex + m.Entries}
	switch {
	case d.l.has(names.Match) && d.position(names.Match) != last.Index:
		last.Index = d.position(names.Match)
	case len(entries) > 0:
		last.Term = entries[len(entries)-1].Term
	case m.Entries > 0 && (d.use.showsBefore&spec.HasLastIndex != 0 || d.c.WholeRun): // a count hides the conflict that this line may precede
		last.Term = d.c.serverOf(m.From).termOfSent(last.Index, m.Term)
	}
	return last
}

// showsEarlyLog reports whether the log in c is from before an action that writes up to an entry. It also learns the habit of that action.
func (d *decoder) showsEarlyLog(c spec.State, last spec.Entry) bool {
	s, u := d.s, d.use
	mayHaveNoOp := d.l.event.Step == names.ClientRequest && s.firstOwn == 0 && c.LastIndex == s.end+1                       // that needs no line
	endsAtLastWrite := s.writes.reach != 0 && c.LastIndex == s.writes.reach && c.LastIndex < s.end && d.l.event.IsMessage() // which may have removed the rest
	mayLackLines := !d.c.WholeRun && c.LastIndex > min(s.end, cmp.Or(s.writes.reach, s.end)) && c.LastIndex < last.Index && d.c.showsAfter&spec.HasLastIndex == 0
	hidesStateBefore := !d.c.WholeRun && d.isRecorded() && (!d.c.Complete || s.writes.endShownIn == 0)
	mayDropOwnEntries := s.led != 0 && s.led < last.Term && c.LastIndex > last.Index
	isUnchanged := c.LastIndex == s.end && !lacks(c, spec.Entry{Index: s.end, Term: s.endTerm})
	switch {
	case !has(&c, spec.HasLastIndex), u.followsWrite(), d.l.isAfterStep:
		return false
	case !d.c.WholeRun && d.l.event.IsMessage() && d.c.showsAfter&spec.HasVote != 0 && !u.showsStateBefore && d.c.earlyHandler == "": // handlers show their effects
		return false
	case isUnchanged && c.LastTerm == 0 && mayDropOwnEntries && last.Term < d.messageTerm(): // no line shows the conflict, so the next step decides
	case d.misses(c, last) && (isUnchanged || s.queue.last.Index != 0 && d.l.event.Step == names.ClientRequest || endsAtLastWrite || mayHaveNoOp || mayLackLines || hidesStateBefore):
		d.noteEarlyValues(c, spec.HasLastIndex)
	case d.c.WholeRun && s.led == 0 && c.LastIndex > max(last.Index, s.end, s.longest): // no earlier request has brought so much
		return false
	case isUnchanged && c.LastTerm == 0 && mayDropOwnEntries: // the index alone does not show the conflict
	case u.showsStateBefore: // the log changes after the term
	case d.c.logsEarly && d.c.showsAfter == 0 && isUnchanged: // all actions precede their steps, and this one may replace entries
	case u.showsBefore&spec.HasLastIndex == 0:
		d.learnLateLog(c, last)
		return false
	}
	return true
}

// learnLateLog takes a log that has grown by the entries of its line for the habit of that action.
func (d *decoder) learnLateLog(c spec.State, last spec.Entry) {
	s := d.s
	hasSeenTermBegin := last.Term != 0 && max(s.entered, s.voted) == last.Term
	knowsLogBefore := d.showsAllRequestsOf(last.Term) || s.writes.endShownIn != 0 || hasSeenTermBegin // an excerpt may begin with older entries
	hasGrown := c.LastIndex > s.end && c.LastIndex == last.Index && !lacks(c, last) && c.CurrentTerm >= d.messageTerm()
	isRepeat := s.writes.term == d.messageTerm() && last.Index <= s.writes.reach // an earlier request has brought them
	switch {
	case !hasGrown, isRepeat, !knowsLogBefore, d.writesNothing(last):
	case d.isRecorded() && !d.c.Complete && (!d.use.hasGrown || d.c.earlyHandler != ""): // the line of an earlier copy may be missing
		d.use.hasGrown = true
	default:
		d.noteLateLog()
	}
}

// watchHandler reads the state c of a handler, while no line has shown the term from before its step.
func (d *decoder) watchHandler(x *exchange, c *spec.State) {
	if x.result != spec.Holds || !d.l.namesAction() || d.use.followsWrite() || c.CurrentTerm < d.messageTerm() {
		return
	}
	switch shown := *c; {
	case x.request == spec.RequestVoteRequest:
		if shown = d.state(); has(&shown, spec.HasVote) && shown.VotedFor == spec.Nil {
			d.c.earlyHandler = cmp.Or(d.c.earlyHandler, d.l.title)
		}
	case d.mayPrecedeWrite() && d.isWholeMessage(x):
		d.takeLogBeforeAnswer(x, c)
		precedesStep := d.use.showsBefore&spec.HasLastIndex != 0 || d.c.earlyHandler != "" && d.isOfRecording()
		if c.Role == spec.Candidate && precedesStep && !d.hasLeftRole(c) && !d.followsStep(c) {
			c.Role = spec.Follower
		}
	case x.request == spec.AppendEntriesRequest:
		if d.readLog(&shown); has(&shown, spec.HasLastIndex) {
			d.learnLateLog(shown, d.lastAccepted(d.request(x.request, x.peer.id, d.s.id)))
		}
	}
}

// noteLateLog learns that the current action shows the log from after its step.
func (d *decoder) noteLateLog() {
	d.use.showsAfter |= spec.HasLastIndex
	d.c.showsAfter |= spec.HasLastIndex
	if d.l.event.IsMessage() && d.isRecorded() {
		conventions.NoteLogAfterWrite(&d.c.Recording)
	}
}

// observeBefore moves some variables from the state c of a line into a step before it.
func (d *decoder) observeBefore(c *spec.State, fields spec.StateFields) {
	if fields&logEnd != 0 {
		d.l.setText(names.Log, "")
	}
	if d.c.logsEarly || d.isRecorded() { // the commit index changes after the term and the log
		fields |= spec.HasCommit
	}
	before := *c
	forget(&before, ^fields)
	d.record(spec.Observe, before)
	d.excuse(c, fields)
}

// testUnwritten doubts the last acknowledgement of a server, if the state c of a later step lacks the entry.
func (d *decoder) testUnwritten(c *spec.State) {
	if d.s.unwritten.term == 0 {
		return
	}
	s, e, ack := d.s, &d.l.event, d.s.unwritten
	d.endPartialWrite()
	crashes := e.Step.Topic() == names.OfProcess
	beginsStep := e.Receives || e.Step == names.Timeout || crashes // another line may be part of the step that writes
	isLaterTerm := max(s.term, d.l.number[names.OwnTerm]) > ack.term
	s.unwritten.hasCrashed = ack.hasCrashed || crashes
	switch {
	case crashes && d.shared().committed < ack.last.Index: // the crash may have come before the answer
		if len(ack.withheld) == 0 || d.listsLog() { // otherwise nothing compares those entries
			conventions.Settle(&d.c.Recording, d.partialWrite())
		}
		s.unwritten = acknowledgement{}
	case !beginsStep || !has(c, spec.HasLastIndex):
	case isLaterTerm && (ack.isShown || c.LastIndex != ack.end): // another leader may have replaced it
		s.unwritten = acknowledgement{}
	case d.isNeverWritten(*c, isLaterTerm):
		d.refute(d.ownAction("write"), "still shows that log at a later step")
		s.unwritten = acknowledgement{}
	case lacks(*c, ack.last):
		d.raise("unwritten", fmt.Sprintf("%s has acknowledged entry %d in term %d, and its log lacks that entry at a later step",
			d.c.NameOf(s.id), ack.last.Index, ack.term))
	default:
		s.unwritten.isShown = true
	}
}

// isNeverWritten reports whether the log in c is still the one beside the server's last acknowledgement, and no other step explains that.
func (d *decoder) isNeverWritten(c spec.State, isLaterTerm bool) bool {
	s, ack, w := d.s, d.s.unwritten, d.s.writes
	if !d.c.Complete || ack.isShown || ack.hasCrashed || c.LastIndex != ack.end {
		return false
	}
	isLastWrite := w.term == ack.term && w.reach <= ack.last.Index && max(s.led, w.unansweredIn) < ack.term
	if lacks(c, ack.last) {
		return isLastWrite || !isLaterTerm
	}
	return isLastWrite && ack.end > ack.last.Index // the write would have removed the rest
}
