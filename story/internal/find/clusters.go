package find

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// This file finds what happens to a cluster as a whole: its servers are emptied together, other servers take its place, or it is
// joined to another cluster. No server's own log shows any of these, and none is mended by replacing one member.

// emptiedTogether changes the accident of a wiped server if most servers were without their data at the same time. No majority is
// then left from which it could catch up.
func (q *analysis) emptiedTogether() {
	for _, i := range q.incidents {
		if i.Kind != Wiped || i.newGeneration || i.Next.Repair == spec.NoRepair {
			continue
		}
		s := q.named[i.Server]
		own := s.emptyRestartNear(i.From.Time)
		if own == nil {
			continue
		}
		empty := map[*server]bool{s: true}
		var others []string
		for _, other := range q.servers {
			if start := other.emptyRestartNear(i.From.Time); other != s && start != nil && wereDownTogether(own, start) {
				empty[other], others = true, append(others, other.name)
			}
		}
		if others == nil || !q.majority(i.From.Time, func(s *server) bool { return empty[s] }) {
			continue
		}
		i.EmptyToo = others
		i.Next = Step{Task: FindOldData}
		i.relapsed = i.relapsed || len(empty) == len(q.servers) && len(q.servers) > 2
	}
}

// emptyRestartNear returns the start of a process that finds no data at about an instant, after an earlier one has run; or nil.
func (s *server) emptyRestartNear(t int64) *event {
	all := s.split()
	for k, l := range all {
		ranBefore := k > 1 || k == 1 && len(all[0].events) > 0
		if empty := l.find(record.FoundNoData); ranBefore && empty != nil && limit.Span(max(empty.Time-t, t-empty.Time)) <= limit.Joining {
			return l.start
		}
	}
	return nil
}

// wereDownTogether reports whether two servers start so that the first cannot have caught up before the other ended.
func wereDownTogether(a, b *event) bool {
	if a.Time > b.Time {
		a, b = b, a
	}
	return limit.Span(b.Time-a.Time) <= limit.Preamble || b.Proof.Known() && b.Proof.Time <= a.Time && a.by.contacts(a.Time, b.Time) == nil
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
	tooFew := 2*len(fresh) <= len(old) // they may be members that were added, or whose clocks are ahead
	if leader < 0 || len(old) == 0 || tooFew || knowEachOther(old, fresh) || slices.ContainsFunc(q.incidents, (*Incident).LossIfTrue) {
		return
	}
	if !q.mayHaveHeldData(old, fresh) { // they only started first, and the next lines of their logs have not arrived
		return
	}
	last := slices.MaxFunc(old, func(a, b *server) int { return cmp.Compare(a.log.Last.Time, b.log.Last.Time) })
	if last.log.Last.Time > first.Time+int64(limit.ClockSlack) {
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
		return other != s && other.log != nil && other.log.Last.Time != 0 && other.log.Last.Time <= s.log.First.Time+int64(limit.ClockSlack) &&
			other.log.First.Time < s.log.First.Time-int64(limit.ClockSlack)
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

// mergedClusters opens an incident if a server is added to one cluster while it leads another. Raft takes two entries with the same
// index and term for equal, so one log then overwrites the other, or the two are mixed.
// The log of the other cluster's leader may be missing, so an earlier leader that still has its data shows the same.
func (q *analysis) mergedClusters() {
	if !q.findMerger((*server).leadershipAt, false) {
		q.findMerger((*server).leadershipBefore, true)
	}
}

// findMerger reports whether it has opened the incident. led returns the leadership of an added server, or nil.
func (q *analysis) findMerger(led func(s *server, add *event) *leadership, ended bool) bool {
	for _, s := range q.servers {
		for _, add := range s.members {
			if !s.isNewTo(add) {
				continue
			}
			o := led(s, add)
			if o == nil || !s.ledStrangers(o, add) {
				continue
			}
			own := o.from
			i := q.open(Merged, s, add.Place, Proved)
			if !s.adds(add.by) && q.unordered(own, add) {
				i.assumed = assume.List{{Kind: assume.ClocksAgree}}
			}
			i.Detail = Merger{AddedBy: add.by.name, LedEarlier: ended}
			i.Next.Task = CopyBothClusters
			i.cite(own.Place, LeadsOthers)
			i.cite(add.Place, AddsIt)
			return true // the other additions belong to the same join
		}
	}
	return false
}

// isNewTo reports whether another server adds this one in a line, and no line shows that it was removed before.
func (s *server) isNewTo(add *event) bool {
	return add.Kind == record.Added && add.by != s && add.Time != 0 && !add.replayed() && !s.wasRemovedBefore(add)
}

// leadershipAt returns the leadership that the server's own log shows at the time of a line, or nil.
func (s *server) leadershipAt(line *event) *leadership {
	for _, o := range s.leaderships {
		lasts := (o.left == nil || o.left.Time >= line.Time-int64(limit.ClockSlack)) && !s.starts.anyBetween(o.from.Time, line.Time)
		if o.from.by == s && o.from.Time < line.Time && lasts {
			return o
		}
	}
	return nil
}

// leadershipBefore returns a leadership that the server's own log shows before it is added, or nil. It must have kept its data
// ever since. And the one that adds it must have led in the same term, which two members of one cluster never do.
func (s *server) leadershipBefore(add *event) *leadership {
	for _, o := range s.leaderships {
		emptied := slices.ContainsFunc(s.own, func(e *event) bool { return e.Kind == record.FoundNoData && e.Time > o.from.Time })
		sameTerm := func(other *leadership) bool { return other.from.Note.Term == o.from.Note.Term && o.from.Note.Term != 0 }
		if o.from.by == s && o.from.Time < add.Time && !emptied && slices.ContainsFunc(add.by.leaderships, sameTerm) {
			return o
		}
	}
	return nil
}

// ledStrangers reports whether a leadership was of another cluster than the one that adds the server. Both must have followers,
// and the two sides must have had nothing to do with each other.
func (s *server) ledStrangers(o *leadership, add *event) bool {
	before := add.Time - int64(limit.ClockSlack)
	if !s.runsAt(o.from.Time, before) {
		return false
	}
	own, theirs := s.peersUntil(before), append(add.by.peersUntil(before), add.by)
	// A log that begins after its server's election need not name a follower. Then it is enough that each leader adds the other.
	electionUnseen := !slices.ContainsFunc(add.by.leaderships, func(o *leadership) bool { return o.from.by == add.by && o.from.Time <= add.Time })
	bothHaveFollowers := len(own) > 0 && (len(theirs) > 1 || electionUnseen && s.adds(add.by))
	acquainted := slices.Contains(theirs, s) || slices.ContainsFunc(own, func(peer *server) bool { return slices.Contains(theirs, peer) })
	return bothHaveFollowers && !acquainted
}

// adds reports whether the log of a server shows that it adds another one to its cluster.
func (s *server) adds(other *server) bool {
	return slices.ContainsFunc(s.own, func(e *event) bool { return e.Kind == record.Added && e.peer == other && !e.replayed() })
}

func (s *server) wasRemovedBefore(line *event) bool {
	return slices.ContainsFunc(s.members.between(0, line.Time), (*event).removes)
}

// peersUntil returns the other servers that the log of a server names up to an instant.
func (s *server) peersUntil(t int64) (peers []*server) {
	for _, e := range s.timed.between(0, t) {
		if e.peer != nil && e.peer != s && e.Kind != record.NamedError && !slices.Contains(peers, e.peer) {
			peers = append(peers, e.peer)
		}
	}
	return peers
}
