package find

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// episode is a series of complaints about one server that no known incident explains. It is never empty.
type episode struct {
	events
	until instant // the time of its last line
}

// episodes returns the unexplained complaints about a server. An episode ends with a long quiet, or when somebody reaches it.
func (s *server) episodes() []*episode { return s.episodesOf(s.lost) }

// episodesOf is [server.episodes] for some of the complaints.
func (s *server) episodesOf(lost events) (all []*episode) {
	var now *episode
	for _, e := range lost {
		if e.explained() {
			continue
		}
		if now == nil || now.fadesBefore(e) || s.recovered(now, e) {
			now = &episode{}
			all = append(all, now)
		}
		now.events = append(now.events, e)
		now.until = max(now.until, e.until())
	}
	return all
}

// fadesBefore reports whether an episode is followed by a long quiet before the next complaint. A witness that campaigns in vain all that
// time is not quiet: it still gets no answer.
func (ep *episode) fadesBefore(next *event) bool {
	if next.at().since(ep.until) <= limit.Quiet {
		return false
	}
	last, witness := ep.latest(), next.by
	staysAlone := next.at().since(witness.aloneUntil(last, next.at()-1)) <= limit.Quiet && !witness.contactBetween(last.at(), next.at())
	return !staysAlone || !slices.Contains(ep.witnesses(), witness) || next.peer.contactBetween(last.at(), next.at())
}

// recovered reports whether the server was reached between an episode and a later complaint.
func (s *server) recovered(ep *episode, next *event) bool {
	since := max(ep.latest().at(), ep.until.minus(limit.Waking/2)) // an old connection may break after a new one is made
	return len(s.reached.between(since, next.at())) > 0
}

func (ep *episode) from() instant { return ep.events[0].at() }

// witnesses returns the servers that complain.
func (all events) witnesses() (servers []*server) {
	for _, e := range all {
		if !slices.Contains(servers, e.by) {
			servers = append(servers, e.by)
		}
	}
	return servers
}

// names returns those of some servers, sorted.
func names(servers []*server) (all []string) {
	for _, s := range servers {
		all = append(all, s.name)
	}
	slices.Sort(all)
	return all
}

// causeRanks says how much an error tells about the peer.
var causeRanks = map[spec.Cause]int{spec.NoRoute: 3, spec.Refused: 3, spec.Unanswered: 3, spec.TimedOut: 2, spec.Closed: 1}

// bestError returns the line of an episode whose error says most, or nil if none names an error.
func (s *server) bestError(ep *episode) *event {
	rank := func(e *event) int {
		if _, isSetting := settingTasks[e.Note.Cause]; isSetting {
			return 4
		}
		return causeRanks[e.Note.Cause]
	}
	best := slices.MaxFunc(slices.Concat(ep.events, s.errors.between(ep.from(), ep.until)), func(a, b *event) int {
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

// leadershipOf returns the leadership of a witness who leads at some time and has no trouble itself, or nil.
func leadershipOf(witnesses []*server, t instant) *leadership {
	for _, w := range witnesses {
		for _, o := range w.leaderships {
			if o.heldAt(t) && w.absentDuring(t) == nil && o.sound(t) {
				return o
			}
		}
	}
	return nil
}

// sound reports whether a leader still had its majority at some time. A leader that has lost it takes a while to say so.
func (o *leadership) sound(t instant) bool {
	later := t.plus(limit.Overlooked)
	justElected := t.since(o.from.at()) <= limit.Settling
	return (justElected || o.leader.runsAt(t, later)) && len(o.leader.alone.between(o.from.at()+1, later)) == 0
}

// unreached tells of the episodes that are left, if it is certain that the fault is not with those who complain.
func (q *analysis) unreached(s *server) {
	for _, ep := range s.episodes() {
		first, bestError := ep.events[0], s.bestError(ep)
		if first.explained() { // by the one before it
			continue
		}
		if !slices.ContainsFunc(ep.witnesses(), func(w *server) bool { return !w.reconnects(first.at()) }) {
			continue
		}
		cause := spec.NoCause
		if bestError != nil {
			cause = bestError.Note.Cause
		}
		task, isSetting := settingTasks[cause]
		replaced := slices.ContainsFunc(ep.events, func(e *event) bool { return e.Kind == record.BecameLeader })
		isClearError := cause == spec.Refused || isSetting
		isLastWord := !q.endless && s.log == nil && s.contact(ep.from()) == nil // the lines may end before it has lasted
		stillLost := isLastWord && !first.by.beganEmpty(first.at())
		lasts := ep.until.since(first.at()) >= limit.Overlooked || s.reachedLate(ep) || stillLost && isClearError
		certain := isClearError || slices.ContainsFunc(ep.witnesses(), func(w *server) bool { return w.trusted(ep) })
		if isAtFault := replaced || s.succeededBy(ep) || lasts && certain; !isAtFault {
			continue
		}
		i := q.open(Unreachable, s, first.Place, Inferred)
		i.add(first.clue())
		var found Unreached
		if !replaced || len(ep.events) > 1 {
			found.By = names(ep.witnesses())
		}
		if running := s.runsWhileRefusing(ep); running != nil {
			found.Running = true
			i.cite(running.Place, StillRuns)
		}
		found.Restarted = s.ends(ep, i, q.end)
		if bestError != nil {
			found.Error = bestError.Note.Text
			i.add(bestError.clue())
		}
		i.Detail, i.Next.Task = found, s.unreachedTask(ep, cause, found)
		if isSetting {
			i.Kind, i.Ground = Misconfigured, Stated
			i.Next.Task = task
		}
	}
}

// runsWhileRefusing returns a line in which a server looks for the others while they say, before and after it, that
// nothing listens on its port; or nil. Then its process has not ended.
func (s *server) runsWhileRefusing(ep *episode) *event {
	refusals := slices.DeleteFunc(slices.Clone(ep.events), func(e *event) bool { return e.Note.Cause != spec.Refused })
	if len(refusals) == 0 {
		return nil
	}
	from, to := refusals[0].at(), timeOf(refusals.last())
	own := s.troubles(from.plus(limit.Overlooked), to.minus(limit.Overlooked)).first()
	if own == nil || s.starts.anyBetween(from.minus(limit.ClockSlack), own.at()+1) {
		return nil
	}
	return own
}

// reachedLate reports whether one of several witnesses says, well after they complained, that it reaches the server again.
// Some systems complain only once.
func (s *server) reachedLate(ep *episode) bool {
	back, witnesses := s.contact(ep.from().plus(limit.ClockSlack)), ep.witnesses()
	byWitness := back != nil && back.Note.Kind == spec.Reaches && slices.Contains(witnesses, back.by)
	return byWitness && len(witnesses) > 1 && back.at().since(ep.from()) >= limit.Settling
}

// reconnects reports whether a server has just been cut off. Its links come back one by one.
func (s *server) reconnects(t instant) bool {
	i := s.absentAt(t)
	return i != nil && i.Kind == CutOff
}

// succeededBy reports whether one who complains of a leader took its place at once, and the leader's log shows that it did
// not notice. Some systems complain only once.
func (s *server) succeededBy(ep *episode) bool {
	return slices.ContainsFunc(s.leaderships, func(o *leadership) bool {
		if o.next == nil || !slices.Contains(ep.witnesses(), o.next.leader) || o.from.at() > ep.from() {
			return false
		}
		elected := o.next.from.at()
		atOnce := elected >= ep.from() && elected.since(ep.from()) <= limit.Overlooked
		noticed := o.left != nil && o.left.at() <= elected.plus(limit.Overlooked) || s.contactBetween(ep.from().minus(limit.ClockSlack), elected.plus(limit.Overlooked))
		return atOnce && !noticed && s.runsAt(o.from.at(), elected.plus(limit.Overlooked))
	})
}

// beganEmpty reports whether a server started without data shortly before an instant. The whole cluster may be new.
func (s *server) beganEmpty(t instant) bool {
	return slices.ContainsFunc(s.timed.between(t.minus(limit.Joining), t), func(e *event) bool { return e.Kind == record.FoundNoData })
}

// mayBeAtFault reports whether the trouble in a stretch may lie with a witness and not with the server that it misses. Its links to
// a second server have failed too at about that time, as they do now and then while it loses packets.
func (w *server) mayBeAtFault(missed *server, from, to instant) bool {
	missesAnother := func(e *event) bool { return e.peer != missed && !e.explained() }
	lostAnother := func(c cut) bool { return c.peer != missed && c.incident.covers(from) }
	return slices.ContainsFunc(w.complaints.between(from.minus(limit.Settling), to), missesAnother) || slices.ContainsFunc(w.cuts, lostAnother)
}

// trusted reports whether a witness was in contact with a majority during an episode, as far as its log shows.
func (w *server) trusted(ep *episode) bool {
	from, to := ep.from().minus(limit.Settling), ep.until.plus(limit.Overlooked)
	before := limit.Overlooked
	if first := ep.events[0]; first.by == w && first.prompt() && first.took() >= limit.Overlooked {
		before = 0 // it has missed the server for that long, and still leads
	}
	if w.mayBeAtFault(ep.events[0].peer, ep.from(), ep.until.plus(limit.Quiet)) || !w.runsAt(ep.from().minus(before), ep.until) {
		return false
	}
	alone := w.alone.between(from, to)
	return len(alone) == 0 || w.contactBetween(timeOf(alone.last()), ep.until.minus(limit.Overlooked))
}

// ends gives an unreachable server's incident its end, if a line shows it, and reports whether that is a start.
func (s *server) ends(ep *episode, i *Incident, end instant) (restarted bool) {
	i.settled = ep.until.plus(limit.Settling)
	back := s.contact(ep.from().plus(limit.ClockSlack))
	k := slices.IndexFunc(s.own, func(e *event) bool { return e.starts() && e.at() > ep.from() })
	if k >= 0 && (back == nil || s.own[k].at() <= back.at()) {
		i.close(s.own[k].Place)
		i.cite(i.To, Starts)
		return true
	}
	onlyReplaced := ep.latest().Kind == record.BecameLeader
	if back != nil && back.isRequestOf(s) { // the link may work in that direction only
		back = s.answer(back.at())
	}
	// A link that loses packets lets a heartbeat through now and then. Only the silence of the complaints shows that it has healed.
	isStillMissed := end.since(ep.until) < limit.Overlooked
	if back != nil && back.Kind == record.HeardOthers && isStillMissed {
		return false
	}
	if back != nil && (onlyReplaced || s.reachedLate(ep) || back.at().since(ep.until) <= limit.Quiet) {
		i.close(back.Place)
		i.cite(i.To, InContact)
	}
	return false
}

// unreachedTask is the next step for a server that could not be reached.
func (s *server) unreachedTask(ep *episode, cause spec.Cause, found Unreached) Task {
	switch {
	case found.Running:
		return CompareAddress
	case found.Restarted:
		return WhyEnded
	case cause == spec.Refused:
		return WhyRefused
	case cause == spec.NoRoute:
		return WhyNoRoute
	case cause == spec.Unanswered:
		return WhyPaused
	case cause == spec.Closed && s.runsAt(ep.from(), ep.until):
		return WhyClosed
	case s.ignoresConnections(ep):
		return FirewallOrFreeze
	case !s.runsAt(ep.from(), ep.until):
		return GetItsLog
	}
	return PauseOrNetwork
}

// ignoresConnections reports whether connections to a server timed out, while its own log shows no lack of a leader.
func (s *server) ignoresConnections(ep *episode) bool {
	unaccepted := slices.ContainsFunc(ep.events, func(e *event) bool { return e.Note.Unaccepted })
	unaware := s.reachedLate(ep) && len(s.troubles(ep.from(), ep.until.plus(limit.Quiet))) == 0
	return (unaccepted || unaware) && s.runsAt(ep.from(), ep.from()) && !s.alone.anyBetween(ep.from().plus(limit.Overlooked), ep.until.minus(limit.Settling))
}
