package story

import (
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// One server that loses its data catches up, and the cluster has lost nothing. It is different if that server then wins a term
// which was already over, because nobody who remembers that term would vote for it:
//
//	n3: election won, term 2
//	n1, n2 and n3 start without their logs
//	n2: election won, term 1        the relapse
//
// The cluster that it leads has gone on without what was lost.

// relapse adds to the accident with which a life began that the server then won a term which was over.
func (q *analysis) relapse(s *server, l *life, accident *Incident) {
	if accident == nil || accident.Ground == Inferred || accident.newGeneration || l.start == nil || l.find(wasForced) != nil {
		return
	}
	for _, won := range l.events {
		if won.kind != becameLeader || won.peer != s || won.note.Term == 0 {
			continue
		}
		k := slices.IndexFunc(q.leaderships, func(o *leadership) bool {
			return o.group == won.group && o.from.note.Term >= won.note.Term && q.ledBefore(o, l)
		})
		if k < 0 {
			return
		}
		accident.relapsed = true
		accident.predicate += fmt.Sprintf(". It then won %s %d, which was already over: the cluster that it leads lacks what was lost", q.word, won.note.Term)
		accident.cite(q.leaderships[k].from.Place, fmt.Sprintf("the earlier leader of %s %d", q.word, q.leaderships[k].from.note.Term))
		accident.cite(won.Place, "wins")
		return
	}
}

// ledBefore reports whether a leadership is proved to be older than a life: by the clocks, or because the server had been in
// its term.
func (q *analysis) ledBefore(o *leadership, l *life) bool {
	fell := l.find(termFell)
	wasInTerm := fell != nil && fell.group == o.group && fell.note.Of >= o.from.note.Term && o.from.Time < l.start.Time
	return wasInTerm || q.order(o.from, l.start) == Proved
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
			i.Next, i.repair = findOldData, spec.NoRepair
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

// rebuilt returns the accidents of logs that look like several clusters, if a relapse explains that. Each rests on
// one server's own log.
func (q *analysis) rebuilt() (accidents []*Incident) {
	if !q.relapsed() {
		return nil
	}
	return slices.DeleteFunc(q.incidents, func(i *Incident) bool { return !i.Kind.Accident() })
}
