package find

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/story/internal/record"
)

// One server that loses its data catches up, and the cluster has lost nothing. It is different if that server then wins a term
// which was already over, because nobody who remembers that term would vote for it:
//
//	n3: election won, term 2
//	n1, n2 and n3 start without their logs
//	n2: election won, term 1        the relapse
//
// The cluster that it leads has gone on without what was lost.

// mayRelapse reports whether an accident is certain, and is not yet known to have begun a new generation.
func (i *Incident) mayRelapse() bool { return i.Ground != Inferred && !i.newGeneration }

// relapse adds to the accident with which an incarnation began that the server then won a term which was over.
func (q *analysis) relapse(s *server, l *incarnation, accident *Incident) {
	if accident == nil || !accident.mayRelapse() || l.start == nil || l.find(record.WasForced) != nil {
		return
	}
	for _, won := range l.events {
		if won.Kind != record.BecameLeader || won.peer != s || won.Note.Term == 0 {
			continue
		}
		k := slices.IndexFunc(q.leaderships, func(o *leadership) bool {
			return o.group == won.Group && o.from.Note.Term >= won.Note.Term && q.ledBefore(o, l)
		})
		if k < 0 {
			return
		}
		accident.addRelapse(s, q.leaderships[k], won)
		return
	}
}

// ledBefore reports whether a leadership is proved to be older than an incarnation: by the clocks, or because the server had been in
// its term.
func (q *analysis) ledBefore(o *leadership, l *incarnation) bool {
	fell := l.find(record.TermFell)
	wasInTerm := fell != nil && fell.Group == o.group && fell.Note.Of >= o.from.Note.Term && o.from.at() < l.start.at()
	return wasInTerm || q.order(o.from, l.start) == Proved
}

// beginsAnew reports whether the later of two elections is that of a new cluster: both leaders have started empty in between, and
// the term was over already. Servers that draw a new id when they start empty, as in Consul, then form another group.
func beginsAnew(before, after *event) bool {
	startedEmpty := func(election *event) bool {
		leader := cmp.Or(election.peer, election.by)
		return slices.ContainsFunc(leader.timed.between(before.at(), after.at()), func(e *event) bool { return e.Kind == record.FoundNoData })
	}
	wasOver := after.Note.Term > 0 && after.Note.Term <= before.Note.Term
	return before.Group != after.Group && wasOver && startedEmpty(before) && startedEmpty(after)
}

// relapseInNewGroup adds to the accident of a wiped leader that a new cluster followed. The log of the new leader need not show
// that it had any data before.
func (q *analysis) relapseInNewGroup() {
	for _, o := range q.leaderships {
		if o.next == nil || !beginsAnew(o.from, o.next.from) {
			continue
		}
		won := o.next.from
		k := slices.IndexFunc(q.incidents, func(i *Incident) bool {
			between := timeOf(i.From) >= o.from.at() && timeOf(i.From) <= won.at()
			return i.Kind == Wiped && i.Server == o.leader.name && between && i.mayRelapse()
		})
		if k < 0 {
			continue
		}
		q.incidents[k].addRelapse(o.next.leader, o, won)
	}
}

// addRelapse adds to an accident that a server won a term which an earlier leadership had reached.
func (i *Incident) addRelapse(winner *server, earlier *leadership, won *event) {
	relapse := Relapse{Winner: winner.name, Term: won.Note.Term}
	if slices.Contains(i.Relapses, relapse) { // both finders see it if the old leader wins again
		return
	}
	i.relapsed, i.Relapses = true, append(i.Relapses, relapse)
	i.add(Clue{Place: earlier.from.Place, Sign: LedTerm, Number: earlier.from.Note.Term})
	i.cite(won.Place, Wins)
}

// relapsed reports whether any server has won a term that was over.
func (q *analysis) relapsed() bool {
	return slices.ContainsFunc(q.incidents, func(i *Incident) bool { return i.relapsed })
}

// afterRelapse changes the next step of all wiped servers if one of them has begun a cluster anew. No majority may be left
// from which a replaced member could catch up.
func (q *analysis) afterRelapse() {
	if !q.relapsed() {
		return
	}
	for _, i := range q.incidents {
		if i.Kind == Wiped && !i.newGeneration {
			i.Next = Step{Task: FindOldData}
		}
	}
}

// allWiped reports whether every server that the lines name is proved to have lost all its data, and a new cluster began.
func (q *analysis) allWiped() bool {
	kept := func(s *server) bool {
		return !slices.ContainsFunc(q.incidents, func(i *Incident) bool { return i.Kind == Wiped && i.Server == s.name })
	}
	return q.relapsed() && !slices.ContainsFunc(q.servers, kept)
}

// rebuilt returns the accidents of logs that look like several clusters, if a relapse or a new id explains that. Each
// rests on one server's own log.
func (q *analysis) rebuilt() (accidents []*Incident) {
	isNewID := func(i *Incident) bool { return i.Kind == NewID }
	if !q.relapsed() && !slices.ContainsFunc(q.incidents, isNewID) {
		return nil
	}
	return slices.DeleteFunc(q.incidents, func(i *Incident) bool { return !i.Kind.Accident() && i.Kind != Suspected && !isNewID(i) })
}
