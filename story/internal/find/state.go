package find

import (
	"slices"

	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/internal/health"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// State is what the logs show of a cluster at their end. Package health draws the conclusions, and story.State explains the fields.
type State struct {
	GroupState              // of the only group
	Elected    record.Place // the first line that shows its leader
	Follower   string       // a server that has a leader whom no line names
	RestsOn    assume.List  // the guesses without which the lines would show no outage

	// See [health.Group].
	Members          []health.Member
	List             health.List
	Cuts             []health.Cut
	SeesLinks        bool
	Voters, Expected int
	System           System
	Word             string // what the protocol calls a term
	End              int64  // the time of the last line

	Stopped        bool // the last word of each server is that it was told to stop
	Away           []Absence
	Rivals, Adrift []Standing
	Groups         []GroupState

	OnlyLeader bool // the leader was forced, and all other servers were removed

	OthersSealed bool

	Apart  string // a forced server that may still lead a cluster of its own
	Unseen string // a server without a log that may have been elected since the last leader was lost

	Stranded *Stranded // nil unless the majority may be gone

	Crashes   map[string]int        // of each member in a crash loop
	DiskWaits map[string]limit.Span // the last one of each member that is slow

	EndedLogs []string // see [analysis.endedLogs]
	Skewed    bool     // the clocks of the logs disagree

	Quota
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
	return analyse(w, w.Skewed != nil && w.Skewed()).state(w.HasTwoLeaders())
}

// state returns what the lines show at the end, or nil if that is nothing. One server's log does not show what the others did.
// unclear says that the logs may not be those of one cluster.
func (q *analysis) state(unclear bool) *State {
	s := &State{System: q.system, Word: q.word, End: int64(q.end), Skewed: q.skewed, Quota: q.quota(), EndedLogs: q.endedLogs()}
	s.Crashes, s.DiskWaits = map[string]int{}, map[string]limit.Span{}
	unclear = unclear || q.skewed
	s.Stopped = q.isShutDown()
	switch isAlone := q.excerpt && q.emptyLogs() == nil; {
	case isAlone && s.Full != nil && !q.untested: // the alarm holds for all members
		return s
	case isAlone, q.end == 0, q.hasSeveralGroups() && unclear && !s.Stopped:
		return nil
	}
	var last *leadership
	isOneCluster := !unclear && !q.isSplit()
	if isOneCluster && q.groups == 1 {
		last = q.lastLeadership()
	}
	members := slices.DeleteFunc(slices.Clone(q.servers), func(m *server) bool { return !q.isMemberAtEnd(m, last) })
	for _, m := range members {
		if a, isAway := q.absenceAtEnd(m); isAway {
			s.Away = append(s.Away, a)
		}
	}
	switch {
	case s.Stopped: // so nobody leads
		s.RestsOn, s.Quota = q.basis.List.Guesses().Of(assume.OneServer), Quota{}
	case q.hasSeveralGroups():
		q.leadersOfGroups(s)
	case last != nil:
		q.lastLeader(s, last)
	case !q.leadersByOwnLogs(s, isOneCluster) && s.Full == nil && s.EndedLogs == nil:
		return nil
	}
	if last == nil && q.hasGathered(s, members) {
		led := q.named[s.Leader].leaderships
		last = led[len(led)-1]
	}
	q.listMembers(s, members, last)
	q.listCuts(s)
	switch {
	case s.Groups != nil && len(s.Members) > 3: // a replicated group has three members or more
		s.List = min(s.List, health.Servers)
	case s.Groups == nil && last == nil && (!isOneCluster || q.groups > 1):
		s.List = health.Partial
	}
	return s
}

// lastLeadership returns the one that counts at the end. A controller of Kafka that is formatted again leads an old epoch by itself for a
// while, and deposes nobody.
func (q *analysis) lastLeadership() *leadership {
	all := q.leaderships
	last := all[len(all)-1]
	if len(all) == 1 || !q.hasObservers() {
		return last
	}
	before := all[len(all)-2]
	if last.left != nil && before.left == nil && before.leader != last.leader && before.from.Note.Term > last.from.Note.Term {
		return before
	}
	return last
}

// lastLeader finds what has become of the last of a single line of leaders.
func (q *analysis) lastLeader(s *State, last *leadership) {
	s.GroupState, s.Elected, s.Stranded = q.endOf(last), last.from.Last, q.stranded()
	if !last.leader.isLogged() && !q.isFollowed(s, last.leader) {
		s.Leader, s.Term = "", 0
	}
	if s.Leader != "" && s.Stranded != nil && last.leader.runsAt(q.end, timeOf(s.Stranded.Since).plus(limit.Quiet)) {
		s.Stranded = nil // without a majority, the leader would have stepped down by then
	}
	remains := func(m *server) bool { return m.name != s.Leader && !m.removedAt(q.end) }
	s.OnlyLeader = s.Leader != "" && len(last.leader.forcings) > 0 && len(q.servers) > 1 && !slices.ContainsFunc(q.servers, remains)
	switch unseen := q.mayLeadUnseen(s, last); {
	case s.Stranded != nil:
		s.Leader, s.Term, s.Adrift = "", 0, []Standing{s.Stranded.Standing}
	case s.Leader != "":
		if q.findAdrift(s, last); slices.ContainsFunc(s.Adrift, q.isLastToWrite) {
			s.Leader, s.Term = "", 0
		}
	case unseen != nil:
		s.Unseen, s.Leaderless = unseen.name, record.Place{}
	case q.isStillSealed(last.leader) && !last.outage:
		s.Adrift = q.standings(Idle)
	case s.Leaderless.Known() && q.isOutageStale(s):
		s.Leaderless = record.Place{}
	case s.Leaderless.Known() && q.standings(Seeking) == nil: // no server says by itself that it has no leader
		if s.RestsOn = q.basis.Under(last.from.Ref, s.Leaderless.Ref).MayInvent(); s.RestsOn != nil {
			s.Leaderless = record.Place{}
		}
	}
	s.Away = slices.DeleteFunc(s.Away, func(a Absence) bool { return a.Server == s.Leader })
}

// isOutageStale reports whether the logs go on long after the last sign that nobody leads, although a majority may run. In some systems,
// a server without a leader says so again and again, but the election that ends it may be below the level of the logs.
func (q *analysis) isOutageStale(s *State) bool {
	if q.system.MissesLeader() == 0 {
		return false
	}
	lastSign := timeOf(s.Leaderless)
	for _, m := range q.servers {
		lastSign = max(lastSign, m.alone.until())
	}
	return q.end.since(lastSign) > limit.Backoff && !q.majority(q.end, func(m *server) bool { return s.isAway(m.name) })
}

// isFollowed reports whether some log shows a server that runs at the end, and has not lost a leader whose own log is missing.
func (q *analysis) isFollowed(s *State, leader *server) bool {
	return slices.ContainsFunc(q.servers, func(m *server) bool {
		runs := len(m.own) > 0 && m.back == nil && !s.isAway(m.name) && !q.mayBeBackUnseen(m)
		return m != leader && runs && !m.aloneAt(q.end) && q.standingOf(m).Stance != Seeking
	})
}

// isLastToWrite reports whether all other logs have ended when a member loses its leader. A leader that ran on would have missed it.
func (q *analysis) isLastToWrite(x Standing) bool {
	writesOn := func(m *server) bool {
		return m.name != x.Server && m.log != nil && timeOf(m.log.Last) >= timeOf(x.Since)
	}
	return !x.Removed && q.system.MissesFollowers() && !slices.ContainsFunc(q.servers, writesOn)
}

// hasGathered reports whether the only server that leads by its own log has reached all members since its election.
func (q *analysis) hasGathered(s *State, members []*server) bool {
	isLeftOut := func(m *server) bool {
		return m.name != s.Leader && !slices.ContainsFunc(m.reached.after(timeOf(s.Elected)), func(e *event) bool { return e.by.name == s.Leader })
	}
	return s.Leader != "" && s.Apart == "" && len(q.named[s.Leader].leaderships) > 0 && !slices.ContainsFunc(members, isLeftOut)
}

// hasSeveralGroups reports whether groups that are not generations of one have had leaders.
func (q *analysis) hasSeveralGroups() bool {
	isRestored := slices.ContainsFunc(q.incidents, func(i *Incident) bool { return i.Kind == Restored }) // into a cluster that began empty
	return q.groups > 1 && !isRestored && slices.ContainsFunc(q.leaderships, func(o *leadership) bool {
		first := q.leaderships[0].group
		return o.group == nil || first == nil || o.group.BaseName() != first.BaseName()
	})
}

// mayLeadUnseen returns a server whose log is missing, and which may have succeeded a lost leader; or nil. In some systems, only the
// winner logs an election. One of the others must have run on without trouble, and most must be there to vote. Or else no log
// shows a member that runs.
func (q *analysis) mayLeadUnseen(s *State, last *leadership) *server {
	hasEndedLog := func(m *server) bool { return slices.Contains(s.EndedLogs, m.name) }
	isLogged := func(m *server) bool { return m.log != nil && !hasEndedLog(m) }
	isOut := func(m *server) bool { return s.isAway(m.name) || m.aloneAt(q.end) && !hasEndedLog(m) }
	mayFollow := func(m *server) bool {
		return isLogged(m) && !isOut(m) && timeOf(m.log.Last) > timeOf(last.lostAt).plus(limit.Round)
	}
	isWitness := func(m *server) bool {
		return isLogged(m) && !m.removedAt(q.end) && (s.EndedLogs == nil || !s.isAway(m.name))
	}
	mayMissIt := slices.ContainsFunc(q.servers, mayFollow) || !slices.ContainsFunc(q.servers, isWitness)
	if !last.outage || q.majority(q.end, isOut) || !mayMissIt {
		return nil
	}
	for _, m := range q.servers {
		mayLead := hasEndedLog(m) || m.log == nil && m != last.leader
		if mayLead && !isOut(m) && !m.removedAt(q.end) {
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

// leadersOfGroups finds who leads each of several groups.
func (q *analysis) leadersOfGroups(s *State) {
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
		return m != last.leader && m.back == nil && m.alone.anyBetween(last.from.at().plus(limit.Settling), forever) && m.aloneAt(q.end)
	}
	restarted := last.leader.starts.anyBetween(last.from.at().plus(limit.ClockSlack), forever)
	switch {
	case q.untested && (last.outage || q.majority(q.end, seeksLeader)): // its adapter may miss the next election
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
		campaigns := slices.ContainsFunc(q.named[x.Server].alone.after(timeOf(x.Since)), func(e *event) bool { return e.Note.Kind != spec.Leaderless })
		if q.groups == 1 && campaigns && !leader.runsAt(timeOf(x.Since), timeOf(x.Since)) {
			return x.Since
		}
	}
	return record.Place{}
}

// findAdrift finds the servers that still run without a leader, although there is one.
func (q *analysis) findAdrift(s *State, last *leadership) {
	for _, x := range q.standings(Seeking) {
		m := q.named[x.Server]
		lastAlone := m.alone.until()
		isRecent := q.end.since(lastAlone) <= limit.Quiet && lastAlone.since(last.from.at()) >= limit.Settling
		wasAnswered := !x.Removed && m.answer(lastAlone) != nil
		if !isRecent || m == last.leader || s.isAway(m.name) || wasAnswered {
			continue
		}
		s.Adrift = append(s.Adrift, x)
	}
}

// findTroubles adds to the state what servers still complain of at the end.
func (s *Analysis) findTroubles(end instant) {
	for _, m := range s.Moments {
		if m.Kind != record.Troubled || m.Complaint.Repair == spec.RepairQuota {
			continue
		}
		c := m.Complaint
		goesOn := timeOf(c.Until).since(timeOf(m.Place)) >= limit.Stuck && end.since(timeOf(c.Until)) <= limit.Settling && !record.OverAt(c).Known()
		if goesOn && (c.Kind == spec.Lags || s.StatesCause(m)) {
			s.State.Ongoing = append(s.State.Ongoing, m)
		}
	}
}
