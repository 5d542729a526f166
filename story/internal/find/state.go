package find

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// State is how a cluster stands at the end of its logs. story.State explains the fields.
type State struct {
	Leader         string
	Term           uint64
	Leaderless     record.Place
	Stopped        bool
	Away           []Absence
	Members, Spare int
	Rivals, Adrift []Standing
	Groups         []GroupState

	Full    *record.Moment   // a database has reached its quota, and no line shows that to be over; usually nil
	Ongoing []*record.Moment // the causes of trouble that servers still report at the end
}

// GroupState is how one of several groups stands. If it has neither a leader nor a line since which it has none, that is open.
type GroupState struct {
	Group      string
	Leader     string
	Term       uint64
	Leaderless record.Place
}

// Absence is a member that takes no part at the end.
type Absence struct {
	Server string
	Kind   IncidentKind
	Since  record.Place
}

// StateSoFar returns how the cluster stands after the lines so far, or nil if they do not show that.
func StateSoFar(w *record.Watch) *State {
	if !w.Printed {
		return nil
	}
	return analyse(w, false).state(false)
}

// state returns how the cluster stands at the end, or nil if the lines do not show that. One server's log does not show what the
// others did. unclear says that the logs may not be those of one cluster.
func (q *analysis) state(unclear bool) *State {
	switch {
	case q.excerpt || q.end == 0:
		return nil
	case q.allStopped():
		return &State{Stopped: true}
	case q.hasSeveralGroups() && (unclear || q.skewed):
		return nil
	case q.hasSeveralGroups():
		return q.stateOfGroups()
	case unclear || q.skewed || q.groups != 1 || q.isSplit():
		return q.stateByStandings()
	}
	last := q.leaderships[len(q.leaderships)-1]
	end := q.endOf(last)
	s := &State{Leader: end.Leader, Term: end.Term, Leaderless: end.Leaderless}
	q.findMembers(s, last)
	if s.Leader != "" {
		q.findAdrift(s, last)
	}
	return s
}

// hasSeveralGroups reports whether groups that are not generations of one have had leaders.
func (q *analysis) hasSeveralGroups() bool {
	return q.groups > 1 && slices.ContainsFunc(q.leaderships, func(o *leadership) bool {
		first := q.leaderships[0].group
		return o.group == nil || first == nil || o.group.BaseName() != first.BaseName()
	})
}

// isSplit reports whether a new generation has begun, and the old one still has a leader too.
func (q *analysis) isSplit() bool {
	return slices.ContainsFunc(q.incidents, func(i *Incident) bool { return i.newGeneration }) && len(q.claimants()) > 1
}

// stateOfGroups returns the state of several groups. Each may have other members, so it counts none.
func (q *analysis) stateOfGroups() *State {
	s := &State{Away: q.allAway()}
	for _, o := range q.leaderships {
		if o.next == nil {
			s.Groups = append(s.Groups, q.endOf(o))
		}
	}
	mayHaveNoMajority := q.majority(q.end, func(m *server) bool { return s.isAway(m.name) })
	for k, g := range s.Groups {
		if mayHaveNoMajority || s.isAway(g.Leader) {
			s.Groups[k].Leader, s.Groups[k].Term = "", 0
		}
	}
	return s
}

// allAway returns the lasting absences of all servers that no line removes.
func (q *analysis) allAway() (all []Absence) {
	for _, m := range q.servers {
		if i := q.lastingAbsence(m); i != nil && !m.removedAt(q.end) {
			all = append(all, Absence{m.name, i.Kind, i.From})
		}
	}
	return all
}

func (s *State) isAway(server string) bool {
	return slices.ContainsFunc(s.Away, func(a Absence) bool { return a.Server == server })
}

// endOf finds who leads a group at the end, or since when nobody does.
func (q *analysis) endOf(last *leadership) (g GroupState) {
	if last.group != nil {
		g.Group = last.group.Name
	}
	seeksLeader := func(m *server) bool {
		return m != last.leader && m.alone.anyBetween(last.from.Time+int64(limit.Settling), forever) && m.aloneAt(q.end)
	}
	restarted := last.leader.starts.anyBetween(last.from.Time+int64(limit.ClockSlack), forever)
	switch {
	case last.outage:
		g.Leaderless = last.lostAt
	case q.isStillSealed(last.leader):
		g.Leaderless = last.from.Place
	case last.left == nil && last.lostTo == nil && !restarted && !q.majority(q.end, seeksLeader):
		g.Leader, g.Term = last.leader.name, last.from.Note.Term
	}
	return g
}

// findAdrift finds the servers that still run without a leader, although there is one. It is then open whether a member among them
// would help to elect the next.
func (q *analysis) findAdrift(s *State, last *leadership) {
	for _, x := range q.standings(Seeking) {
		m := q.named[x.Server]
		lastAlone := m.alone.last().Time
		isRecent := limit.Span(q.end-lastAlone) <= limit.Quiet && limit.Span(lastAlone-last.from.Time) >= limit.Settling
		if !isRecent || m == last.leader || s.isAway(m.name) || !x.Removed && m.answer(lastAlone) != nil {
			continue
		}
		s.Adrift = append(s.Adrift, x)
		if q.isMemberAtEnd(m, last) {
			s.Members, s.Spare = 0, 0
		}
	}
}

// findTroubles adds to the state what servers still complain of at the end.
func (s *Course) findTroubles(end int64) {
	var cleared int64 // the alarm of a full database is one for the whole cluster
	for _, m := range s.Moments {
		if m.Kind != record.Troubled {
			continue
		}
		c, full := m.Complaint, s.State.Full
		goesOn := limit.Span(c.Until.Time-m.Time) >= limit.Stuck && limit.Span(end-c.Until.Time) <= limit.Settling && !record.OverAt(c).Known()
		switch {
		case c.Repair == spec.RepairQuota:
			cleared = max(cleared, record.OverAt(c).Time)
			if full == nil || c.Until.Time > full.Complaint.Until.Time {
				s.State.Full = m
			}
		case goesOn && (c.Kind == spec.Lags || s.StatesCause(m)):
			s.State.Ongoing = append(s.State.Ongoing, m)
		}
	}
	if full := s.State.Full; full != nil && full.Complaint.Until.Time <= cleared {
		s.State.Full = nil
	}
}

// findMembers finds who is away at the end, and counts the members.
func (q *analysis) findMembers(s *State, last *leadership) {
	members := slices.DeleteFunc(slices.Clone(q.servers), func(m *server) bool { return !q.isMemberAtEnd(m, last) })
	for _, m := range members {
		if i := q.lastingAbsence(m); i != nil && m.name != s.Leader {
			s.Away = append(s.Away, Absence{m.name, i.Kind, i.From})
		} else if refusal := m.refusedToRun(); refusal != nil {
			s.Away = append(s.Away, Absence{m.name, Down, refusal.Place})
		}
	}
	if !q.areAllMembers(members, last.group) {
		return
	}
	s.Members, s.Spare = len(members), (len(members)-1)/2-len(s.Away)
	if s.Spare < 0 && s.Leader != "" { // either it has stepped down unseen, or some of the others are no voters
		s.Leader, s.Term, s.Members, s.Spare = "", 0, 0, 0
	}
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
	}
	return true
}
