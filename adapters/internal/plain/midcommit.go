package plain

import (
	"fmt"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// A handler that logs its request at its end has logged the commit before. This file tells that from a commit that no leader has allowed.

// told is what the lines of its requests have told a follower.
type told struct {
	commit  uint64 // the highest leaderCommit
	allowed uint64 // likewise, as far as its request has reached, or what it has committed as leader
	awaited uint64 // the index that it has committed before such a line

	matchedIn uint64 // the last term in which a request has shown its place in the log
	matched   uint64 // how far those have reached
	shownIn   uint64 // the last term in which a line has shown its commit index
}

// take takes a request that the follower has not refused.
func (t *told) take(m spec.Message) {
	allowed := m.Commit
	if m.Type == spec.AppendEntriesRequest {
		allowed = min(allowed, m.LogIndex+m.Entries)
		if m.Term > t.matchedIn || m.Term == t.matchedIn && m.LogIndex+m.Entries > t.matched {
			t.matchedIn, t.matched = m.Term, m.LogIndex+m.Entries
		}
	}
	t.commit, t.allowed = max(t.commit, m.Commit), max(t.allowed, allowed)
}

// withholdsCommit reports whether the current line has such a commit, and then awaits the request. The machine can thus check that against the
// log before it. An Apply cannot wait, so there the machine must infer the request.
func (d *decoder) withholdsCommit() bool {
	s, step := d.s, d.l.event.Step
	mayShowCommit := step == names.AdvanceCommit || step == names.Apply || step == names.Persist
	if !mayShowCommit || !d.holds(conventions.Requests) || !d.isAction() {
		return false
	}
	c := d.localState()
	defaultTerm(&c, d.termOnLine())
	index := max(c.CommitIndex, s.told.awaited)
	if step != names.Persist && d.l.has(names.Index) {
		index = max(index, d.position(names.Index))
	}
	if !d.commitsEarly(c, index) {
		if step == names.Apply && d.hasWrittenFirst(c) {
			d.hidesRequests()
		}
		return false
	}
	conventions.Settle(&d.c.Recording, d.earlyCommit())
	s.told.awaited = index
	d.raise(d.earlyCommit(), fmt.Sprintf("%s commits entry %d, and neither an earlier request nor its next one lets it", d.c.NameOf(s.id), index))
	if step != names.Apply {
		return true
	}
	if d.learn(conventions.CommitRequests, false); d.needsEntries(c, index) {
		d.hidesRequests()
	}
	return false
}

// hasWrittenFirst reports whether a follower in the state c has its leader's entries, and their handler may have yet to log its request.
func (d *decoder) hasWrittenFirst(c spec.State) bool {
	logsAtEnd := d.s.writes.unansweredIn == 0 // each of its lines has had the answer
	return logsAtEnd && d.mayTakeRequest(c) && d.showsLogEnd() && d.takesEntriesUnasked(c) && d.copiesLeader(c)
}

// earlyCommit names that doubt.
func (d *decoder) earlyCommit() string { return d.ownAction(fmt.Sprint("commit ", d.s.told.awaited)) }

// commitsEarly reports whether a follower in the state c needs a request that has had no line yet, to commit an index. It learns the habit of the action.
func (d *decoder) commitsEarly(c spec.State, index uint64) bool {
	s, u := d.s, d.use
	switch {
	case index <= s.commit, index > d.shared().committed, !d.c.isReadFromStart, !d.mayTakeRequest(c):
	case s.told.awaited != 0, s.unfinished.kind == writing, d.showsLogEnd() && d.takesEntriesUnasked(c),
		d.isRecorded() && s.mustRefuse(): // its last request allows nothing
		return d.copiesLeader(c)
	case d.appliesUnreceived(index): // another goroutine may do that at any time, so there is no habit
		return d.copiesLeader(c)
	case u.commitsFirst == spec.Fails:
	case index <= s.told.allowed:
		u.commitsFirst = spec.Fails
	case index <= s.told.commit && u.commitsFirst == spec.Unknown: // it may have taken leaderCommit beyond the entries of that request
	default:
		u.commitsFirst = spec.Holds
		return (d.needsEntries(c, index) || d.holds(conventions.CommitRequests)) && d.copiesLeader(c)
	}
	return false
}

// needsEntries reports whether that request must bring entries too.
func (d *decoder) needsEntries(c spec.State, index uint64) bool {
	s := d.s
	isOfLeader := index > d.leaderOf(c.CurrentTerm).inherited
	lacksEntry := index > max(s.end, s.writes.reach) || isOfLeader && !s.hasFrom(c.CurrentTerm, index)
	return lacksEntry || d.appliesUnreceived(index) || d.showsLogEnd() && d.takesEntriesUnasked(c)
}

// appliesUnreceived reports whether the line applies an entry that no request so far has brought its server, and shows no log that lacks it.
func (d *decoder) appliesUnreceived(index uint64) bool {
	l, s := d.l, d.s
	isOfLaterTerm := l.number[names.EntryTerm] > max(s.told.matchedIn, s.led, s.endTerm)
	isBeyondLog := index > max(s.end, s.told.matched, s.writes.reach) && s.told.matchedIn == s.term
	return l.event.Step == names.Apply && !d.showsLogEnd() && (isOfLaterTerm || isBeyondLog)
}

// endCommit adds the awaited commit after the line of a message. The doubt stays unless that allows it.
func (d *decoder) endCommit() {
	t := &d.s.told
	if t.awaited == 0 {
		return
	}
	if t.awaited <= t.allowed {
		conventions.Settle(&d.c.Recording, d.earlyCommit())
	}
	d.record(spec.Observe, spec.State{Has: spec.HasCommit, CommitIndex: max(t.awaited, d.s.commit)})
	t.awaited = 0
}
