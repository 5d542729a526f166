package plain

import (
	"fmt"
	"strings"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// A leader may log each ClientRequest of a batch before it writes them, and may send an entry before it logs that. One that loses its
// entries, or a follower that invents one, writes the same lines. So a later log of that leader must show them.

// queueRequest takes the log out of the state c of such a request, since it lacks the entry before this index.
func (d *decoder) queueRequest(c *spec.State, index uint64) {
	d.l.setText(names.Log, "")
	d.excuse(c, logEnd)
	d.awaitEntry(d.s, index-1, fmt.Sprintf("%s takes entry %d beside a log that lacks the one before it, and no later line shows that", d.c.NameOf(d.s.id), index))
}

// skipPartOfBatch takes the log out of a leader's line, if that has written only the first entries of such a batch. Those still reach the machine.
func (d *decoder) skipPartOfBatch() {
	l, s := d.l, d.s
	if s.queued.Index == 0 || !d.listsLog() || l.role != spec.Leader || !s.leads(d.termOnLine()) {
		return
	}
	end := d.endOnLine()
	hasOnlyGrown := strings.HasPrefix(l.text(names.Log), strings.TrimSuffix(s.logText, "]"))
	hasBegun := s.writesBatch || !d.keepsLog()
	if end >= s.end || !hasOnlyGrown || !hasBegun || d.usesEntryAfter(end) {
		return
	}
	c := inTerm(s.term)
	d.readLog(&c)
	c.LastIndex, c.LastTerm = s.end, s.endTerm
	d.record(spec.Observe, c)
	l.setText(names.Log, "")
	d.awaitEntry(s, s.end, fmt.Sprintf("%s has taken entry %d, and no later log of that leader shows it", d.c.NameOf(s.id), s.end))
	s.writesBatch = true
}

// usesEntryAfter reports whether a leader sends or commits an entry after an index on the current line, or has committed one.
func (d *decoder) usesEntryAfter(index uint64) bool {
	var sent spec.Message
	if d.l.event.IsMessage() {
		sent, _ = d.request(spec.AppendEntriesRequest, d.s.id, d.s.id)
	}
	return max(sent.LogIndex+sent.Entries, d.position(names.Commit), d.shared().committed) > index
}

// testLeadersEntries doubts a whole state whose log is ahead of its leader's, as the rules do among states. The machine would assume an append without a line.
func (d *decoder) testLeadersEntries() {
	s, leader := d.s, d.leaderOf(d.s.endTerm)
	if leader == nil || s.end <= leader.end || !leader.leads(s.endTerm) {
		return
	}
	requests := d.uses["ClientRequest"]
	showsEachAppend := requests != nil && requests.showsBefore == 0 && leader.endTerm == leader.term && !leader.recorded.isOutdated // its no-op needs no line
	hasUnnamedRequests := d.hasMereLabel() && d.c.Conventions.Denies(conventions.Requests)                                          // a named one shows what the leader has
	if d.c.WholeRun && d.knowsOrder() && !d.c.logsEarly && (showsEachAppend || hasUnnamedRequests) {
		d.awaitEntry(leader, s.end, fmt.Sprintf("%s has entry %d of term %d, which no line of its leader %s has shown", d.c.NameOf(s.id), s.end, s.endTerm, d.c.NameOf(leader.id)))
	}
}

// testOwnEntries is [decoder.testLeadersEntries] at a later line of the leader, whose log still lacks the entry. No habit of logging explains
// that, unless it is the line of the append.
func (d *decoder) testOwnEntries() {
	s := d.s
	mayAppend := d.l.event.Step == names.ClientRequest || d.l.event.Step == names.Append
	if !d.c.WholeRun || !d.c.Counted || mayAppend || !d.showsLogEnd() {
		return
	}
	for _, follower := range d.c.servers {
		if follower.endTerm == s.term && follower.end > s.end {
			d.raise("entry ahead", fmt.Sprintf("%s leads term %d without entry %d of that term, which %s has shown",
				d.c.NameOf(s.id), s.term, follower.end, d.c.NameOf(follower.id)))
		}
	}
}

// awaitEntry prevents a pass until the log of a leader shows the entry of its term at an index.
func (d *decoder) awaitEntry(leader *server, index uint64, why string) {
	if leader.queued.Term != leader.term {
		leader.queued, leader.writesBatch = spec.Entry{Term: leader.term}, false
	}
	leader.queued.Index = max(leader.queued.Index, index)
	d.raise(d.awaitedEntries(leader), why)
}

// awaitedEntries names that doubt.
func (d *decoder) awaitedEntries(leader *server) string {
	return fmt.Sprint("requests of term ", leader.queued.Term, " of ", d.c.NameOf(leader.id))
}

// confirmQueued takes a later state c of that server, which shows the end of its log.
func (d *decoder) confirmQueued(c *spec.State) {
	if s := d.s; s.queued.Index != 0 && !lacks(*c, s.queued) {
		conventions.Settle(&d.c.Recording, d.awaitedEntries(s))
		s.queued, s.writesBatch = spec.Entry{}, false
	}
}
