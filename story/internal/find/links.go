package find

import (
	"cmp"
	"slices"
	"sort"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// Contact belongs to a pair of servers, and has a direction. Say that the link between the leader n1 and n2 is cut:
//
//	n1: failed to heartbeat to n2         a link failure of n1 to n2 begins
//	n2: heartbeat timeout, campaigning
//	n3: rejecting vote request from n2    so n2 reaches n3: one link is cut, and n2 is not back
//	n1: failed to heartbeat to n2
//	n1: pipelining replication to n2      only this ends it
//
// Had n1 itself rejected that request, the link would work in one direction.

// linkFailure is a series of complaints of one server about another, which it does not reach in between.
type linkFailure struct {
	events
	by, peer *server
	until    instant // the time of its last line
}

func (b *linkFailure) from() instant { return b.events[0].at() }

// silent reports whether no error of a link failure shows an answer, such as a refused connection, or names a setting.
func (b *linkFailure) silent() bool {
	return !slices.ContainsFunc(b.events, func(e *event) bool {
		return e.Note.Cause == spec.Refused || e.Note.Cause == spec.Unanswered || settingTasks[e.Note.Cause] != NoTask
	})
}

// answered reports whether a line shows that a request of its writer got through. Other contact only shows that it
// received one.
func (e *event) answered() bool { return e.Note.Kind == spec.Reaches || e.Note.Kind == spec.Replicates }

// findLinkFailures divides the complaints that no incident explains by pairs of servers.
func (q *analysis) findLinkFailures() {
	for _, s := range q.servers {
		open := make(map[*server]*linkFailure)
		for _, e := range s.lost {
			if e.Kind != record.LostPeer || e.explained() {
				continue
			}
			b := open[e.by]
			if b == nil || b.endedBefore(e) {
				b = &linkFailure{by: e.by, peer: s}
				open[e.by] = b
				s.failures = append(s.failures, b)
				e.by.failuresTo[s] = append(e.by.failuresTo[s], b)
			}
			b.events = append(b.events, e)
			b.until = max(b.until, e.until())
		}
	}
}

// endedBefore reports whether a complaint begins a new failure.
func (b *linkFailure) endedBefore(complaint *event) bool {
	wentQuiet := complaint.at().since(b.until) > limit.Quiet+limit.Overlooked
	gotThrough := func(line *event) bool { return line.by == b.by && line.answered() }
	return wentQuiet || slices.ContainsFunc(b.peer.reached.between(b.latest().at(), complaint.at()), gotThrough)
}

// failureTo returns the first link failure of the server to another that lasts at some time in a stretch, or nil.
func (s *server) failureTo(peer *server, from, to instant) *linkFailure {
	all := s.failuresTo[peer] // they follow each other
	if k := sort.Search(len(all), func(k int) bool { return all[k].until >= from }); k < len(all) && all[k].from() <= to {
		return all[k]
	}
	return nil
}

// apart reports whether either of two servers complains of the other in a stretch.
func apart(a, b *server, from, to instant) bool {
	return a.failureTo(b, from, to) != nil || b.failureTo(a, from, to) != nil
}

// time returns the time of an event, or 0 for nil.
func (e *event) time() instant {
	if e == nil {
		return 0
	}
	return e.at()
}

// other returns the second server of a line about two.
func (e *event) other(s *server) *server {
	if e.by == s {
		return e.peer
	}
	return e.by
}

// contacts returns the lines in a stretch which show the server in contact with one that they name.
func (s *server) contacts(from, to instant) events {
	all := slices.Concat(s.heard.between(from, to), s.reached.between(from, to))
	all = slices.DeleteFunc(all, func(e *event) bool { return e.other(s) == nil || e.other(s) == s })
	all.sort()
	return all
}

// links finds the faults of links, as opposed to those of servers.
func (q *analysis) links() {
	q.findLinkFailures()
	for _, s := range q.servers {
		for _, b := range s.failures {
			if b.silent() && !b.events[0].explained() {
				_ = q.allLinksCut(b) || q.partlyCut(b) || q.idleLinkCut(b)
			}
		}
	}
	for _, s := range q.servers {
		for _, b := range s.failures {
			b.dropPartialContact()
		}
	}
}

// aloneAround returns the lines in which a server lacks a leader during a link failure to it, since it last heard from anybody.
func (s *server) aloneAround(b *linkFailure) events {
	from := b.from().minus(limit.Quiet)
	if heard := s.heard.between(from, b.from()); len(heard) > 0 {
		from = timeOf(heard.last()) + 1
	}
	first := s.alone.between(from, b.until).first()
	if first == nil {
		return nil
	}
	return s.alone.between(first.at(), s.aloneUntil(first, cmp.Or(s.heard.after(first.at().plus(limit.Round)).first().time(), forever)))
}

// partlyCut opens an incident if a server lost its leader, and yet its very first request for votes arrived somewhere.
func (q *analysis) partlyCut(b *linkFailure) bool {
	leader, s := b.by, b.peer
	alone := s.aloneAround(b)
	if len(alone) == 0 || s.cutFrom(leader, alone[0].at()) || s.absentBetween(alone[0].at(), b.until) || leadershipOf([]*server{leader}, alone[0].at()) == nil {
		return false
	}
	first := alone[0]
	lasts := max(b.until, timeOf(alone.last())).since(first.at()) >= limit.Overlooked && timeOf(alone.last()).since(first.at()) >= limit.Round
	if !lasts {
		return false
	}
	var third *event
	for _, e := range s.reached.between(first.at().minus(limit.Waking), first.at().plus(limit.ClockSlack)) {
		switch {
		case e.answered():
		case e.by == leader && timeOf(alone.last()).since(e.at()) < limit.MinRest: // it is alone no longer, so the link may have healed
		case e.by == leader:
			i := q.openLink(OneWay, b, min(b.from(), first.at()))
			i.Detail = OneWayLink{}
			i.Next.Task = CheckFirewall
			i.cite(e.Place, GetsRequest)
			return true
		case !apart(s, e.by, first.at(), b.until) && !apart(leader, e.by, first.at(), b.until):
			third = cmp.Or(third, e)
		}
	}
	if third == nil {
		return false
	}
	i := q.linkCut(b, min(b.from(), first.at()))
	i.Detail = DeadLink{Third: third.by.name}
	i.cite(third.Place, StillHearsIt)
	return true
}

// idleLinkCut opens an incident if two servers lost each other, and nobody else had any trouble with either.
func (q *analysis) idleLinkCut(b *linkFailure) bool {
	x, y := b.by, b.peer
	from, to := b.from().minus(limit.Overlooked), min(b.until, b.from().plus(limit.Quiet))
	reverse := y.failureTo(x, from, b.from().plus(limit.Overlooked))
	isMutual := reverse != nil && reverse.silent()
	lasts := b.until.since(b.from()) >= limit.Overlooked
	oneIsAlone := x.alone.anyBetween(from, to) || y.alone.anyBetween(from, to)
	if !isMutual || !lasts || oneIsAlone {
		return false
	}
	bystanders := len(q.emptyLogs()) // a member without trouble may write nothing
	for _, s := range q.servers {
		if s == x || s == y {
			continue
		}
		if apart(s, x, from, to) || apart(s, y, from, to) || s.alone.anyBetween(from, to) {
			return false
		}
		if s.runsAt(from, to) && !s.absentBetween(from, to) {
			bystanders++
		}
	}
	if bystanders == 0 {
		return false
	}
	i := q.linkCut(b, min(b.from(), reverse.from()))
	i.add(reverse.events[0].clue())
	return true
}

// linkCut opens the incident of one link that carries nothing.
func (q *analysis) linkCut(b *linkFailure, from instant) *Incident {
	i := q.openLink(LinkCut, b, from)
	i.Detail = DeadLink{}
	i.Next.Task = CheckLink
	return i
}

// openLink opens an incident of the pair of a link failure. It ends with a line about that same pair.
func (q *analysis) openLink(kind IncidentKind, b *linkFailure, from instant) *Incident {
	s := b.peer
	first := b.events[0]
	if own := s.troubles(from, first.at()).first(); own != nil {
		first = own
	}
	i := q.open(kind, s, first.Place, Inferred)
	i.With = []string{b.by.name}
	i.add(b.events[0].clue())
	until := b.until
	if reverse := s.failureTo(b.by, from, until); reverse != nil {
		until = max(until, reverse.until)
	}
	if alone := s.aloneAround(b); len(alone) > 0 { // some systems complain only once
		until = max(until, timeOf(alone.last()))
	}
	i.settled = until.plus(limit.Settling)
	for _, e := range s.contacts(b.from().plus(limit.Overlooked), until.plus(limit.Quiet)) {
		if e.other(s) == b.by && (kind != OneWay || e.answered() && e.by == b.by) {
			i.close(e.Place)
			i.cite(e.Place, InContact)
			break
		}
	}
	s.cuts = append(s.cuts, cut{b.by, i})
	b.by.cuts = append(b.by.cuts, cut{s, i})
	return i
}

// everyFailure returns a link failure of each of some servers to each other one in a stretch, or nil if a pair has none.
func everyFailure(members []*server, from, to instant) (all []*linkFailure) {
	for _, s := range members {
		for _, peer := range members {
			if peer == s {
				continue
			}
			b := s.failureTo(peer, from, to)
			if b == nil || !b.silent() {
				return nil
			}
			all = append(all, b)
		}
	}
	return all
}

// allLinksCut opens an incident if all servers ran without a leader at one time, and each of them had lost all the others.
func (q *analysis) allLinksCut(b *linkFailure) bool {
	members := slices.DeleteFunc(slices.Clone(q.servers), func(s *server) bool { return s.removedAt(b.from()) || s.newAt(b.from()) })
	pairs := everyFailure(members, b.from(), b.from().plus(limit.Quiet))
	if len(members) < 3 || pairs == nil {
		return false
	}
	first, complete, until := b.events[0], b.from(), b.until // complete: by then all have lost each other
	for _, pair := range pairs {
		first = slices.MinFunc(events{first, pair.events[0]}, byTime)
		complete, until = max(complete, pair.from()), max(until, pair.until)
	}
	var back *event
	for _, s := range members {
		alone := s.alone.between(first.at().minus(limit.Quiet), complete.plus(limit.Overlooked))
		contact := s.contacts(first.at().plus(limit.ClockSlack), forever).first()
		if len(alone) == 0 || s.absentBetween(first.at(), complete) || contact != nil && contact.at() < complete.plus(limit.Round) {
			return false
		}
		until = max(until, s.aloneUntil(alone[len(alone)-1], cmp.Or(contact.time(), forever)))
		if back == nil || contact != nil && contact.at() < back.at() {
			back = contact
		}
	}
	i := q.open(AllLinksCut, first.by, first.Place, Inferred)
	i.Detail = NoLinks{}
	i.Next.Task = CheckAllLinks
	for _, s := range members {
		if s != first.by {
			i.With = append(i.With, s.name)
		}
		i.cite(s.complaints.after(first.at()).first().Place, LosesOthers)
		for _, peer := range members {
			s.cuts = append(s.cuts, cut{peer, i})
		}
	}
	i.settled = until.plus(limit.Settling)
	if back != nil && back.at().since(until) <= limit.Quiet {
		i.close(back.Place)
		i.cite(back.Place, InContact)
	}
	return true
}

// cut is an incident of the link to a peer.
type cut struct {
	peer     *server
	incident *Incident
}

// cutFrom reports whether an incident of the link to a peer explains a line of some time. A nil peer stands for any.
func (s *server) cutFrom(peer *server, t instant) bool {
	return slices.ContainsFunc(s.cuts, func(c cut) bool { return (peer == nil || c.peer == peer) && c.incident.covers(t) })
}

// dropPartialContact takes from a server the contacts that do not show it to be back, because a link failure to it goes on well
// after them. Two of five servers that are cut off together still hear each other.
func (b *linkFailure) dropPartialContact() {
	s := b.peer
	// Only a leader with a majority is a witness. Any other server may be the one that is cut off.
	credible := slices.DeleteFunc(slices.Clone(b.events), func(e *event) bool { return leadershipOf([]*server{b.by}, e.at()) == nil })
	var partial []*server
	for _, e := range s.contacts(b.from().plus(limit.ClockSlack), b.until.minus(limit.Settling)) {
		before, soonAfter := credible.between(e.at().minus(limit.Quiet), e.at()), credible.between(e.at().plus(limit.Overlooked), e.at().plus(limit.Quiet))
		if o := e.other(s); !slices.Contains(partial, o) && len(before) > 0 && len(soonAfter) > 0 {
			partial = append(partial, o)
		}
	}
	if len(partial) == 0 {
		return
	}
	from, to := b.from().minus(limit.Settling), b.until.plus(limit.Overlooked)
	named := s.contacts(from, to)
	isPartial := func(e *event) bool {
		if e.at() < from || e.at() > to || e.answered() && e.other(s) == b.by {
			return false
		}
		if e.other(s) == nil { // it is the step that follows from a message
			before := named.between(e.at().minus(limit.MinRest), e.at())
			return len(before) > 0 && slices.Contains(partial, before[len(before)-1].other(s))
		}
		return slices.Contains(partial, e.other(s))
	}
	s.heard = slices.DeleteFunc(s.heard, isPartial)
	s.reached = slices.DeleteFunc(s.reached, isPartial)
}
