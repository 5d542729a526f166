package plain

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/spec"
)

// This file says which entries the log on a line can have, by its values and by the earlier lines of its server. With that, earlylog.go
// tells whether the line is from before its write.

// writes bounds the entries that leaders have brought a server.
type writes struct {
	term     uint64 // the last one in which it may have taken any
	reach    uint64 // the highest index of the requests that it has accepted in that term; [spec.Any] if no line shows that
	isUnread bool   // since the last of them, another step may have written entries, such as a snapshot
}

// accept takes the answer m to a request, which is the zero message if no line has shown all of it.
func (w *writes) accept(m, request spec.Message) {
	if m.Type == spec.HeartbeatResponse || request.Type != spec.NoMessage && request.Entries == 0 {
		return
	}
	if m.Has&spec.MsgMatch == 0 {
		m.Match = spec.Any
	}
	if m.Term > w.term {
		*w = writes{term: m.Term}
	}
	w.reach, w.isUnread = max(w.reach, m.Match, request.LogIndex+request.Entries), false
}

// lacks reports whether the log in c cannot have an entry.
func lacks(c spec.State, e spec.Entry) bool {
	termsDiffer := c.LastTerm != 0 && e.Term != 0 && c.LastTerm != e.Term
	return c.LastIndex < e.Index || termsDiffer && (c.LastIndex == e.Index || c.LastTerm < e.Term)
}

// misses is [lacks] for the log on the current line, whose entries or whose history may show a conflict before its end.
func (d *decoder) misses(c spec.State, e spec.Entry) bool {
	s := d.s
	if lacks(c, e) {
		return true
	}
	if d.l.has(names.Log) {
		i, isListed := slices.BinarySearchFunc(s.log, e, func(a, b spec.Entry) int { return cmp.Compare(a.Index, b.Index) })
		return isListed && lacks(spec.State{LastIndex: e.Index, LastTerm: s.log[i].Term}, e)
	}
	return d.isNewTerm(e.Term) && c.LastTerm == 0 && c.LastIndex > e.Index // the write would have removed the rest
}

// isNewTerm reports whether no earlier step can have given the current server an entry of a term.
func (d *decoder) isNewTerm(term uint64) bool {
	s := d.s
	return d.c.WholeRun && d.c.isReadFromStart && !s.writes.isUnread && term > max(s.led, s.writes.term, s.endTerm)
}

// hasNewEntries reports whether the log in c has entries that no earlier step of a whole run can have brought.
func (d *decoder) hasNewEntries(c spec.State) bool {
	s := d.s
	knowsEnd := s.led <= s.followed && !s.writes.isUnread // a leader may append without a line
	return knowsEnd && c.LastIndex > max(s.end, s.writes.reach) || d.isNewTerm(c.LastTerm)
}
