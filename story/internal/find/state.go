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

	Voters     int  // 0 unless a line shows that not all members have a vote
	OnlyLeader bool // the leader was forced, and all other servers were removed

	OthersSealed bool

	Apart  string // a forced server that may still lead a cluster of its own
	Unseen string // a server without a log that may have been elected since the last leader was lost

	Stranded *Stranded // nil unless the majority may be gone, and Spare does not show that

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
	s := analyse(w, false).state(w.HasTwoLeaders())
	if s != nil {
		s.Full = fullDatabase(w.Complaints())
	}
	return s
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
	if s.Spare >= 0 {
		s.Stranded = q.stranded()
	}
	switch unseen := q.mayLeadUnseen(s, last); {
	case s.Stranded != nil:
		s.Leader, s.Term, s.Members, s.Spare = "", 0, 0, 0
		s.Adrift = []Standing{s.Stranded.Standing}
	case s.Leader != "":
		q.findAdrift(s, last)
	case unseen != nil:
		s.Unseen, s.Leaderless = unseen.name, record.Place{}
	case q.isStillSealed(last.leader) && !last.outage:
		s.Adrift = q.standings(Idle)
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

// mayLeadUnseen returns a server whose log is missing, and which may have succeeded a lost leader; or nil. In some systems, only the
// winner logs an election. One of the others must have run on without trouble, and most must be there to vote. Or else none of the
// logs is that of a member.
func (q *analysis) mayLeadUnseen(s *State, last *leadership) *server {
	isOut := func(m *server) bool { return s.isAway(m.name) || m.aloneAt(q.end) }
	mayFollow := func(m *server) bool {
		return m.log != nil && !isOut(m) && m.log.Last.Time > last.lostAt.Time+int64(limit.Round)
	}
	isLoggedMember := func(m *server) bool { return m.log != nil && !m.removedAt(q.end) }
	mayMissIt := slices.ContainsFunc(q.servers, mayFollow) || !slices.ContainsFunc(q.servers, isLoggedMember)
	if !last.outage || q.majority(q.end, isOut) || !mayMissIt {
		return nil
	}
	for _, m := range q.servers {
		if m.log == nil && m != last.leader && !isOut(m) && !m.removedAt(q.end) {
			return m
		}
	}
	return nil
}

// isSplit reports whether a new generation has begun, and the old one still has a leader too.
func (q *analysis) isSplit() bool {
	if !slices.ContainsFunc(q.incidents, func(i *Incident) bool { return i.newGeneration }) {
		return false
	}
	claims := q.claimants()
	return len(claims) > 1 || len(claims) == 1 && q.mayLeadApart(claims[0]) != ""
}

// mayLeadApart returns a forced server whose log ends while it leads, beside a leader that it has removed; or "". That the old
// members do not reach it says nothing about its clients.
func (q *analysis) mayLeadApart(other Standing) string {
	for _, claim := range q.standings(Leading) {
		s := q.named[claim.Server]
		if len(s.forcings) == 0 || claim.Server == other.Server {
			continue
		}
		if change := s.forcings[len(s.forcings)-1].lastChangeOf(q.named[other.Server]); change != nil && change.removes() {
			return s.name
		}
	}
	return ""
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
		if a, isAway := q.absenceAtEnd(m); isAway && !m.removedAt(q.end) {
			all = append(all, a)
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
	case q.isStillSealed(last.leader): // it has led nobody, so its log says nothing of the others
	case q.majority(q.end, seeksLeader):
		g.Leaderless = q.campaignAfter(last.leader)
	case last.left == nil && last.lostTo == nil && !restarted:
		g.Leader, g.Term = last.leader.name, last.from.Note.Term
	}
	return g
}

// campaignAfter returns since when some server has campaigned in vain, if the log of the leader has ended before that.
func (q *analysis) campaignAfter(leader *server) record.Place {
	for _, x := range q.standings(Seeking) {
		campaigns := slices.ContainsFunc(q.named[x.Server].alone.after(x.Since.Time), func(e *event) bool { return e.Note.Kind != spec.Leaderless })
		if q.groups == 1 && campaigns && !leader.runsAt(x.Since.Time, x.Since.Time) {
			return x.Since
		}
	}
	return record.Place{}
}

// findAdrift finds the servers that still run without a leader, although there is one. It is then open whether a member among them
// would help to elect the next.
func (q *analysis) findAdrift(s *State, last *leadership) {
	for _, x := range q.standings(Seeking) {
		m := q.named[x.Server]
		lastAlone := m.alone.until()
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
	s.State.Full = fullDatabase(s.Moments)
	for _, m := range s.Moments {
		if m.Kind != record.Troubled || m.Complaint.Repair == spec.RepairQuota {
			continue
		}
		c := m.Complaint
		goesOn := limit.Span(c.Until.Time-m.Time) >= limit.Stuck && limit.Span(end-c.Until.Time) <= limit.Settling && !record.OverAt(c).Known()
		if goesOn && (c.Kind == spec.Lags || s.StatesCause(m)) {
			s.State.Ongoing = append(s.State.Ongoing, m)
		}
	}
}

// fullDatabase returns the last complaint that a database has reached its quota, or nil if a line has cleared that alarm since.
// It is one alarm for the whole cluster.
func fullDatabase(moments []*record.Moment) (full *record.Moment) {
	var cleared int64
	for _, m := range moments {
		if m.Kind != record.Troubled || m.Complaint.Repair != spec.RepairQuota {
			continue
		}
		cleared = max(cleared, record.OverAt(m.Complaint).Time)
		if full == nil || m.Complaint.Until.Time > full.Complaint.Until.Time {
			full = m
		}
	}
	if full != nil && full.Complaint.Until.Time <= cleared {
		return nil
	}
	return full
}
