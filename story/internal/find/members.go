package find

import (
	"cmp"
	"slices"
	"sort"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// This file finds who is a member at the end of the logs, and which members are away.

// voters returns how many members have a vote in the last configuration that a leader has logged or made, or 0 if no line says that.
func (o *leadership) voters() int {
	if log := o.leader.log; log != nil && log.Voters > 0 {
		return int(log.Voters)
	}
	for _, e := range slices.Backward(o.leader.timed.after(o.from.at())) {
		if e.Kind == record.Added || e.Kind == record.Removed {
			return int(e.Note.Of)
		}
	}
	return 0
}

// absenceAtEnd returns why a server takes no part at the end. The logs may end before that has become an incident.
func (q *analysis) absenceAtEnd(s *server) (a Absence, isAway bool) {
	if q.mayBeBackUnseen(s) {
		return a, false
	}
	if i := q.lastingAbsence(s); i != nil {
		return Absence{s.name, i.Kind, i.From}, true
	}
	if refusal := s.refusedToRun(); refusal != nil {
		return Absence{s.name, Down, refusal.Place}, true
	}
	if missed := cmp.Or(s.missedAfterItsLog(), q.missedToTheEnd(s)); missed != nil && !q.skewed {
		return Absence{s.name, Unreachable, missed.Place}, true
	}
	if missed := q.missedByLeader(s); missed != nil && q.skewed {
		return Absence{s.name, Unreachable, missed.Place}, true
	}
	return a, false
}

// missedByLeader returns the first of the complaints about a server that go on to the end of the leader's own log, or nil. That
// holds whatever the clocks say.
func (q *analysis) missedByLeader(s *server) *event {
	for _, leader := range s.lost.witnesses() {
		isOwn := func(e *event) bool { return e.by == leader }
		missed := s.lost.after(s.reached.where(isOwn).until() + 1).where(isOwn)
		if missed == nil || !isAmong(q.claimants(), leader) {
			continue
		}
		if last := missed.until(); last.since(missed[0].at()) >= limit.Settling && timeOf(leader.lastLine()).since(last) <= limit.Quiet {
			return missed[0]
		}
	}
	return nil
}

// missedAfterItsLog returns the first complaint about a leader that was replaced, and has not written or answered since; or nil.
// Had it run, it would have said that it steps down.
func (s *server) missedAfterItsLog() *event {
	if len(s.leaderships) == 0 {
		return nil
	}
	o := s.leaderships[len(s.leaderships)-1]
	switch {
	case o.left != nil || o.next == nil || s.contact(o.next.from.at()) != nil:
		return nil
	case s.log == nil:
		return s.lost.after(o.next.from.at()).first()
	case o.next.from.at() <= timeOf(s.log.Last):
		return nil
	}
	return s.lost.after(timeOf(s.log.Last)).first()
}

// refusedToRun returns the line in which a member finds its data gone, if its log ends with that; or nil.
func (s *server) refusedToRun() *event {
	all := s.split()
	empty := all[len(all)-1].find(record.FoundNoDataAsMember)
	if empty == nil || s.log == nil || timeOf(s.log.Last) > empty.at().plus(limit.Waking) || s.contact(empty.at()) != nil {
		return nil
	}
	return empty
}

// isMemberAtEnd reports whether Raft has had to do with a server, and no line has removed it. A server that only runs beside the
// cluster, and was never added since its empty start, is none. Nor is one that a new generation has left behind.
func (q *analysis) isMemberAtEnd(s *server, last *leadership) bool {
	hasLeft := s.removedAt(q.end) || s.retired && s.log == nil
	onlyObserves := q.hasObservers() && len(s.leaderships) == 0 && q.isObserver(s.name)
	if hasLeft || onlyObserves {
		return false
	}
	var since instant
	for _, i := range q.incidents {
		isPartOfIt := i.Server == s.name || slices.Contains(i.With, s.name)
		if (i.newGeneration || i.Kind == Forced) && !isPartOfIt {
			since = timeOf(i.From)
		}
	}
	tookPart := len(s.reached.after(since))+len(s.members.after(since)) > 0
	wasMissedOrLed := len(s.lost)+len(s.leaderships) > 0
	isQuiet := !q.hasObservers() && s.looksLikeMember()
	mayLeadLast := last != nil && s == last.leader || last == nil && s.log != nil
	isOfFirstGeneration := since == 0 && (wasMissedOrLed || isQuiet)
	return mayLeadLast || tookPart || isOfFirstGeneration
}

// looksLikeMember reports whether a server is known by its id, or has a log that is more than an empty start beside the cluster.
func (s *server) looksLikeMember() bool {
	if s.log == nil {
		return s.hasID
	}
	isNew := slices.ContainsFunc(s.own, func(e *event) bool { return e.Kind == record.FoundNoData })
	return !isNew || len(s.heard) > 0 || slices.ContainsFunc(s.complaints, (*event).losesLeader)
}

// lastingAbsence returns the absence of a server that no line shows to be over, or nil.
func (q *analysis) lastingAbsence(s *server) *Incident {
	if len(s.absences) == 0 {
		return nil
	}
	i := s.absences[len(s.absences)-1]
	lastMissed := timeOf(i.From)
	if len(s.lost) > 0 {
		lastMissed = max(lastMissed, timeOf(s.lost.last()))
	}
	if i == s.openEnding() && s.back == nil { // only a later process ends it
		return i
	}
	isBack := i.To.Known() || i.Kind != Suspended && s.starts.anyBetween(timeOf(i.From).plus(limit.ClockSlack), forever)
	heardSince := s.contact(lastMissed.plus(limit.ClockSlack)) != nil
	logEnds := s.log != nil && timeOf(s.log.Last) <= timeOf(i.From).plus(limit.Shutdown)
	neverJoined := len(s.members) > 0 && len(s.own)+len(s.reached) == 0
	hasFaded := i.settled < q.end.minus(limit.Quiet) && !logEnds && !neverJoined
	if isBack || heardSince || hasFaded {
		return nil
	}
	return i
}

// unanswered returns the complaints about a server after which nothing has got through to it.
func (s *server) unanswered() events {
	return s.lost[sort.Search(len(s.lost), func(k int) bool { return s.answer(s.lost[k].at()) == nil }):]
}

// missedToTheEnd returns the first of the complaints about a server that go on to the end of the logs, or nil. A server that writes on
// and says nothing of trouble may only have lost one link, so then it takes the leader's complaint.
func (q *analysis) missedToTheEnd(s *server) *event {
	missed := s.unanswered().after(s.starts.until())
	if len(missed) == 0 {
		return nil
	}
	first, until := missed[0], missed.until()
	goesOn := until.since(first.at()) >= limit.Settling && q.end.since(until) <= limit.Backoff
	isSilent := s.log == nil || timeOf(s.log.Last) <= first.at().plus(limit.ClockSlack)
	isSilent = isSilent && !q.hasLostOnlyOneLink(s, missed)
	counts := func(e *event) bool {
		return q.shownLeader(e) == e.by || isSilent && (!e.by.aloneAt(q.end) || e.Note.Cause == spec.Refused)
	}
	if goesOn && slices.ContainsFunc(missed, counts) || isSilent && slices.ContainsFunc(missed, q.showsItGone) {
		return first
	}
	return nil
}

// hasLostOnlyOneLink reports whether a single peer misses a server, which times out on that peer at the same moment. So the server
// still ran then, and its other peers would complain too if it had ended.
func (q *analysis) hasLostOnlyOneLink(s *server, missed events) bool {
	first := missed[0]
	answers := func(e *event) bool { return e.peer == first.by && e.Note.Cause == spec.TimedOut }
	own := s.complaints.between(first.at().minus(limit.ClockSlack), first.at().plus(limit.ClockSlack))
	return q.system.MissesPeers() && len(missed.witnesses()) == 1 && slices.ContainsFunc(own, answers)
}

// showsItGone reports whether one complaint is enough to show that a peer is down. A candidate asks its peers again and again, and
// need not log each failure. A firewall may close a connection too, so that counts only if no server is seen to have a leader.
func (q *analysis) showsItGone(e *event) bool {
	switch e.Note.Cause {
	case spec.Refused:
		return q.standingOf(e.by).Stance == Seeking
	case spec.Closed:
		return q.standingOf(e.by).Stance == Seeking && q.standings(Leading, Following) == nil
	}
	return false
}
