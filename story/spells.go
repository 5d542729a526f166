package story

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// spell is a series of complaints about one server that no known incident explains. It is never empty.
type spell struct {
	events
	until int64 // the time of its last line
}

// spells returns the unexplained complaints about a server. A spell ends with a long quiet, or when somebody reaches it.
func (s *server) spells() (all []*spell) {
	var now *spell
	for _, e := range s.lost {
		if e.explained() {
			continue
		}
		if now == nil || span(e.Time-now.until) > quiet || s.recovered(now, e) {
			now = &spell{}
			all = append(all, now)
		}
		now.events = append(now.events, e)
		now.until = max(now.until, e.last.Time)
	}
	return all
}

// recovered reports whether the server was reached between a spell and a later complaint.
func (s *server) recovered(sp *spell, next *event) bool {
	return len(s.reached.between(sp.until, next.Time)) > 0
}

func (sp *spell) from() int64 { return sp.events[0].Time }

// witnesses returns the servers that complain.
func (all events) witnesses() (servers []*server) {
	for _, e := range all {
		if !slices.Contains(servers, e.by) {
			servers = append(servers, e.by)
		}
	}
	return servers
}

// names lists servers.
func names(servers []*server) string {
	var words []string
	for _, s := range servers {
		words = append(words, subject(s.name))
	}
	slices.Sort(words)
	return listed(words)
}

// says sums up in a few words a line that shows a server to be missing.
func (e *event) says() string {
	switch {
	case e.kind == tookOffice:
		return "another server leads"
	case e.note.Kind == spec.LosesLeader:
		return "loses its leader"
	case e.note.Cause != spec.NoCause:
		return e.note.Text
	}
	return "loses it"
}

// telling returns the line of a spell whose error says most, or nil if none names an error.
func (s *server) telling(sp *spell) *event {
	rank := func(e *event) int {
		if _, isSetting := settingAdvice[e.note.Cause]; isSetting {
			return 4
		}
		return map[spec.Cause]int{spec.NoRoute: 3, spec.Refused: 3, spec.TimedOut: 2, spec.Closed: 1}[e.note.Cause]
	}
	best := slices.MaxFunc(slices.Concat(sp.events, s.errors.between(sp.from(), sp.until)), func(a, b *event) int {
		return cmp.Compare(rank(a), rank(b))
	})
	if rank(best) == 0 {
		return nil
	}
	return best
}

// pauses finds when a server stood still. Silence alone does not show that, because a healthy follower is silent too.
func (q *inquiry) pauses(s *server) {
	if s.log == nil {
		return
	}
	for _, gap := range s.log.silences {
		during := slices.DeleteFunc(slices.Clone(s.lost.between(gap.from.Time+1, gap.to.Time)), (*event).explained)
		if reached := s.reached.between(gap.from.Time, gap.to.Time-int64(waking)); len(reached) > 0 {
			during = during.after(reached.last().Time)
		}
		if len(during) == 0 || !s.stoodStill(during, gap) {
			continue
		}
		first := during[0]
		i := q.open(Paused, s, first.Place)
		i.close(gap.to)
		i.predicate = fmt.Sprintf("stood still for at least %s,%s: it wrote nothing and did not restart",
			span(gap.to.Time-max(first.Time-first.note.Took, gap.from.Time)), clockAt("until", gap.to, i.From))
		i.Next = "look for a long garbage collection, swapping, a frozen VM or a blocked disk on " + subject(s.name)
		i.cite(first.Place, first.says())
		i.cite(gap.to, "goes on")
	}
}

// waking is how long a server takes to do what is overdue after a pause.
const waking = second

// wakingUp returns the events with which a server ends a silence.
func (s *server) wakingUp(gap silence) (all events) {
	for _, e := range s.own {
		if e.Time > gap.from.Time && e.Time <= gap.to.Time+int64(waking) {
			all = append(all, e)
		}
	}
	return all
}

// overdue reports whether a server says at the end of a silence that it is very late.
func (s *server) overdue(gap silence) bool {
	return slices.ContainsFunc(s.wakingUp(gap), func(e *event) bool {
		return e.kind == wasOverdue && cmp.Or(span(e.note.Took), gap.length()) >= overlooked
	})
}

// stoodStill reports whether a silence was a pause, given the complaints during it.
func (s *server) stoodStill(during events, gap silence) bool {
	wakes := gap.to.Time
	if next := s.firstAfter(gap.from.Time); next != nil && next.starts() {
		return false
	}
	if s.overdue(gap) {
		return true // it says itself that it did nothing
	}
	if alone := s.alone.between(0, gap.from.Time); len(alone) > 0 && !s.contactBetween(alone.last().Time, gap.from.Time) {
		return false // it has complained already, and only waits
	}
	// The kernel accepts connections for a process that stands still.
	if slices.ContainsFunc(during, func(e *event) bool { return e.note.Cause == spec.Refused || e.note.Cause == spec.NoRoute }) {
		return false
	}
	// Had it run, it would have complained by now. A timeout that began before its last line is about something older.
	missed := slices.ContainsFunc(during, func(e *event) bool {
		return e.note.Within > 0 && e.Time+e.note.Within < wakes && (e.prompt() || span(e.Time-gap.from.Time) > overlooked)
	})
	// The fault is not with the one who complains.
	witnesses := during.witnesses()
	confirmed := len(witnesses) > 1 || slices.ContainsFunc(during, func(e *event) bool { return officeOf(witnesses, e.Time) != nil })
	// The silence ends when the trouble does, and not with some later line.
	contact := s.contact(wakes - int64(waking))
	woke := len(s.wakingUp(gap)) > 0 || contact != nil && span(contact.Time-wakes) <= waking
	recent := span(wakes-during.last().Time) <= quiet || len(s.reached.between(wakes-int64(waking), wakes+int64(waking))) > 0
	return missed && confirmed && woke && recent
}

// partitions finds when a server was cut off: it went on without a leader or a majority, while the others had both.
func (q *inquiry) partitions(s *server) {
	for _, sp := range s.spells() {
		if sp.events[0].explained() { // by the one before it
			continue
		}
		first, proof, leader := q.isolation(s, sp)
		if proof == nil {
			continue
		}
		from := sp.events[0]
		if first.Time < from.Time {
			from = first
		}
		i := q.open(CutOff, s, from.Place)
		i.predicate = "was cut off from the others"
		if !slices.ContainsFunc(sp.witnesses(), func(w *server) bool { return w != leader }) && len(s.complaints.between(first.Time, sp.until).peers()) < 2 {
			i.predicate = "was cut off from " + subject(leader.name)
		}
		if contact := s.contact(proof.Time); contact != nil && span(contact.Time-max(sp.until, s.aloneUntil(proof, contact.Time))) <= quiet {
			i.close(contact.Place)
			i.predicate += clockAt("until", i.To, i.From)
		} else {
			i.settled = max(sp.until, s.aloneUntil(proof, forever)) + int64(settling)
		}
		i.predicate += ", and kept running"
		i.Next = "look at the network of " + subject(s.name) + ": its links, its routes and its firewall"
		witness := cmp.Or(s.telling(sp), sp.events[0])
		i.cite(witness.Place, witness.says())
		i.cite(proof.Place, "still runs, alone")
		i.cite(i.To, "in contact again")
	}
}

// peers returns the servers that events are about.
func (all events) peers() (servers []*server) {
	for _, e := range all {
		if !slices.Contains(servers, e.peer) {
			servers = append(servers, e.peer)
		}
	}
	return servers
}

// aloneUntil returns the time of the last line in a series of the server's own trouble, which begins with an event.
func (s *server) aloneUntil(first *event, limit int64) int64 {
	own := slices.Concat(s.alone.between(first.Time, limit), s.complaints.between(first.Time, limit))
	own.sort()
	until := first.last.Time
	for _, e := range own {
		if span(e.Time-until) <= quiet {
			until = max(until, e.last.Time)
		}
	}
	return until
}

// isolation looks for two lines around a spell which show that the server stayed alone for a while, although another
// server led. One line is not enough: it is also what a server writes when it wakes up. proof is nil if there are none.
func (q *inquiry) isolation(s *server, sp *spell) (first, proof *event, leader *server) {
	from, to := sp.from()-int64(quiet), sp.until+int64(quiet)
	own := slices.Concat(s.alone.between(from, to), s.complaints.between(from, to))
	own.sort()
	for _, e := range own {
		o := officeOf(sp.witnesses(), e.last.Time)
		aboutOther := e.kind == lostPeer && (o == nil || e.peer != o.leader || e.note.Cause == spec.Refused)
		if aboutOther || e.kind == lostPeer && e.explained() || s.recovering(e.Time) {
			continue
		}
		if first == nil || s.contactBetween(first.Time, e.Time) {
			first = e
		}
		if o == nil || !o.accuses(sp) || s.contactBetween(min(first.Time, sp.from()), max(first.Time, sp.from())) {
			continue
		}
		// After a pause, a server would be in contact at once, and the others would stop complaining.
		stillLost := slices.ContainsFunc(sp.after(e.Time+int64(overlooked)), func(c *event) bool {
			return c.note.Within > 0 && !s.contactBetween(e.Time, c.Time)
		})
		if span(e.last.Time-first.Time) >= second*9/10 || stillLost {
			return first, e, o.leader
		}
	}
	return nil, nil, nil
}

// contactBetween reports whether the server and another one heard each other in a stretch.
func (s *server) contactBetween(from, to int64) bool {
	contact := s.contact(from)
	return contact != nil && contact.Time <= to
}

// recovering reports whether a server is in a known incident at some time, or has not been in contact since one.
func (s *server) recovering(t int64) bool {
	if i := s.absentAt(t); i != nil && i.To.Known() && !s.contactBetween(i.To.Time-int64(waking), t) {
		return true
	}
	return s.away(t, waking/2)
}

// officeOf returns the office of a witness who leads at some time and has no trouble itself, or nil.
func officeOf(witnesses []*server, t int64) *office {
	for _, w := range witnesses {
		for _, o := range w.offices {
			if o.heldAt(t) && w.absentDuring(t) == nil && o.sound(t) {
				return o
			}
		}
	}
	return nil
}

// accuses reports whether a leader complains in a spell while it has its majority. One that wakes up complains of everybody.
func (o *office) accuses(sp *spell) bool {
	return slices.ContainsFunc(sp.events, func(e *event) bool { return e.by == o.leader && o.heldAt(e.Time) && o.sound(e.Time) })
}

// absentDuring returns the absence that lasts at an instant, or nil.
func (s *server) absentDuring(t int64) *Incident {
	if i := s.absentAt(t); i != nil && (!i.To.Known() || t < i.To.Time) {
		return i
	}
	return nil
}

// sound reports whether a leader still had its majority at some time. A leader that has lost it takes a while to say so.
func (o *office) sound(t int64) bool {
	later := t + int64(overlooked)
	justElected := span(t-o.from.Time) <= settling
	return (justElected || o.leader.runsAt(t, later)) && len(o.leader.alone.between(o.from.Time+1, later)) == 0
}

// unreached tells of the spells that are left, if it is certain that the fault is not with those who complain.
func (q *inquiry) unreached(s *server) {
	for _, sp := range s.spells() {
		first, telling := sp.events[0], s.telling(sp)
		if first.explained() { // by the one before it
			continue
		}
		cause := spec.NoCause
		if telling != nil {
			cause = telling.note.Cause
		}
		advice, isSetting := settingAdvice[cause]
		replaced := slices.ContainsFunc(sp.events, func(e *event) bool { return e.kind == tookOffice })
		lasts := span(sp.until-first.Time) >= overlooked
		certain := cause == spec.Refused || slices.ContainsFunc(sp.witnesses(), func(w *server) bool { return w.trusted(sp) })
		if !replaced && !(lasts && (certain || isSetting)) {
			continue
		}
		i := q.open(Unreachable, s, first.Place)
		i.predicate = "could not be reached by " + names(sp.witnesses())
		if replaced && len(sp.events) == 1 {
			i.predicate = "was out of reach"
		}
		i.cite(first.Place, first.says())
		restarted := s.ends(sp, i)
		if telling != nil {
			i.predicate += ": " + telling.note.Text
			i.cite(telling.Place, telling.says())
		}
		i.Next = s.unreachedAdvice(sp, cause, restarted)
		if isSetting {
			i.Kind = Misconfigured
			i.Next = advice
		}
	}
}

// trusted reports whether a witness was in contact with a majority during a spell, as far as its log shows.
func (w *server) trusted(sp *spell) bool {
	from, to := sp.from()-int64(settling), sp.until+int64(overlooked)
	others := slices.DeleteFunc(slices.Clone(w.complaints.between(from, to)), (*event).explained)
	if len(others.peers()) > 1 || !w.runsAt(sp.from()-int64(overlooked), sp.until) {
		return false
	}
	alone := w.alone.between(from, to)
	return len(alone) == 0 || w.contactBetween(alone.last().Time, sp.until-int64(overlooked))
}

// ends gives an unreachable server's incident its end, if a line shows it, and reports whether that is a start.
func (s *server) ends(sp *spell, i *Incident) (restarted bool) {
	i.settled = sp.until + int64(settling)
	back := s.contact(sp.from() + int64(early))
	k := slices.IndexFunc(s.own, func(e *event) bool { return e.starts() && e.Time > sp.from() })
	if k >= 0 && (back == nil || s.own[k].Time <= back.Time) {
		i.close(s.own[k].Place)
		i.predicate += " until it started" + clockAt("at", i.To, i.From)
		i.cite(i.To, "starts")
		return true
	}
	onlyReplaced := sp.events[len(sp.events)-1].kind == tookOffice
	if back != nil && (onlyReplaced || span(back.Time-sp.until) <= quiet) {
		i.close(back.Place)
		i.predicate += clockAt("until", i.To, i.From)
		i.cite(i.To, "in contact again")
	}
	return false
}

// unreachedAdvice is the next step for a server that could not be reached.
func (s *server) unreachedAdvice(sp *spell, cause spec.Cause, restarted bool) string {
	name := subject(s.name)
	switch {
	case restarted:
		return "find out why " + name + " ended: its exit status, its supervisor, the journal of its host"
	case cause == spec.Refused:
		return "nothing listened on the port of " + name + ": find out whether its process ran, and why it ended"
	case cause == spec.NoRoute:
		return "the host of " + name + " was down, or a route or a firewall was in the way"
	case !s.runsAt(sp.from(), sp.until):
		return "the log of " + name + " from that time would show whether it was down, stood still or was cut off"
	}
	return "these logs cannot tell a pause of " + name + " from a broken network: look at both"
}
