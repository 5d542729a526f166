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
}

// lacks reports whether the log in c cannot have an entry.
func lacks(c spec.State, e spec.Entry) bool {
	return has(c, spec.HasLastIndex) && (c.LastIndex < e.Index || c.LastTerm != 0 && c.LastTerm < e.Term)
}

// takeLogBeforeAnswer reads the log in the state c of a line that handles a request, if it accepts entries.
func (d *decoder) takeLogBeforeAnswer(x exchange, c *spec.State) {
	l := d.l
	if x.result != spec.Holds || x.request != spec.AppendEntriesRequest {
		return
	}
	ack := acknowledgement{term: d.messageTerm(), last: spec.Entry{Index: d.position(names.Match)}}
	if !d.use.followsWrite() && d.c.logsEarly {
		ack.last = d.lastAccepted(x)
	} else if !l.has(names.Match) {
		return
	}
	d.readLog(c)
	isUnwritten := lacks(*c, ack.last)
	d.takeEarlyLog(c, ack.last)
	if isUnwritten && !has(*c, spec.HasLastIndex) {
		d.s.unwritten = ack
	}
}

// lastAccepted returns the last entry that the line acknowledges.
func (d *decoder) lastAccepted(x exchange) spec.Entry {
	m, entries := d.request(x.request, x.peer.id, d.s.id)
	last := spec.Entry{Index: m.LogIndex + m.Entries}
	switch {
	case d.l.has(names.Match) && d.position(names.Match) != last.Index:
		last.Index = d.position(names.Match)
	case len(entries) > 0:
		last.Term = entries[len(entries)-1].Term
	}
	return last
}

// takeEarlyLog reads the log on the line of an action that writes up to an entry. If that log is from before the step, it gets a
// step of its own, and leaves the line and its state c.
func (d *decoder) takeEarlyLog(c *spec.State, last spec.Entry) {
	s, u := d.s, d.use
	d.readLog(c)
	mayHaveNoOp := d.c.logsEarly && d.l.event.Step == names.ClientRequest && s.firstOwn == 0 && c.LastIndex == s.end+1 // that needs no line
	isUnchanged := c.LastIndex == s.end && cmp.Or(s.endTerm, c.LastTerm) == c.LastTerm
	switch {
	case !has(*c, spec.HasLastIndex) || u.followsWrite() || d.l.isAfterStep(),
		d.l.has(names.PrevIndex) && c.LastIndex < d.position(names.PrevIndex): // it is too short before the step as well
		return
	case c.LastIndex < last.Index && (c.LastIndex == s.end || mayHaveNoOp):
		d.noteEarlyValues(*c, spec.HasLastIndex)
	case d.c.WholeRun && s.led == 0 && c.LastIndex > max(last.Index, s.end, s.longest): // no earlier request has brought so much
		return
	case u.showsStateBefore: // the log changes after the term
	case d.c.logsEarly && d.c.showsAfter == 0 && isUnchanged: // all actions precede their steps, and this one may replace entries
	case u.showsBefore&spec.HasLastIndex == 0:
		if c.LastIndex > s.end && c.LastIndex >= last.Index {
			u.showsAfter |= spec.HasLastIndex
			d.c.showsAfter |= spec.HasLastIndex
		}
		return
	}
	fields := logEnd
	if d.c.logsEarly { // the commit index changes after the term and the log
		fields |= spec.HasCommit
	}
	before := *c
	forget(&before, ^fields)
	d.record(spec.Observe, before)
	d.excuse(c, fields)
	d.l.setText(names.Log, "")
}

// testUnwritten doubts the last acknowledgement of a server, if the state c of its next step in that term still lacks the entry.
func (d *decoder) testUnwritten(c spec.State) {
	s, e, ack := d.s, d.l.event, d.s.unwritten
	beginsStep := e.Receives || e.Step == names.Timeout // another line may be part of the step that writes
	switch {
	case ack.term == 0:
	case e.Step.Topic() == names.OfProcess: // the crash may have come before the answer
		s.unwritten = acknowledgement{}
	case beginsStep && has(c, spec.HasLastIndex):
		s.unwritten = acknowledgement{}
		if max(s.term, d.l.number[names.OwnTerm]) == ack.term && lacks(c, ack.last) {
			d.raise("unwritten", fmt.Sprintf("%s has acknowledged entry %d in term %d, and its log still lacks that entry at its next step",
				d.c.NameOf(s.id), ack.last.Index, ack.term))
		}
	}
}
