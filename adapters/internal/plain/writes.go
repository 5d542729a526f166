package plain

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// This file says which entries the log on a line can have, by its values and by the earlier lines of its server. With that, earlylog.go
// tells whether the line is from before its write.

// writes bounds the entries that leaders have brought a server.
type writes struct {
	term        uint64 // the last one in which it may have taken any
	reach       uint64 // the highest index of the requests that it has accepted in that term; [spec.Any] if no line shows that
	end         uint64 // of its log, as shown up to the last of them
	hasSnapshot bool   // one may have brought entries since

	offered      uint64 // the highest index that its requests can have had, by the logs of their senders
	snapshotIn   uint64 // the last term in which a line has passed a snapshot
	unansweredIn uint64 // the last term in which a line without an answer may have brought entries
	arrivedIn    uint64 // the last term in which a leader has received its yes
	arrivedAt    uint64 // the highest index that this yes, or an earlier one, can be for
	blindYesIn   uint64 // the last term in which the machine has let its yes stand for any entry
	endShownIn   uint64 // the last term in which a line has shown the end of the log

	newest spec.Entry // no leader had a later entry at its last request
}

// accept takes the answer m to a request, which is the zero message if no line has shown all of it. end is that of the log.
func (w *writes) accept(m, request spec.Message, end uint64) {
	if m.Type == spec.HeartbeatResponse || request.Type != spec.NoMessage && request.Entries == 0 {
		return
	}
	if m.Has&spec.MsgMatch == 0 {
		m.Match = spec.Any
	}
	if m.Term > w.term {
		w.term, w.reach = m.Term, 0
	}
	w.reach = max(w.reach, m.Match, request.LogIndex+request.Entries)
	w.end, w.hasSnapshot = end, false
}

// hasFrom reports whether the last entries that s has accepted were from the leader of a term, and have reached an index.
func (s *server) hasFrom(term, index uint64) bool {
	return s.writes.term == term && index <= s.writes.reach && s.writes.reach != spec.Any
}

// noteSent takes a request of a leader. One that hides where its entries end may have all of them.
func (s *server) noteSent(m spec.Message) {
	const placed = spec.MsgLogIndex | spec.MsgEntries
	switch {
	case m.Type != spec.AppendEntriesRequest:
	case m.Has&placed != placed:
		s.sentEnd = spec.Any
	case m.Entries > 0:
		s.sentEnd = max(s.sentEnd, m.LogIndex+m.Entries)
	}
}

// entryAt returns an entry of the whole log that s has shown last, and whether that lists it.
func (s *server) entryAt(index uint64) (spec.Entry, bool) {
	i, isListed := slices.BinarySearchFunc(s.log, index, func(e spec.Entry, index uint64) int { return cmp.Compare(e.Index, index) })
	if !isListed {
		return spec.Entry{}, false
	}
	return s.log[i], true
}

// termOfSent returns the term of an entry that s has sent as the leader of a term, or 0 if its lines do not show that.
func (s *server) termOfSent(index, term uint64) uint64 {
	if s.led == term && s.firstOwn != 0 && index >= s.firstOwn {
		return term
	}
	if e, isListed := s.entryAt(index); isListed && s.leads(term) {
		return e.Term
	}
	return 0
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
	if d.listsLog() { // otherwise s has the list of an earlier line
		own, isListed := s.entryAt(e.Index)
		return isListed && lacks(spec.State{LastIndex: e.Index, LastTerm: own.Term}, e)
	}
	outrunsLeader := d.c.WholeRun && d.c.isReadFromStart && s.writes.term == e.Term && c.LastIndex > s.writes.reach // who has not sent so many
	hasOnlyOlderEntries := (d.isNewTerm(e.Term) || outrunsLeader) && s.writes.unansweredIn < e.Term && s.led != 0 && s.led < e.Term
	return hasOnlyOlderEntries && c.LastTerm == 0 && c.LastIndex > e.Index // the write would have removed the rest
}

// showsAllRequestsOf reports whether the trace has every request of a term.
func (d *decoder) showsAllRequestsOf(term uint64) bool {
	leader := d.leaderOf(term)
	return d.c.WholeRun || d.c.Counted && leader != nil && leader.stood == term
}

// isNewTerm reports whether no earlier answer, leadership or snapshot can have given the current server an entry of a term.
func (d *decoder) isNewTerm(term uint64) bool {
	s := d.s
	return d.showsAllRequestsOf(term) && d.c.isReadFromStart && !s.writes.hasSnapshot && term > max(s.led, s.writes.term)
}

// showsWrite reports whether the log in c must be from after the write up to an entry, which it does not miss. A missing line could have brought it.
func (d *decoder) showsWrite(c spec.State, last spec.Entry) bool {
	s, w := d.s, d.s.writes
	showsAllWrites := d.c.WholeRun || d.c.Complete && w.term != 0 && w.endShownIn != 0
	if d.writesNothing(last) {
		return false
	}
	before, knowsEnd := w.end, !w.hasSnapshot
	if s.led >= max(w.term, 1) || !d.c.isReadFromStart { // a leader may append without a line
		before, knowsEnd = s.end, knowsEnd && s.led < w.endShownIn
	}
	hasGrown := showsAllWrites && knowsEnd && last.Index > max(before, w.reach)
	hasDroppedOwnEntries := s.led > w.term && d.isNewTerm(last.Term) && c.LastIndex < s.end
	return hasGrown || c.LastIndex == last.Index && (hasDroppedOwnEntries || d.isNewTerm(c.LastTerm))
}

// writesNothing reports whether the current line has no entries between its prevLogIndex and the last one that it accepts.
func (d *decoder) writesNothing(last spec.Entry) bool {
	return last.Index == 0 || d.l.has(names.PrevIndex) && d.position(names.PrevIndex) >= last.Index
}

// followOffers looks for a log that is longer than any earlier request explains. The line of its handler then follows the write, even if
// it does not show which entries have arrived.
func (d *decoder) followOffers(x *exchange) {
	s, leader := d.s, x.peer
	if x.request != spec.AppendEntriesRequest {
		return
	}
	sendsAnswer := d.l.event.Response && d.l.event.Sends
	if sendsAnswer && (d.isRecorded() || d.isAction() && d.showsLogEnd()) { // a server writes before it sends its answer
		conventions.NoteLogAfterWrite(&d.c.Recording)
	}
	if d.l.event.Receives && d.l.isAfterStep && d.showsLogEnd() {
		conventions.NoteLogAfterWrite(&d.c.Recording)
	}
	if !d.l.event.Receives || !d.isRecorded() {
		return
	}
	if s.end > max(s.writes.offered, s.lastSnapshot, s.recorded.snapshot.Index) && s.led == 0 && !s.writes.hasSnapshot && d.c.isReadFromStart {
		conventions.NoteLogAfterWrite(&d.c.Recording)
	}
	if x.result == spec.Fails && !d.l.hasFlagOfVote { // it writes nothing, whenever it is logged
		return
	}
	if s.writes.offered = max(s.writes.offered, d.highestOffer(leader)); !leader.leads(d.messageTerm()) && x.result != spec.Fails {
		s.writes.offered = spec.Any
	}
}

// followNewestEntry is [decoder.followOffers] for a handler that may hide its request. It looks for an entry that no leader had at
// the last such line. was is the whole state before this one.
func (d *decoder) followNewestEntry(was recordedState) {
	l, s, newest := d.l, d.s, &d.s.writes.newest
	if l.event.Step != names.AppendEntries || !l.event.Receives || l.event.Response || l.result == spec.Fails || !d.isAction() {
		return
	}
	isNewer := s.endTerm > newest.Term || s.endTerm == newest.Term && s.end > newest.Index
	isFromLeader := (s.end != was.end || s.endTerm != was.endTerm) && s.led < s.endTerm && d.leaderOf(s.endTerm) != nil
	hasOtherSource := d.c.earlyHandler != "" || d.c.logsOnEntry || was.hasLabel || was.isOutdated || s.writes.hasSnapshot || !d.c.isReadFromStart || !d.knowsOrder()
	if isNewer && isFromLeader && !hasOtherSource {
		conventions.NoteLogAfterWrite(&d.c.Recording)
	}
	*newest = spec.Entry{Term: d.shared().highestTerm, Index: spec.Any}
	requests := d.uses["ClientRequest"]
	if leader := d.leaderOf(newest.Term); leader != nil && requests != nil && requests.showsBefore == 0 { // otherwise its log may lack a batch
		newest.Index = d.highestOffer(leader)
	}
}

// highestOffer returns the highest index that a request of a leader can have now.
func (d *decoder) highestOffer(leader *server) uint64 {
	if u := d.uses["ClientRequest"]; leader.endTerm < leader.term || u == nil || u.showsBefore != 0 { // its last entry may be on no line yet
		return leader.end + 1
	}
	return leader.end
}
