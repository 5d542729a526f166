package find

import (
	"slices"
	"sort"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// This file says what an analysis knows so far about a server at some time.

// absentAt returns the absence of which a line of that time may be a consequence, or nil.
func (s *server) absentAt(t instant) *Incident {
	n := sort.Search(len(s.absences), func(k int) bool { return timeOf(s.absences[k].From).minus(limit.ClockSlack) > t })
	for _, i := range slices.Backward(s.absences[max(0, n-2):n]) { // a crash may fall into a partition
		if i.covers(t) {
			return i
		}
	}
	return nil
}

// away reports whether it is known why a server was out of reach at some time, or up to lag before it.
func (s *server) away(t instant, lag limit.Span) bool { return s.gone(t, lag) || s.newAt(t) }

// gone is [server.away] for a server that is known to have joined.
func (s *server) gone(t instant, lag limit.Span) bool {
	if i := s.absentAt(t); i != nil && (!i.To.Known() || t <= i.settled.minus(limit.Settling-lag)) {
		return true
	}
	return s.removedAt(t)
}

// newAt reports whether a server had yet to join at some time.
func (s *server) newAt(t instant) bool {
	return slices.ContainsFunc(s.joins, func(b stretch) bool { return b.from <= t && t <= b.to })
}

// removedAt reports whether a server was no longer a member at some time.
func (s *server) removedAt(t instant) bool {
	changes := s.members.between(0, t.plus(limit.ClockSlack))
	return len(changes) > 0 && changes[len(changes)-1].Kind == record.Removed
}

// losesLeader reports whether a complaint is that of a follower which no longer hears its leader.
func (e *event) losesLeader() bool { return e.Note.Kind == spec.LosesLeader }

// prompt reports whether a complaint is about the present. Others report a timeout, and may come after the fault is over.
func (e *event) prompt() bool {
	return e.Kind == record.BecameLeader || e.losesLeader() || e.took() > 0 && e.within() > 0
}

// explained reports whether an incident that is already known explains a complaint.
func (e *event) explained() bool {
	switch {
	case e.Kind == record.BecameLeader: // whatever the new leader has been through, a majority has elected it
		return e.peer.gone(e.at(), 0)
	case e.by.cutFrom(e.peer, e.at()):
		return true
	case e.losesLeader(): // one has led the other, so both have joined
		return e.peer.gone(e.at(), limit.Waking/2) || e.peer.gone(e.at().minus(e.took()), 0) || e.by.gone(e.at(), limit.Waking/2)
	case e.prompt():
		return e.peer.away(e.at(), limit.Waking/2) || e.peer.away(e.at().minus(e.took()), 0) || e.by.away(e.at(), limit.Waking/2)
	}
	witnessLag := limit.Settling
	if i := e.by.absentAt(e.at()); i != nil && (i.Kind == Down || i.Kind == Shutdown) {
		witnessLag = limit.Preamble // a new process has no old requests
	}
	return e.peer.away(e.at(), limit.Settling) || e.by.away(e.at(), witnessLag)
}

// runsAt reports whether the server's log has lines at an instant or before it, and at another or after it.
func (s *server) runsAt(from, to instant) bool {
	if s.log != nil {
		return timeOf(s.log.First) <= from && to <= timeOf(s.log.Last)
	}
	return len(s.own) > 0 && s.own[0].at() <= from && to <= s.own[len(s.own)-1].until()
}

// contact returns the first line from an instant on which shows that the server and another one hear each other, or nil.
func (s *server) contact(t instant) *event {
	return earlier(s.heard.after(t).first(), s.reached.after(t).first())
}

// earlier returns the first of two events, of which either may be nil.
func earlier(a, b *event) *event {
	if a == nil || b != nil && b.at() < a.at() {
		return b
	}
	return a
}

// isRequestOf reports whether a line of another log only shows that a request of a server has arrived.
func (e *event) isRequestOf(s *server) bool { return e.by != s && !e.answered() }

// answer returns the first contact from an instant on in which something has got through to the server, or nil.
func (s *server) answer(t instant) *event {
	reached := s.reached.after(t)
	for len(reached) > 0 && !reached[0].answered() {
		reached = reached[1:]
	}
	return earlier(s.heard.after(t).first(), reached.first())
}

// contactBetween reports whether the server and another one heard each other in a stretch.
func (s *server) contactBetween(from, to instant) bool {
	contact := s.contact(from)
	return contact != nil && contact.at() <= to
}

// absentDuring returns the absence that lasts at an instant, or nil.
func (s *server) absentDuring(t instant) *Incident {
	if i := s.absentAt(t); i != nil && (!i.To.Known() || t < timeOf(i.To)) {
		return i
	}
	return nil
}

// absentBetween reports whether an absence lasts at any time in a stretch.
func (s *server) absentBetween(from, to instant) bool {
	k := sort.Search(len(s.absences), func(k int) bool { return timeOf(s.absences[k].From) > from })
	return s.absentDuring(from) != nil || k < len(s.absences) && timeOf(s.absences[k].From) <= to
}

// aloneAt reports whether the server has had no contact since it last said that it is alone.
func (s *server) aloneAt(t instant) bool {
	alone := s.alone.between(0, t)
	return len(alone) > 0 && !s.contactBetween(timeOf(alone.last()), t)
}

// silentBetween reports whether the server's log is known to have no line in a stretch, and when it goes on.
func (s *server) silentBetween(from, to instant) (wakes instant, silent bool) {
	if s.log == nil {
		return 0, false
	}
	gaps := s.log.Silences
	k := sort.Search(len(gaps), func(k int) bool { return timeOf(gaps[k].To) >= to })
	if k == len(gaps) || timeOf(gaps[k].From) > from {
		return 0, false
	}
	return timeOf(gaps[k].To), true
}

// majority reports whether more than half of the members at some time meet a condition. A cluster has at least three,
// whether the lines name them or not.
func (q *analysis) majority(t instant, meets func(*server) bool) bool {
	members, n := 0, 0
	for _, s := range q.servers {
		comesLater := s.newAt(t) && !s.runsAt(t, t) && len(s.own) > 0
		isCountedAsServer := t < q.formerIDs[s.name].until
		if comesLater || isCountedAsServer || s.removedAt(t) {
			continue
		}
		members++
		if meets(s) {
			n++
		}
	}
	return 2*n > max(members, 3)
}

// unanswered returns the complaints about a server after which nothing has got through to it.
func (s *server) unanswered() events {
	return s.lost[sort.Search(len(s.lost), func(k int) bool { return s.answer(s.lost[k].at()) == nil }):]
}
