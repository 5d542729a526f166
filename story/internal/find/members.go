package find

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// This file finds who is a member at the end of the logs, and which members are away.

// findMembers finds who is away at the end, and counts the members.
func (q *analysis) findMembers(s *State, last *leadership) {
	members := slices.DeleteFunc(slices.Clone(q.servers), func(m *server) bool { return !q.isMemberAtEnd(m, last) })
	for _, m := range members {
		if a, isAway := q.absenceAtEnd(m); isAway && m.name != s.Leader {
			s.Away = append(s.Away, a)
		}
	}
	remains := func(m *server) bool { return m.name != s.Leader && !m.removedAt(q.end) }
	s.OnlyLeader = s.Leader != "" && len(last.leader.forcings) > 0 && len(q.servers) > 1 && !slices.ContainsFunc(q.servers, remains)
	if !q.areAllMembers(members, last.group) {
		return
	}
	if voters := last.voters(); voters > 0 && voters < len(members) {
		if s.Away == nil { // otherwise it is open whether those have a vote
			s.Members, s.Voters, s.Spare = len(members), voters, (voters-1)/2
		}
		return
	}
	s.Members, s.Spare = len(members), (len(members)-1)/2-len(s.Away)
	if s.Spare < 0 && s.Leader != "" { // either it has stepped down unseen, or some of the others are no voters
		s.Leader, s.Term, s.Members, s.Spare = "", 0, 0, 0
	}
}

// voters returns how many members have a vote in the last configuration that a leader has logged or made, or 0 if no line says that.
func (o *leadership) voters() int {
	if log := o.leader.log; log != nil && log.Voters > 0 {
		return int(log.Voters)
	}
	for _, e := range slices.Backward(o.leader.timed.after(o.from.Time)) {
		if e.Kind == record.Added || e.Kind == record.Removed {
			return int(e.Note.Of)
		}
	}
	return 0
}

// absenceAtEnd returns why a server takes no part at the end. The logs may end before that has become an incident.
func (q *analysis) absenceAtEnd(s *server) (a Absence, isAway bool) {
	if i := q.lastingAbsence(s); i != nil {
		return Absence{s.name, i.Kind, i.From}, true
	}
	if refusal := s.refusedToRun(); refusal != nil {
		return Absence{s.name, Down, refusal.Place}, true
	}
	if missed := s.missedAfterItsLog(); missed != nil && !q.skewed {
		return Absence{s.name, Unreachable, missed.Place}, true
	}
	return a, false
}

// missedAfterItsLog returns the first complaint about a leader that was replaced, and has not written or answered since; or nil.
// Had it run, it would have said that it steps down.
func (s *server) missedAfterItsLog() *event {
	if s.log == nil || len(s.leaderships) == 0 {
		return nil
	}
	o := s.leaderships[len(s.leaderships)-1]
	if o.left != nil || o.next == nil || o.next.from.Time <= s.log.Last.Time || s.contact(o.next.from.Time) != nil {
		return nil
	}
	return s.lost.after(s.log.Last.Time).first()
}

// refusedToRun returns the line in which a member finds its data gone, if its log ends with that; or nil.
func (s *server) refusedToRun() *event {
	all := s.split()
	empty := all[len(all)-1].find(record.FoundNoDataAsMember)
	if empty == nil || s.log == nil || s.log.Last.Time > empty.Time+int64(limit.Waking) || s.contact(empty.Time) != nil {
		return nil
	}
	return empty
}

// isMemberAtEnd reports whether Raft has had to do with a server, and no line has removed it. A server that only runs beside the
// cluster, and was never added, is none. Nor is one that a new generation has left behind.
func (q *analysis) isMemberAtEnd(s *server, last *leadership) bool {
	if s.removedAt(q.end) {
		return false
	}
	var since int64
	for _, i := range q.incidents {
		isPartOfIt := i.Server == s.name || slices.Contains(i.With, s.name)
		if (i.newGeneration || i.Kind == Forced) && !isPartOfIt {
			since = i.From.Time
		}
	}
	tookPart := len(s.reached.after(since))+len(s.members.after(since)) > 0
	return s == last.leader || tookPart || since == 0 && len(s.lost)+len(s.leaderships) > 0
}

// lastingAbsence returns the absence of a server that no line shows to be over, or nil.
func (q *analysis) lastingAbsence(s *server) *Incident {
	if len(s.absences) == 0 {
		return nil
	}
	i := s.absences[len(s.absences)-1]
	lastMissed := i.From.Time
	if len(s.lost) > 0 {
		lastMissed = max(lastMissed, s.lost.last().Time)
	}
	isBack := i.To.Known() || i.Kind != Suspended && s.starts.anyBetween(i.From.Time+int64(limit.ClockSlack), forever)
	heardSince := s.contact(lastMissed+int64(limit.ClockSlack)) != nil
	logEnds := s.log != nil && s.log.Last.Time <= i.From.Time+int64(limit.Shutdown)
	neverJoined := len(s.members) > 0 && len(s.own)+len(s.reached) == 0
	if isBack || heardSince || i.settled < q.end-int64(limit.Quiet) && !logEnds && !neverJoined {
		return nil
	}
	return i
}

// areAllMembers reports whether a group has no members but these. One without a log may be counted twice, under its id and under
// its address.
func (q *analysis) areAllMembers(members []*server, g *spec.Group) bool {
	if g == nil || len(members) < 2 || slices.ContainsFunc(members, func(s *server) bool { return s.log == nil }) {
		return false
	}
	for id := range g.Servers() {
		s := q.named[q.label(record.ServerRef{Group: g, ID: spec.ID(id + 1)})]
		if s == nil || s.log == nil && !s.removedAt(q.end) {
			return false
		}
		if g.Protocol != nil && !slices.Contains(members, s) { // Kafka's brokers follow the quorum without a vote
			return false
		}
	}
	return true
}
