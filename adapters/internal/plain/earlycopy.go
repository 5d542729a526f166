package plain

import (
	"cmp"
	"fmt"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// This file is earlylog.go for a follower's Append. Its log may lack its entries, if all lines of that action precede their writes.

const earlyAppend = "early append"

// takeLogBeforeCopy reads the log in the state c of such a line. entries is nil if it only counts them.
func (d *decoder) takeLogBeforeCopy(c *spec.State, entries []spec.Entry) {
	if d.s.owesEntry(1) {
		d.takeTermOfWrite(*c, entries)
	}
	var last spec.Entry
	if last.Index, _ = d.endOfBatch(); entries != nil {
		last = entries[len(entries)-1]
	}
	if d.readLog(c); last.Index == 0 || !has(c, spec.HasLastIndex) || d.use.followsWrite() || d.l.isAfterStep {
		return
	}
	d.confirmEarlyAppend(c)
	isBareEnd := entries != nil && !d.isRecorded() && !d.l.has(names.Log) && c.LastIndex < last.Index // see [decoder.appends]
	switch {
	case isBareEnd:
		d.s.owed = last
		d.use.showsBefore |= spec.HasLastIndex
	case d.misses(*c, last) && d.c.WholeRun && d.hasGrownHere(c): // the log follows a write, and that has left out the entry
	case d.misses(*c, last):
		if d.moveLogBeforeCopy(c, last) {
			d.excuseEarlyAppend(last)
		}
	case d.mayPrecedeReplacement(c, last):
		d.moveLogBeforeCopy(c, last)
	default:
		d.learnLateCopy(c, last)
	}
}

// moveLogBeforeCopy takes the log out of the state c, and reports whether it did. In the middle of a request or a batch, the machine would take
// that log for its result. So there it is dropped, unless it has an entry that no leader explains.
func (d *decoder) moveLogBeforeCopy(c *spec.State, last spec.Entry) bool {
	s, shown := d.s, *c
	defaultTerm(&shown, s.term)
	continuesBatch := d.use.showsBefore&spec.HasLastIndex != 0 && d.l.has(names.Index) && last.Index == s.end+1 && c.LastIndex != s.end
	isWithinRequest := s.request.Entries > 0 || s.owesEntry(last.Index)
	switch {
	case !isWithinRequest && (!continuesBatch || d.written != nil):
		d.observeBefore(c, logEnd)
	case d.written == nil, d.leaderOf(shown.CurrentTerm) != nil && d.copiesLeader(shown):
		d.l.setText(names.Log, "")
		d.written = nil
		d.excuse(c, logEnd)
	default:
		return false
	}
	return true
}

// owesEntry reports whether s has acknowledged an index on a line before the write, and no later step has shown the entry or a crash.
func (s *server) owesEntry(index uint64) bool {
	ack := s.unwritten
	return ack.term == s.term && index <= ack.last.Index && !ack.isShown && !ack.hasCrashed
}

// withholdsPartialWrite reports whether the line is a Truncate, or the Append of one entry, on the way to such an index. The machine
// has had the whole request, and would take that log for a loss. The rest of the write must follow.
func (d *decoder) withholdsPartialWrite() bool {
	l, s := d.l, d.s
	if !s.owesEntry(1) || !d.isAction() {
		return false
	}
	var end uint64
	switch step := l.event.Step; {
	case step == names.Append && l.has(names.Index) && !l.hasAny(names.Entries, names.Count):
		end = d.position(names.Index)
	case step == names.Truncate && l.has(names.FirstIndex) && s.endTerm != s.term: // no entry of this term has a conflict
		end = max(d.position(names.FirstIndex), 1) - 1
	default:
		return false
	}
	c := d.localState()
	isOnTheWay := s.owesEntry(end+1) && s.commit <= end && end <= s.end+1
	keepsState := c.CurrentTerm == s.term && d.mayTakeRequest(c) && (c.CommitIndex == s.commit || !has(&c, spec.HasCommit))
	if !isOnTheWay || !keepsState || !d.keepsLog() && !d.copiesLeader(c) {
		return false
	}
	if entries := d.newEntries(); l.event.Step == names.Append {
		d.takeTermOfWrite(c, entries)
		s.unwritten.withheld = append(s.unwritten.withheld, entries...)
	}
	s.end, s.endTerm, s.unwritten.end, s.unwritten.isPartial = end, 0, end, true
	d.raise(d.partialWrite(), fmt.Sprintf("%s has acknowledged entry %d, and its writes end before that", d.c.NameOf(s.id), s.unwritten.last.Index))
	return true
}

// takeTermOfWrite gives a single entry without a term that of the log in c, if that has just grown by it.
func (d *decoder) takeTermOfWrite(c spec.State, entries []spec.Entry) {
	if len(entries) == 1 && entries[0].Index == c.LastIndex && c.LastIndex > d.s.end {
		entries[0].Term = cmp.Or(entries[0].Term, c.LastTerm)
	}
}

// takeWithheld returns the entries of a write, after the withheld ones that it continues.
func (a *acknowledgement) takeWithheld(entries []spec.Entry) []spec.Entry {
	earlier := a.withheld
	a.withheld = nil
	if len(earlier) == 0 || len(entries) == 0 || earlier[0].Index+uint64(len(earlier)) != entries[0].Index {
		return entries
	}
	return append(earlier, entries...)
}

// partialWrite names that doubt.
func (d *decoder) partialWrite() string {
	return d.ownAction(fmt.Sprint("write up to ", d.s.unwritten.last.Index))
}

// endPartialWrite settles that doubt if the lines of the current server have reached the index.
func (d *decoder) endPartialWrite() {
	if ack := &d.s.unwritten; ack.isPartial && d.s.end >= ack.last.Index {
		ack.isPartial = false
		conventions.Settle(&d.c.Recording, d.partialWrite())
	}
}

// mayPrecedeReplacement reports whether the line may go on to replace the end of the log in c, and hides the terms that would show the conflict.
func (d *decoder) mayPrecedeReplacement(c *spec.State, last spec.Entry) bool {
	s := d.s
	showsEntry := last.Term != 0 && (d.listsLog() || c.LastTerm == last.Term)
	isUnchanged := c.LastIndex == s.end && c.LastTerm == s.endTerm
	precedesWrite := d.use.showsBefore&spec.HasLastIndex != 0 || isUnchanged && d.l.has(names.Count)
	return precedesWrite && !showsEntry && c.LastIndex <= s.end && last.Index > s.commit
}

// learnLateCopy takes a log that has grown by the last entry of its line for the habit of that action.
func (d *decoder) learnLateCopy(c *spec.State, last spec.Entry) {
	s := d.s
	mayHideLogBefore := !d.c.WholeRun && (d.use.showsBefore&spec.HasLastIndex != 0 || s.writes.endShownIn == 0)
	if c.LastIndex <= s.end || c.LastIndex != last.Index || mayHideLogBefore {
		return
	}
	d.use.showsAfter |= spec.HasLastIndex
	if d.hasGrownHere(c) {
		d.refute(earlyAppend, fmt.Sprintf("has its new entry on this line, so %s shows the log after its step", d.l.title))
	}
}

// hasGrownHere reports whether the log in c ends with an entry that no earlier line, snapshot or leadership of its server has brought.
func (d *decoder) hasGrownHere(c *spec.State) bool {
	s := d.s
	return c.LastIndex > max(s.end, s.writes.reach) && !s.writes.hasSnapshot && s.led < max(c.LastTerm, 1)
}

// excuseEarlyAppend keeps a line whose log lacks its last entry. The first such entry must show on a later line.
func (d *decoder) excuseEarlyAppend(last spec.Entry) {
	s := d.s
	s.end, s.endTerm = last.Index, last.Term
	d.use.showsBefore |= spec.HasLastIndex
	if d.c.appendsPrecede {
		return
	}
	s.owed = last
	why := fmt.Sprintf("%s appends entry %d beside a log without it", d.c.NameOf(s.id), last.Index)
	d.raise(earlyAppend, why+", and no later line shows that entry")
	if d.c.WholeRun && !d.hasExcuse(earlyAppend) { // a missing line could explain any refutation
		d.addExcuse(earlyAppend, conventions.UnwrittenCopy, "server "+why)
	}
}

// confirmEarlyAppend takes a later state c of such a follower. If that has the entry, the action precedes its write.
func (d *decoder) confirmEarlyAppend(c *spec.State) {
	if s := d.s; s.owed.Index != 0 && !d.misses(*c, s.owed) {
		s.owed, d.c.appendsPrecede = spec.Entry{}, true
		conventions.Settle(&d.c.Recording, earlyAppend)
	}
}
