package plain

import (
	"fmt"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/internal/hidden"
	"github.com/tracecheck/tracecheck/spec"
)

// A leader may log a ClientRequest while its entry still waits in a queue, and may send an entry before it logs that. One that loses its
// entries, or a follower that invents one, writes the same lines. So a later log of that leader must show them.

// queue has the requests of a leader that no log has shown yet.
type queue struct {
	last    spec.Entry // of the last one
	written uint64     // where the log on its line ends
}

// queueRequest lets the entries of the last step wait. That is a ClientRequest whose log ends before them, at written.
func (d *decoder) queueRequest(a *spec.Action, written uint64) {
	s := d.s
	hidden.SetBasis(a, hidden.Queued)
	a.Index, s.queue = written, queue{spec.Entry{Index: s.end, Term: s.term}, written}
	if d.use.followsWrite() {
		d.awaitEntry(s, s.end, fmt.Sprintf("%s takes entry %d beside a log without it, and an earlier ClientRequest shows its entry", d.c.NameOf(s.id), s.end))
	}
}

// writeQueue adds that the waiting entries may be written by now. They must be if the current line is a request that takes the index of one,
// or if it hides the log with which its server steps down, and no line has lacked them.
func (d *decoder) writeQueue() {
	l, s, last := d.l, d.s, d.s.queue.last
	if last.Index == 0 {
		return
	}
	stepsDown := d.termOnLine() > last.Term || l.event.Step.Topic() == names.OfRole
	reusesIndex := !stepsDown && l.event.Step == names.ClientRequest && d.position(names.Index) > 0 && d.position(names.Index) <= last.Index
	written := spec.State{Has: logEnd, LastIndex: last.Index, LastTerm: last.Term}
	switch {
	case reusesIndex && s.queued.Index != 0: // a line has lacked the entry, so this is no second line of its request
		d.add(spec.Observe).After, s.queue = written, queue{}
		d.add(spec.Observe).After = spec.State{Has: spec.HasLastIndex, LastIndex: d.position(names.Index) - 1}
	case reusesIndex && d.endOnLine() < last.Index, stepsDown && s.end == last.Index && !d.showsLogEnd():
		d.add(spec.Observe).After, s.queue = written, queue{}
	case s.end < last.Index:
		a := d.add(spec.Observe)
		hidden.SetBasis(a, hidden.Queued)
		a.After, a.Index, s.end, s.endTerm = written, s.end, last.Index, last.Term
	}
}

// followQueue takes a later state c of that server, which shows the end of its log.
func (d *decoder) followQueue(c *spec.State) {
	s, q, step := d.s, d.s.queue, d.l.event.Step
	mayRemoveEntries := step == names.Truncate || step == names.Persist || step.Topic() == names.OfProcess
	switch {
	case q.last.Index == 0:
	case !lacks(*c, q.last), mayRemoveEntries && !s.leads(q.last.Term), step.Topic() == names.OfProcess:
		s.queue = queue{}
	case s.leads(q.last.Term):
		d.awaitEntry(s, q.last.Index, fmt.Sprintf("%s has taken entry %d, and no later log of that leader shows it", d.c.NameOf(s.id), q.last.Index))
	default:
		if s.queue = (queue{}); c.LastIndex == q.written && c.LastTerm <= q.last.Term && d.isAction() { // otherwise a later leader has replaced it
			d.raise("lost request", fmt.Sprintf("%s has taken entry %d in term %d, and steps down without it", d.c.NameOf(s.id), q.last.Index, q.last.Term))
		}
	}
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
	if d.c.WholeRun && !d.c.logsEarly && (showsEachAppend || hasUnnamedRequests) {
		d.awaitOriginal(leader)
	}
}

// testCreatedEntry is [decoder.testLeadersEntries] for the Append of a command. A leader's no-op needs no line, but each of its commands has one.
func (d *decoder) testCreatedEntry() {
	l, s := d.l, d.s
	if l.event.Step != names.Append || !d.isAction() {
		return
	}
	last := s.appended.last
	listsCommand := last.Kind == spec.Command && last.Term == s.term && last.Index == s.end
	if !listsCommand && (!l.hasCommand() || l.number[names.EntryTerm] != s.term) {
		return
	}
	leader := d.leaderOf(s.term)
	if leader != nil && leader.leads(s.term) && leader.firstOwn != 0 && leader.hidEntryIn != s.term && s.end > leader.end {
		d.awaitOriginal(leader)
	}
}

// hideEntry takes the append of a leader that shows neither an index nor its log. That may be any entry which a follower shows.
func (d *decoder) hideEntry() {
	if s := d.s; !d.showsLogEnd() && s.queue.last.Index == 0 {
		s.hidEntryIn = s.term
		d.confirmQueued(&spec.State{LastIndex: s.queued.Index, LastTerm: s.queued.Term})
	}
}

// awaitOriginal prevents a pass until the leader has shown the last entry of the current server. So it needs no order of their lines.
func (d *decoder) awaitOriginal(leader *server) {
	s := d.s
	d.awaitEntry(leader, s.end, fmt.Sprintf("%s has entry %d of term %d, which no line of its leader %s has shown", d.c.NameOf(s.id), s.end, leader.term, d.c.NameOf(leader.id)))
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
		leader.queued = spec.Entry{Term: leader.term}
	}
	if index > leader.queued.Index { // a later log may show the earlier entries
		conventions.Settle(&d.c.Recording, d.awaitedEntries(leader))
		leader.queued.Index = index
	}
	d.raise(d.awaitedEntries(leader), why)
}

// awaitedEntries names that doubt.
func (d *decoder) awaitedEntries(leader *server) string {
	return fmt.Sprint("requests of term ", leader.queued.Term, " of ", d.c.NameOf(leader.id))
}

// confirmQueued takes a later state c of that server, which shows the end of its log.
func (d *decoder) confirmQueued(c *spec.State) {
	s := d.s
	mayBeReplaced := c.LastTerm > s.queued.Term && !d.listsLog()
	if s.queued.Index != 0 && !d.misses(*c, s.queued) && !mayBeReplaced {
		conventions.Settle(&d.c.Recording, d.awaitedEntries(s))
		s.queued = spec.Entry{}
	}
}
