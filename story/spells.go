package story

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// spell is a series of complaints about one server that no known incident explains. It is never empty.
type spell struct {
	events
	until int64 // the time of its last line
}

// spells returns the unexplained complaints about a server. A spell ends with a long quiet, or when somebody reaches it.
func (s *server) spells() []*spell { return s.spellsOf(s.lost) }

// spellsOf is [server.spells] for some of the complaints.
func (s *server) spellsOf(lost events) (all []*spell) {
	var now *spell
	for _, e := range lost {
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
	since := max(sp.events[len(sp.events)-1].Time, sp.until-int64(waking/2)) // an old connection may break after a new one is made
	return len(s.reached.between(since, next.Time)) > 0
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
	return "gets no answer"
}

// telling returns the line of a spell whose error says most, or nil if none names an error.
func (s *server) telling(sp *spell) *event {
	rank := func(e *event) int {
		if _, isSetting := settingAdvice[e.note.Cause]; isSetting {
			return 4
		}
		return map[spec.Cause]int{spec.NoRoute: 3, spec.Refused: 3, spec.Unanswered: 3, spec.TimedOut: 2, spec.Closed: 1}[e.note.Cause]
	}
	best := slices.MaxFunc(slices.Concat(sp.events, s.errors.between(sp.from(), sp.until)), func(a, b *event) int {
		return cmp.Compare(rank(a), rank(b))
	})
	if rank(best) == 0 {
		return nil
	}
	return best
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
		stillLost := q.excerpt && s.contact(sp.from()) == nil && !first.by.beganEmpty(first.Time) // the lines may end before it has lasted
		lasts := span(sp.until-first.Time) >= overlooked || stillLost && (cause == spec.Refused || isSetting)
		certain := cause == spec.Refused || slices.ContainsFunc(sp.witnesses(), func(w *server) bool { return w.trusted(sp) })
		if !replaced && !s.succeededBy(sp) && !(lasts && (certain || isSetting)) {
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

// succeededBy reports whether one who complains of a leader took its place at once, and the leader's log shows that it did
// not notice. Some systems complain only once.
func (s *server) succeededBy(sp *spell) bool {
	return slices.ContainsFunc(s.offices, func(o *office) bool {
		if o.next == nil || !slices.Contains(sp.witnesses(), o.next.leader) || o.from.Time > sp.from() {
			return false
		}
		elected := o.next.from.Time
		atOnce := elected >= sp.from() && span(elected-sp.from()) <= overlooked
		noticed := o.left != nil && o.left.Time <= elected+int64(overlooked) || s.contactBetween(sp.from()-int64(early), elected+int64(overlooked))
		return atOnce && !noticed && s.runsAt(o.from.Time, elected+int64(overlooked))
	})
}

// beganEmpty reports whether a server started without data shortly before an instant. The whole cluster may be new.
func (s *server) beganEmpty(t int64) bool {
	return slices.ContainsFunc(s.timed.between(t-int64(joining), t), func(e *event) bool { return e.kind == foundNoData })
}

// trusted reports whether a witness was in contact with a majority during a spell, as far as its log shows.
func (w *server) trusted(sp *spell) bool {
	from, to := sp.from()-int64(settling), sp.until+int64(overlooked)
	others := slices.DeleteFunc(slices.Clone(w.complaints.between(from, to)), (*event).explained)
	before := overlooked
	if first := sp.events[0]; first.by == w && first.prompt() && span(first.note.Took) >= overlooked {
		before = 0 // it has missed the server for that long, and still leads
	}
	if len(others.peers()) > 1 || !w.runsAt(sp.from()-int64(before), sp.until) {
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
	case cause == spec.Unanswered:
		return afterPause(name)
	case cause == spec.Closed && s.runsAt(sp.from(), sp.until):
		return "the connection to " + name + " was closed: find out whether its process ended, and why"
	case !s.runsAt(sp.from(), sp.until):
		return "the log of " + name + " from that time would show whether it was down, stood still or was cut off"
	}
	return "these logs cannot tell a pause of " + name + " from a broken network: look at both"
}
