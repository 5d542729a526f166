package find

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// pauses finds when a server stood still. Silence alone does not show that, because a healthy follower is silent too.
func (q *analysis) pauses(s *server) {
	if s.log == nil {
		return
	}
	for _, gap := range s.log.Silences {
		during := slices.DeleteFunc(slices.Clone(s.lost.between(timeOf(gap.From)+1, timeOf(gap.To))), (*event).explained)
		if reached := s.reached.between(timeOf(gap.From), timeOf(gap.To).minus(limit.Waking)); len(reached) > 0 {
			during = during.after(timeOf(reached.last()))
		}
		during = slices.DeleteFunc(during, s.missesEarlierProcess).sinceLastAnswer()
		if len(during) == 0 || !q.stoodStill(s, during, gap) {
			continue
		}
		first := during[0]
		i := q.open(Paused, s, first.Place, Inferred)
		i.close(gap.To)
		i.Detail = Pause{AtLeast: timeOf(gap.To).since(max(first.at().minus(first.took()), timeOf(gap.From)))}
		i.Next.Task = WhyPaused
		if q.system.Adapter == "kraft" && !s.overdue(gap) {
			i.Next.Task = WhyPausedOrCutOff
		}
		i.add(first.clue())
		i.cite(gap.To, GoesOn)
	}
}

// missesEarlierProcess reports whether a follower loses the server as its leader, although that has started again since it led.
func (s *server) missesEarlierProcess(e *event) bool {
	if !e.losesLeader() {
		return false
	}
	for _, o := range slices.Backward(s.leaderships) {
		if o.group == e.Group && o.from.at() <= e.at() {
			return s.starts.anyBetween(o.from.at()+1, e.at())
		}
	}
	return false
}

// sinceLastAnswer drops the complaints up to the last answer that they show themselves. A leader may say for how long it has
// heard nothing, and that time begins anew with each answer, as it does again and again while packets are lost.
func (all events) sinceLastAnswer() events {
	isTimed := func(e *event) bool { return e.Note.Kind == spec.CannotReach && e.took() > 0 && e.prompt() }
	lastAnswer := func(e *event) instant { return e.at().minus(e.took()) }
	for k, later := range slices.Backward(all) {
		answeredSince := func(e *event) bool {
			beganAnew := e.at() < lastAnswer(later) && lastAnswer(later).since(lastAnswer(e)) < limit.RequestTimeout
			if !beganAnew || !isTimed(e) || e.by != later.by || e.Group != later.Group {
				return false
			}
			witness := []*server{e.by}
			return leadershipOf(witness, e.at()) == leadershipOf(witness, later.at()) // a new leader counts from its election
		}
		if isTimed(later) && slices.ContainsFunc(all[:k], answeredSince) {
			return all[k:]
		}
	}
	return all
}

// wakingUp returns the events with which a server ends a silence.
func (s *server) wakingUp(gap record.Silence) events {
	return s.timed.between(timeOf(gap.From)+1, timeOf(gap.To).plus(limit.Waking))
}

// overdue reports whether a server says at the end of a silence that it is very late.
func (s *server) overdue(gap record.Silence) bool {
	return slices.ContainsFunc(s.wakingUp(gap), func(e *event) bool {
		return e.Kind == record.WasOverdue && cmp.Or(e.took(), gap.Length()) >= limit.Overlooked
	})
}

// stoodStill reports whether a silence was a pause, given the complaints during it.
func (q *analysis) stoodStill(s *server, during events, gap record.Silence) bool {
	wakes := timeOf(gap.To)
	if next := s.firstAfter(timeOf(gap.From)); next != nil && next.starts() {
		return false
	}
	if slices.ContainsFunc(s.wakingUp(gap), func(e *event) bool { return e.Kind == record.DroppedLines }) {
		return false // it may not have been silent at all
	}
	if s.overdue(gap) {
		return true // it says itself that it did nothing
	}
	if s.aloneAt(timeOf(gap.From)) {
		return false // it has complained already, and only waits
	}
	// The kernel accepts connections for a process that stands still.
	if slices.ContainsFunc(during, func(e *event) bool {
		return e.Note.Cause == spec.Refused || e.Note.Cause == spec.NoRoute || e.Note.Unaccepted
	}) {
		return false
	}
	if slices.ContainsFunc(during, func(e *event) bool { return e.Note.Cause == spec.Unanswered }) {
		return true // so the network worked
	}
	// Had it run, it would have complained by now. A timeout that began before its last line is about something older.
	missed := slices.ContainsFunc(during, func(e *event) bool {
		return e.within() > 0 && e.at().plus(e.within()) < wakes && (e.prompt() || e.at().since(timeOf(gap.From)) > limit.Overlooked)
	})
	// The silence ends when the trouble does. A server that is cut off, and has long timeouts, also complains late; but it
	// stays alone.
	soon := limit.Waking
	if len(s.wakingUp(gap)) > 0 {
		soon = limit.Overlooked
	}
	woke := s.contactBetween(wakes.minus(limit.Waking), wakes.plus(soon))
	recent := wakes.since(timeOf(during.last())) <= limit.Quiet || len(s.reached.between(wakes.minus(limit.Waking), wakes.plus(limit.Waking))) > 0
	// A follower behind a firewall is silent too, while it hears its leader. But it has nothing to catch up on afterwards.
	noticed := len(s.wakingUp(gap)) > 0 || slices.ContainsFunc(during, (*event).prompt) || gap.Length() < limit.Settling
	endsWithTrouble := woke && recent
	return missed && endsWithTrouble && noticed && q.credible(s, during, wakes)
}

// credible reports whether those who complain speak for a majority, up to an instant. Otherwise the fault may be with them:
// two of five can be cut off together.
func (q *analysis) credible(s *server, complaints events, until instant) bool {
	from := complaints[0].at()
	witnesses := complaints.witnesses()
	// The lines may not name all members. So those who stay without a leader count only if the server then misses them too,
	// or if it would have noticed even a single lost follower by now.
	lostAll := len(s.alone.between(until, until.plus(limit.Overlooked))) > 0 || until.since(from) > limit.Quiet
	counts := func(w *server) bool {
		return slices.Contains(witnesses, w) && (lostAll || !w.aloneAt(until.minus(limit.Waking)))
	}
	if q.majority(from, counts) {
		return true
	}
	elected := func(o *leadership) bool { return o.from.at() >= from && slices.Contains(witnesses, o.leader) }
	byLeader := func(e *event) bool {
		o := leadershipOf(witnesses, e.at())
		return o != nil && !o.leader.mayBeAtFault(s, from, until)
	}
	return slices.ContainsFunc(q.leadershipsBetween(from, until), elected) || slices.ContainsFunc(complaints, byLeader)
}
