package find

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// leadership is one server's leadership of one group. Unlike a [Reign], it needs no term.
type leadership struct {
	leader *server
	group  *spec.Group
	from   *event
	left   *event      // the leader's own line that ends it; nil if there is none
	next   *leadership // nil for the last one

	outage  bool         // an outage followed it
	lostAt  record.Place // where that begins
	untimed bool         // the clocks do not show for how long
	lostTo  *Incident    // the incident of the leader that ended it; nil if there is none

	resignedFor *Incident // the leader's own removal, if that ended it
}

// findLeaderships follows the leaders of each group. The events are sorted by time.
func (q *analysis) findLeaderships(changes events) {
	latest := make(map[*spec.Group]*leadership)
	for _, e := range changes {
		before := latest[e.Group]
		if e.Kind == record.StoppedLeading {
			if !before.outlives(e) {
				e.by.leave(e)
			}
			continue
		}
		leader := cmp.Or(e.peer, e.by)
		if leader == nil || before != nil && !before.endsWith(e, leader) {
			continue
		}
		if before == nil && len(latest) == 1 && q.newGenerationBetween(q.leaderships[len(q.leaderships)-1].from, e) {
			before = q.leaderships[len(q.leaderships)-1]
			clear(latest)
		}
		o := &leadership{leader: leader, group: e.Group, from: e}
		if before != nil {
			before.next = o
		}
		latest[e.Group] = o
		leader.leaderships = append(leader.leaderships, o)
		q.leaderships = append(q.leaderships, o)
	}
	q.groups = len(latest)
}

// endsWith reports whether a line that names a leader is news. Without terms, each server repeats it.
func (o *leadership) endsWith(e *event, leader *server) bool {
	own := e.by == leader
	if e.Note.Term > 0 {
		restarted := leader.starts.anyBetween(o.from.at(), e.at())
		return e.Note.Term > o.from.Note.Term || own && (leader != o.leader || restarted)
	}
	return leader != o.leader || own && e.at().since(o.from.at()) > limit.ClockSlack
}

// outlives reports whether a leadership goes on after its leader has heard of a later term. Soon after an election, that may be the
// late answer to a request from an earlier term. A leader that does step down says so in a further line.
func (o *leadership) outlives(e *event) bool {
	if o == nil || o.leader != e.by || e.Note.Kind != spec.HearsNewer {
		return false
	}
	stepsDown := func(later *event) bool { return later != e && later.Kind == record.StoppedLeading }
	writesOn := e.by.runsAt(e.at(), e.at().plus(limit.Overlooked))
	return e.at().since(o.from.at()) <= limit.Quiet && writesOn && !slices.ContainsFunc(e.by.timed.after(e.at()), stepsDown)
}

// leave ends the server's latest leadership in a group.
func (s *server) leave(e *event) {
	if s == nil {
		return
	}
	for _, o := range slices.Backward(s.leaderships) {
		if o.group == e.Group || e.Group == nil {
			o.left = cmp.Or(o.left, e)
			return
		}
	}
}

// heldAt reports whether no line up to an instant shows the leadership to be over.
func (o *leadership) heldAt(t instant) bool {
	hasLeft := o.left != nil && o.left.at() <= t
	isReplaced := o.next != nil && o.next.from.at() <= t
	return o.from.at() <= t && !hasLeft && !isReplaced
}

// leadershipsBetween returns the leaderships that are held at some time in a stretch.
func (q *analysis) leadershipsBetween(from, to instant) (held []*leadership) {
	for _, o := range q.leaderships {
		if o.from.at() > to {
			break
		}
		if o.heldAt(max(from, o.from.at())) {
			held = append(held, o)
		}
	}
	return held
}

// ledAfter reports whether any leader is first seen after an instant.
func (q *analysis) ledAfter(t instant) bool {
	return len(q.leaderships) > 0 && q.leaderships[len(q.leaderships)-1].from.at() >= t
}

// successions counts the election of a new leader as a complaint about the old one, if that did not notice it for a while.
// In some logs nothing else shows that the others lost it.
func (q *analysis) successions() {
	for _, o := range q.leaderships {
		if o.next == nil || o.next.leader == o.leader || o.next.from.by == nil {
			continue
		}
		s, elected := o.leader, o.next.from
		if !o.outlasted() {
			continue
		}
		e := &event{Observation: &record.Observation{Place: elected.Place, Last: elected.Place, Kind: record.BecameLeader, Since: elected.Time}, by: o.next.leader, peer: s}
		s.lost = slices.Insert(s.lost, len(s.lost)-len(s.lost.after(e.at())), e)
	}
}

// outlasted reports whether the leader's own log shows that it was out of touch when the next one was elected.
func (o *leadership) outlasted() bool {
	if o.next == nil {
		return false
	}
	s, elected := o.leader, o.next.from.at()
	since := max(elected.minus(limit.ClockSlack), min(elected, o.from.at().plus(limit.Waking/2))) // its own election does not count
	if s.contactBetween(since, elected.plus(limit.Overlooked)) || o.yielded(elected) {
		return false
	}
	restarted := s.starts.anyBetween(o.from.at(), elected+1)
	usurped := o.next.leader.forcings.anyBetween(o.from.at(), elected+1)
	rival := o.from.Note.Term > 0 && o.next.from.Note.Term == o.from.Note.Term // nobody has elected it in place of this one
	if restarted || usurped || rival {
		return false
	}
	next := s.firstAfter(elected)
	switch {
	case next == nil || !s.runsAt(min(o.from.at().plus(limit.ClockSlack), elected), elected):
		return false
	case o.left != nil && o.left.at() <= elected: // it may have handed over
		return len(s.alone.between(o.left.at(), o.left.at())) > 0
	case o.from.Note.Term == 0: // without terms, a leader need not say that it steps down
		lostItBefore := s.alone.anyBetween(o.from.at(), elected) && !s.aloneAt(elected)
		return !lostItBefore && s.missesMajority(elected)
	}
	return o.left != nil || next.starts()
}

// missesMajority reports whether the next thing that a server says after an instant is that it has no majority. That it has
// lost the leader of another group may come first, but is not enough.
func (s *server) missesMajority(t instant) bool {
	for _, e := range s.timed.between(t+1, t.plus(limit.Joining)) {
		if !e.losesLeader() {
			return e.Kind == record.HadNoLeader
		}
	}
	return false
}

// yielded reports whether the leader stepped down soon after an election, without having missed its majority.
func (o *leadership) yielded(elected instant) bool {
	left := o.left
	return left != nil && left.at() > elected && left.at().since(elected) < limit.Overlooked && len(o.leader.alone.between(left.at(), left.at())) == 0
}

// firstAfter returns the first event in the server's log after an instant, or nil.
func (s *server) firstAfter(t instant) *event { return s.timed.after(t + 1).first() }

// findOutages finds the stretches from the loss of a leader to the next election. The incidents are sorted by time.
func (q *analysis) findOutages() {
	for _, o := range q.leaderships {
		from, to := q.loss(o), record.Place{}
		if o.next != nil {
			to = o.next.from.Place
		} else if !from.Known() {
			from = q.abandoned(o)
		}
		handedOver := o.lostTo == nil || o.lostTo.Kind == Shutdown
		o.resignedFor = q.ownRemoval(o)
		isSeamless := timeOf(to) <= timeOf(from) || handedOver && timeOf(to).since(timeOf(from)) < limit.Second
		if timeOf(from) == 0 || to.Known() && isSeamless {
			continue
		}
		o.outage, o.lostAt = true, from
		outage := Outage{From: from, To: to}
		if o.next != nil && (!q.measures(o, from) || q.mayMissElection(o, from)) {
			o.untimed, outage.To, outage.Untimed = true, from, true
		}
		if q.groups > 1 {
			outage.Group = o.group.Name
		}
		for k, i := range q.incidents {
			if i == o.lostTo || i.weakens(outage) {
				outage.Incidents = append(outage.Incidents, k)
			}
		}
		q.blameLastAbsence(o, outage)
		q.outages = append(q.outages, outage)
	}
}

// ownRemoval returns the incident in which a leader took itself out of the cluster and stepped down for that, or nil.
func (q *analysis) ownRemoval(o *leadership) *Incident {
	if o.left == nil || o.lostTo != nil || o.leader.alone.anyBetween(o.left.at()-1, o.left.at()+1) { // it may have missed its majority
		return nil
	}
	for _, i := range q.incidents {
		gap := o.left.at().distanceTo(timeOf(i.From))
		if i.Kind == Removed && q.hasRunAs(o.leader, i.Server) && gap <= limit.ClockSlack {
			return i
		}
	}
	return nil
}

// endedAsPlanned reports whether a leader left on request, and the next one followed without trouble.
func (o *leadership) endedAsPlanned() bool {
	switch {
	case o.next == nil:
		return false
	case o.resignedFor != nil: // it need not hand over, and then the others wait for their timeout
		return o.next.from.at().since(o.left.at()) <= limit.Quiet
	}
	return o.lostTo != nil && o.lostTo.Kind == Shutdown && !o.outage
}

// measures reports whether the time from a line to the election that follows a leadership means anything. If two clocks that
// were not compared give it, then one of the two logs must also show the other end at about that time.
func (q *analysis) measures(o *leadership, from record.Place) bool {
	first, last, elected := cmp.Or(q.writerOf(from), o.leader), o.next.from.by, o.next.from.at()
	if last == nil || q.compared(first, last) {
		return true
	}
	showsLoss := len(last.troubles(timeOf(from).minus(limit.ClockSlack), timeOf(from).plus(limit.Quiet))) > 0
	showsElection := slices.ContainsFunc(first.timed.between(elected.minus(limit.Overlooked), elected.plus(limit.Overlooked)), func(e *event) bool {
		return e.Kind == record.BecameLeader || e.Kind == record.HeardOthers
	})
	return showsLoss || showsElection
}

// mayMissElection reports whether somebody may have led between the loss of a leader and the next election that is seen. That
// takes a term in between whose outcome is not known: no line shows its campaign, or a server's log is absent for that time.
func (q *analysis) mayMissElection(o *leadership, from record.Place) bool {
	lost, won := o.from.Note.Term, o.next.from.Note.Term
	if lost == 0 || won <= lost+1 || o.group == nil || o.group != o.next.group {
		return false
	}
	absent := func(s *server) bool {
		isDown := slices.ContainsFunc(s.absences, func(i *Incident) bool { return i.Ground != Inferred && i.covers(timeOf(from)) })
		return s.log != nil && timeOf(s.log.First) > timeOf(from).plus(limit.Settling) && s.foundingStart() == nil && !isDown
	}
	first := lost + 1
	if o.lostMajority() && q.system.SkipsTerm() && !slices.ContainsFunc(q.servers, q.isVoterWithoutLog) {
		first++ // the leader has begun that term by itself, and any candidate in it would show
	}
	return first < won && !q.campaigned(o.group, first, won-1) || slices.ContainsFunc(q.servers, absent)
}

func (q *analysis) isVoterWithoutLog(s *server) bool { return s.log == nil && !q.isObserver(s.name) }

// writerOf returns the server that has an event at a line, or nil.
func (q *analysis) writerOf(line record.Place) *server {
	for _, s := range q.servers {
		if slices.ContainsFunc(s.timed.between(timeOf(line), timeOf(line)), func(e *event) bool { return e.Ref == line.Ref }) {
			return s
		}
	}
	return nil
}

// loss returns the first line which shows that the leader no longer served, and notes the incident that was the reason.
func (q *analysis) loss(o *leadership) record.Place {
	end := forever
	if o.next != nil {
		end = o.next.from.at()
	}
	if o.left != nil {
		end = min(end, o.left.at())
	}
	for _, i := range o.leader.absences {
		begins := timeOf(i.From)
		if i.vague { // it began after the leader's last line
			begins = timeOf(i.Evidence[0].Place)
		}
		endsProcess := i.Kind == Down || i.Kind == Shutdown
		mayOutlast := !i.To.Known() || end <= i.settled || i.vague
		isDuring := timeOf(i.From) >= o.from.at() && begins <= end.plus(limit.ClockSlack)
		endsLeadership := isDuring && (endsProcess || mayOutlast)
		if !endsLeadership || o.keptMajority(i) || q.keptFollowers(o, i) {
			continue
		}
		o.lostTo = i
		switch {
		case i.vague && timeOf(i.To) <= end:
			return i.To
		case !i.vague && timeOf(i.From) <= end:
			return i.From
		}
		break
	}
	if o.left == nil {
		return record.Place{}
	}
	return o.left.Place
}

// keptMajority reports whether the leader's own log shows that it led on while somebody could not reach it. A leader
// without a majority would have said so by then.
func (o *leadership) keptMajority(i *Incident) bool {
	from, by := timeOf(i.From), timeOf(i.From).plus(limit.Quiet)
	_, silent := o.leader.silentBetween(from.plus(limit.Overlooked), by)
	ran := o.leader.runsAt(from, by) && !silent && !o.leader.starts.anyBetween(from, by)
	ledOn := ran && o.heldAt(by) && !o.leader.alone.anyBetween(from.minus(limit.Overlooked), by)
	return i.Kind == Unreachable && !i.vague && ledOn
}

// keptFollowers reports whether a majority went on following a leader that they could not reach. They would have campaigned
// by then, had they not heard it either. That a request found no leader only shows that it could not be passed on.
func (q *analysis) keptFollowers(o *leadership, i *Incident) bool {
	from, by := timeOf(i.From), timeOf(i.From).plus(limit.Quiet)
	if i.Kind != Unreachable || i.vague || !o.heldAt(by) || o.leader.log == nil {
		return false
	}
	campaigns := func(e *event) bool { return e.Note.Kind != spec.Leaderless }
	return q.majority(from, func(s *server) bool {
		return s.runsAt(from, from.plus(limit.Settling)) && !s.starts.anyBetween(from, by) && !slices.ContainsFunc(s.alone.between(from, by), campaigns)
	})
}

// abandoned returns the line by which a majority had given up on a leader, if none of them may have heard it since.
// Logs that end soon after a fault show nothing else of it; see testdata/head/outages.txt.
func (q *analysis) abandoned(o *leadership) record.Place {
	gaveUp := make(map[*server]bool)
	for _, e := range o.leader.lost.after(o.from.at() + 1) {
		if !e.losesLeader() || e.Group != o.group || e.by.mayHear(o, e.at()) {
			continue
		}
		gaveUp[e.by] = true
		if q.majority(e.at(), func(s *server) bool { return gaveUp[s] }) {
			return e.Place
		}
	}
	return record.Place{}
}

// mayHear reports whether a line from an instant on suggests that the server hears the leader again. A candidate
// may hear only other candidates.
func (s *server) mayHear(o *leadership, t instant) bool {
	campaigns := s.log != nil && s.log.Campaigning == o.group
	follows := !campaigns && s.contact(t) != nil
	return follows || o.leader.contact(t) != nil
}

// weakens reports whether an incident left the cluster with fewer voters during an outage.
func (i *Incident) weakens(o Outage) bool {
	began := !o.To.Known() || timeOf(i.From) <= timeOf(o.To)
	lasted := !i.To.Known() || timeOf(i.To) >= timeOf(o.From)
	takesVoter := i.Kind.absence() || i.Kind.ofLinks() || slices.Contains([]IncidentKind{Removed, SlowDisk, Misconfigured}, i.Kind)
	return began && lasted && takesVoter
}
