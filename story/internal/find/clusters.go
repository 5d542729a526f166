package find

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// This file finds what happens to a cluster as a whole: its servers are emptied together, or other servers take its place.
// No server's own log shows either, and neither is fixed by replacing one member.

// emptiedTogether changes the accident of a wiped server if most servers were without their data at the same time. No majority is
// then left from which it could catch up.
func (q *analysis) emptiedTogether() {
	for _, i := range q.incidents {
		if i.Kind != Wiped || i.newGeneration || i.Next.Repair == spec.NoRepair {
			continue
		}
		s := q.named[i.Server]
		own := s.emptyRestartNear(timeOf(i.From))
		if own == nil {
			continue
		}
		empty := map[*server]bool{s: true}
		var others []string
		for _, other := range q.servers {
			if start := other.emptyRestartNear(timeOf(i.From)); other != s && start != nil && wereDownTogether(own, start) {
				empty[other], others = true, append(others, other.name)
			}
		}
		if others == nil || !q.majority(timeOf(i.From), func(s *server) bool { return empty[s] }) {
			continue
		}
		i.EmptyToo = others
		i.Next = Step{Task: FindOldData}
		i.relapsed = i.relapsed || len(empty) == len(q.servers) && len(q.servers) > 2
	}
}

// emptyRestartNear returns the start of a process that finds no data at about an instant, after an earlier one has run; or nil.
func (s *server) emptyRestartNear(t instant) *event {
	all := s.split()
	for k, l := range all {
		ranBefore := k > 1 || k == 1 && len(all[0].events) > 0
		if empty := l.find(record.FoundNoData); ranBefore && empty != nil && empty.at().distanceTo(t) <= limit.Joining {
			return l.start
		}
	}
	return nil
}

// wereDownTogether reports whether two servers start so that the first cannot have caught up before the other ended.
func wereDownTogether(a, b *event) bool {
	if a.at() > b.at() {
		a, b = b, a
	}
	return b.at().since(a.at()) <= limit.Preamble || b.Proof.Known() && timeOf(b.Proof) <= a.at() && a.by.contacts(a.at(), b.at()) == nil
}

// replacedCluster opens an incident if the logs of some servers end, and all others then start empty and elect a leader without them.
func (q *analysis) replacedCluster() {
	var old, fresh []*server
	var first *event // the earliest empty start of a fresh server
	for _, s := range q.servers {
		if start := s.foundingStart(); start != nil && q.beginsAfterOthers(s) {
			fresh, first = append(fresh, s), earlier(first, start)
		} else if s.log != nil {
			old = append(old, s)
		}
	}
	leader := slices.IndexFunc(q.leaderships, func(o *leadership) bool { return slices.Contains(fresh, o.leader) })
	areEnough := 2*len(fresh) > len(old) // a few may be members that were added, or whose clocks are ahead
	tookOver := leader >= 0 && len(old) > 0 && areEnough
	if !tookOver || knowEachOther(old, fresh) || slices.ContainsFunc(q.incidents, (*Incident).LossIfTrue) {
		return
	}
	if !q.mayHaveHeldData(old, fresh) { // they only started first, and the next lines of their logs have not arrived
		return
	}
	if !slices.ContainsFunc(fresh, (*server).mayBeFounder) { // they have joined the old ones, whose logs only end early
		return
	}
	last := slices.MaxFunc(old, func(a, b *server) int { return cmp.Compare(timeOf(a.log.Last), timeOf(b.log.Last)) })
	if timeOf(last.log.Last) > first.at().plus(limit.ClockSlack) {
		return
	}
	i := q.newGeneration(Wiped, first, Proved)
	i.Detail = Replacement{OldEnd: last.log.Last}
	i.Next.Task, q.replaced = FindOldData, true
	i.cite(last.log.Last, EndsOldCluster)
	i.cite(first.Place, StartsEmpty)
	i.cite(q.leaderships[leader].from.Place, LeadsNewCluster)
}

// mayHaveHeldData reports whether some old servers had data when their logs began, or a leader that is none of the fresh ones.
func (q *analysis) mayHaveHeldData(old, fresh []*server) bool {
	return slices.ContainsFunc(old, func(s *server) bool { return s.foundingStart() == nil }) ||
		slices.ContainsFunc(q.leaderships, func(o *leadership) bool { return !slices.Contains(fresh, o.leader) })
}

// mayBeFounder is false for a server whose own log says that it has joined a cluster that was there before.
func (s *server) mayBeFounder() bool {
	return !slices.ContainsFunc(s.own, func(e *event) bool { return e.Kind == record.Added && e.peer == nil })
}

// foundingStart returns the line in which the first process of a log finds no data, or nil.
func (s *server) foundingStart() *event {
	if all := s.split(); s.log != nil && len(all) > 1 && len(all[0].events) == 0 {
		return all[1].find(record.FoundNoData)
	}
	return nil
}

// beginsAfterOthers reports whether the log of some server has ended before that of s begins.
func (q *analysis) beginsAfterOthers(s *server) bool {
	return slices.ContainsFunc(q.servers, func(other *server) bool {
		if other == s || other.log == nil {
			return false
		}
		begins := timeOf(s.log.First)
		beganEarlier := timeOf(other.log.First) < begins.minus(limit.ClockSlack)
		hasEnded := timeOf(other.log.Last) != 0 && timeOf(other.log.Last) <= begins.plus(limit.ClockSlack)
		return beganEarlier && hasEnded
	})
}

// knowEachOther reports whether a line of one of some servers is about one of some others, or the other way round.
func knowEachOther(a, b []*server) bool {
	names := func(writers, peers []*server) bool {
		return slices.ContainsFunc(writers, func(s *server) bool {
			return slices.ContainsFunc(s.own, func(e *event) bool { return slices.Contains(peers, e.peer) })
		})
	}
	return names(a, b) || names(b, a)
}
