package plain

import (
	"cmp"
	"fmt"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/spec"
)

// This file does for the log what effects.go does for the other variables. A server that acknowledges an entry beside a log without it
// has either written the line before the entry, or never writes the entry. Its next step decides which.

// acknowledgement is a server's yes to the entries of a leader.
type acknowledgement struct {
	term uint64
	last spec.Entry // its term is 0 if the line does not show it
	end  uint64     // of the log on that line

	isShown bool // a later line has had the entry
}

// lacks reports whether the log in c cannot have an entry.
func lacks(c spec.State, e spec.Entry) bool {
	termsDiffer := c.LastTerm != 0 && e.Term != 0 && c.LastTerm != e.Term
	return c.LastIndex < e.Index || termsDiffer && (c.LastIndex == e.Index || c.LastTerm < e.Term)
}

// takeLogBeforeAnswer reads the log in the state c of a line that handles a request, if it accepts entries.
func (d *decoder) takeLogBeforeAnswer(x exchange, c *spec.State) {
	if x.result != spec.Holds || x.request != spec.AppendEntriesRequest || d.use.followsWrite() {
		return
	}
	if d.readLog(c); !has(*c, spec.HasLastIndex) {
		return
	}
	m, entries := d.request(x.request, x.peer.id, d.s.id)
	shown, last := *c, d.lastAccepted(m, entries)
	isOverstated := m.Has&spec.MsgLogIndex != 0 && m.Has&spec.MsgEntries != 0 && last.Index > max(m.LogIndex+m.Entries, shown.LastIndex)
	if isOverstated || lacks(shown, spec.Entry{Index: m.LogIndex, Term: m.LogTerm}) { // that is a fault before the step as well
		return
	}
	switch {
	case !d.showsEarlyLog(shown, last):
	case m.Has&spec.MsgEntries != 0 && m.Entries == 0: // a heartbeat leaves the log as it is, so the answer must fit that
		d.observeBefore(c, 0)
	default:
		d.observeBefore(c, logEnd)
		if lacks(shown, last) {
			d.s.unwritten = acknowledgement{term: m.Term, last: last, end: shown.LastIndex}
		}
	}
}

// takeLogBeforeAppend reads the whole log on the line of a ClientRequest, whose state is c.
func (d *decoder) takeLogBeforeAppend(c *spec.State, index uint64) {
	if d.readLog(c); d.showsEarlyLog(*c, spec.Entry{Index: index}) {
		d.observeBefore(c, logEnd)
	}
}

// lastAccepted returns the last entry that the line acknowledges.
func (d *decoder) lastAccepted(m spec.Message, entries []spec.Entry) spec.Entry {
	last := spec.Entry{Index: m.LogIndex + m.Entries}
	switch {
	case d.l.has(names.Match) && d.position(names.Match) != last.Index:
		last.Index = d.position(names.Match)
	case len(entries) > 0:
		last.Term = entries[len(entries)-1].Term
	}
	return last
}

// showsEarlyLog reports whether the log in c is from before an action that writes up to an entry. It also learns the habit of that action.
func (d *decoder) showsEarlyLog(c spec.State, last spec.Entry) bool {
	s, u := d.s, d.use
	mayHaveNoOp := d.l.event.Step == names.ClientRequest && s.firstOwn == 0 && c.LastIndex == s.end+1 // that needs no line
	mayLackLines := !d.c.WholeRun && c.LastIndex > s.end && c.LastIndex < last.Index && d.c.showsAfter&spec.HasLastIndex == 0
	mayDropOwnEntries := s.led != 0 && s.led < last.Term && c.LastIndex > last.Index
	isUnchanged := c.LastIndex == s.end && cmp.Or(s.endTerm, c.LastTerm) == c.LastTerm
	switch {
	case !has(c, spec.HasLastIndex), u.followsWrite(), d.l.isAfterStep():
		return false
	case !d.c.WholeRun && d.l.event.IsMessage() && d.c.showsAfter&spec.HasVote != 0 && !u.showsStateBefore: // handlers show their effects
		return false
	case u.showsBefore&spec.HasLastIndex != 0 && c.LastIndex == last.Index && d.hasNewEntries(c):
		d.raise("late log", fmt.Sprintf("this %s shows the log after its step, so an earlier one has acknowledged an entry without writing it", d.l.title))
		return false
	case lacks(c, last) && (isUnchanged || mayHaveNoOp || mayLackLines):
		d.noteEarlyValues(c, spec.HasLastIndex)
	case d.c.WholeRun && s.led == 0 && c.LastIndex > max(last.Index, s.end, s.longest): // no earlier request has brought so much
		return false
	case isUnchanged && c.LastTerm == 0 && mayDropOwnEntries: // the index alone does not show the conflict
	case u.showsStateBefore: // the log changes after the term
	case d.c.logsEarly && d.c.showsAfter == 0 && isUnchanged: // all actions precede their steps, and this one may replace entries
	case u.showsBefore&spec.HasLastIndex == 0:
		if c.LastIndex > s.end && c.LastIndex >= last.Index && (s.hasTerm || d.c.WholeRun) {
			u.showsAfter |= spec.HasLastIndex
			d.c.showsAfter |= spec.HasLastIndex
		}
		return false
	}
	return true
}

// hasNewEntries reports whether the log in c has entries that no earlier step of a whole run can have brought.
func (d *decoder) hasNewEntries(c spec.State) bool {
	s := d.s
	isLonger := s.led == 0 && c.LastIndex > max(s.end, s.longest) // a leader may append without a line
	isOfNewLeader := c.LastTerm > max(s.led, s.followed, s.endTerm)
	return d.c.WholeRun && (isLonger || isOfNewLeader)
}

// observeBefore moves some variables from the state c of a line into a step before it.
func (d *decoder) observeBefore(c *spec.State, fields spec.StateFields) {
	if fields&logEnd != 0 {
		d.l.setText(names.Log, "")
	}
	if d.c.logsEarly { // the commit index changes after the term and the log
		fields |= spec.HasCommit
	}
	before := *c
	forget(&before, ^fields)
	d.record(spec.Observe, before)
	d.excuse(c, fields)
}

// testUnwritten doubts the last acknowledgement of a server, if the state c of a later step lacks the entry.
func (d *decoder) testUnwritten(c spec.State) {
	s, e, ack := d.s, d.l.event, d.s.unwritten
	if ack.term == 0 {
		return
	}
	crashes := e.Step.Topic() == names.OfProcess
	beginsStep := e.Receives || e.Step == names.Timeout || crashes // another line may be part of the step that writes
	isLaterTerm := max(s.term, d.l.number[names.OwnTerm]) > ack.term
	switch {
	case crashes && d.shared().committed < ack.last.Index: // the crash may have come before the answer
		s.unwritten = acknowledgement{}
	case !beginsStep || !has(c, spec.HasLastIndex):
	case isLaterTerm && (ack.isShown || c.LastIndex != ack.end): // another leader may have replaced it
		s.unwritten = acknowledgement{}
	case lacks(c, ack.last):
		d.raise("unwritten", fmt.Sprintf("%s has acknowledged entry %d in term %d, and its log lacks that entry at a later step",
			d.c.NameOf(s.id), ack.last.Index, ack.term))
	default:
		s.unwritten.isShown = true
	}
}
