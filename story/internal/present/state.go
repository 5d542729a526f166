package present

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/internal/advice"
	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/internal/health"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// State is what the logs show of a cluster now. Package health draws the conclusions, and story.State explains the fields.
type State struct {
	GroupState              // of the only group
	Elected    record.Place // the first line that shows its leader
	Follower   string       // a server that has a leader whom no line names
	RestsOn    assume.List  // the guesses without which the lines would show no outage, or no rivals

	// See [health.Group].
	Members          []health.Member
	List             health.List
	Cuts             []health.Cut
	SeesLinks        bool
	MayMissFailure   bool
	Voters, Expected int
	System           advice.System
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

	Unreached *health.Cut // a link over which complaints go on; usually nil

	stalled []string // see [Stalled]

	Stranded *Stranded // nil unless the majority may be gone

	Crashes   map[string]int        // of each member in a crash loop
	DiskWaits map[string]limit.Span // the last one of each member that is slow

	// Nameless are the logs that do not name their servers, which may be among the members WithoutLog.
	Nameless, WithoutLog []string

	EndedLogs []string // the servers whose logs have ended with a process, and do not show the next one
	Skewed    bool     // the clocks of the logs disagree

	Quota
}

// GroupState is how one of several groups stands. If it has neither a leader nor a line since which it has none, that is open.
type GroupState struct {
	Group      string
	Leader     string
	Term       uint64
	Leaderless record.Place
}

// State returns what the lines show, or nil if that is nothing. unclear says that the logs may not be those of one cluster.
func (c *Cluster) State(unclear bool) *State {
	now := &State{
		System: c.System, Word: c.watch.Word(), End: c.end.Time, Skewed: c.Skewed, Quota: c.Quota(), Stopped: c.IsShutDown(),
		MayMissFailure: !c.complains(), EndedLogs: names(c.where(c.hasEndedLog)), Crashes: map[string]int{}, DiskWaits: map[string]limit.Span{},
	}
	unclear = unclear || c.Skewed
	switch {
	case c.end.Time == 0 && now.Full.Known(): // the alarm holds for all members, and needs no times
		return now
	case c.end.Time == 0, c.HasSeveralGroups() && (unclear || c.namesEachReplica()) && !now.Stopped:
		return nil
	case advice.HidesHealth(c.System):
		for _, name := range names(c.servers) {
			now.Members = append(now.Members, health.Member{Name: name, Condition: health.Unseen})
		}
		return now
	}
	var last *lead
	isOneCluster := !unclear && !c.isSplit()
	if isOneCluster {
		last = c.lastLead()
	}
	for _, s := range c.servers {
		if a := c.absenceOf(s); a != nil && c.isMember(s, last) {
			now.Away = append(now.Away, *a)
		}
	}
	switch {
	case now.Stopped: // so nobody leads
		now.RestsOn, now.Quota = c.Basis.List.Guesses().Of(assume.OneServer), Quota{}
	case last != nil:
		c.followLast(now, last)
	case c.HasSeveralGroups():
		c.leadersOfGroups(now)
	case !c.leadersByOwnLogs(now, isOneCluster) && !now.Full.Known() && now.EndedLogs == nil:
		return nil
	}
	if last == nil {
		last = c.gatheredLead(now)
	}
	c.listMembers(now, last)
	c.listCuts(now)
	now.Unreached = c.unreached()
	now.stalled = c.stalledGroups()
	switch {
	case now.Groups != nil && len(now.Members) > 3: // a replicated group has three members or more
		now.List = min(now.List, health.Servers)
	case now.Groups == nil && last == nil && (!isOneCluster || len(c.leads) > 1):
		now.List = health.Partial
	}
	return now
}

func (now *State) isAway(s *server) bool {
	return slices.ContainsFunc(now.Away, func(a Absence) bool { return a.Server == s.name })
}

// followLast finds what has become of the last of a single line of leaders.
func (c *Cluster) followLast(now *State, last *lead) {
	leader := last.leader
	now.GroupState, now.Elected, now.Stranded = c.stateOf(last), last.Elected, c.stranded()
	if !c.isWitnessed(last) {
		now.Leader, now.Term = "", 0
	}
	if now.Leader != "" && now.Stranded != nil && record.Between(now.Stranded.Since, leader.lastLine()) >= limit.Quiet {
		now.Stranded = nil // without a majority, the leader would have stepped down by then
	}
	remains := func(s *server) bool { return s != leader && !s.isRemoved() && !s.isOnlyNamed }
	now.OnlyLeader = now.Leader != "" && leader.Forced.Known() && len(c.servers) > 1 && !c.any(remains)
	switch unseen := c.mayLeadUnseen(now, last); {
	case now.Stranded != nil:
		now.Leader, now.Term, now.Adrift = "", 0, []Standing{now.Stranded.Standing}
	case now.Leader != "":
		if now.Adrift = c.adrift(now, last); slices.ContainsFunc(now.Adrift, c.isLastToWrite) {
			now.Leader, now.Term = "", 0
		}
	case unseen != nil:
		now.Unseen, now.Leaderless = unseen.name, record.Place{}
	case !now.Leaderless.Known():
		now.Adrift = c.Standings(Idle, Seeking)
	case c.isOutageStale(now), c.mayHideElection(now), c.mayFollowUnseen(now):
		now.Leaderless = record.Place{}
	case c.Standings(Seeking) == nil: // no server says by itself that it has no leader
		if now.RestsOn = c.Basis.Under(last.Elected.Ref, now.Leaderless.Ref).MayInvent(); now.RestsOn != nil {
			now.Leaderless = record.Place{}
		}
	}
	now.Away = slices.DeleteFunc(now.Away, func(a Absence) bool { return a.Server == now.Leader })
	now.Adrift = slices.DeleteFunc(now.Adrift, func(x Standing) bool { return now.isAway(c.named[x.Server]) })
}

// isOutageStale reports whether the logs go on long after the last sign that nobody leads, although a majority may run. In some systems,
// a server without a leader says so again and again, but the election that ends it may be below the level of the logs.
func (c *Cluster) isOutageStale(now *State) bool {
	lastSign := now.Leaderless
	for _, s := range c.servers {
		lastSign = record.Later(lastSign, s.LastAlone)
	}
	return c.System.MissesLeader() > 0 && record.Between(lastSign, c.end) > limit.Backoff && !c.majority(now.isAway)
}

// mayHideElection reports whether enough members are left to elect a leader, and the log of one of them need not show that it has won.
func (c *Cluster) mayHideElection(now *State) bool {
	isOut := func(s *server) bool { return now.isAway(s) || c.seeksLeader(s) }
	mayHaveWon := func(s *server) bool { return s.log != nil && !s.logsRecovery() && !isOut(s) }
	return c.any(mayHaveWon) && !c.majority(isOut)
}

// mayFollowUnseen reports whether a server has given up its campaign since the leader was lost. It may have heard a winner whose log is
// absent.
func (c *Cluster) mayFollowUnseen(now *State) bool {
	hasYielded := func(s *server) bool {
		return isAfter(s.Heard, now.Leaderless) && !s.isAlone() && !s.mayHaveLeft()
	}
	mayHaveWon := func(s *server) bool { return !c.isLogGiven(s) && !now.isAway(s) && !s.isRemoved() }
	return c.any(hasYielded) && c.any(mayHaveWon) && !c.majority(now.isAway)
}

// isWitnessed reports whether some log would show the loss of a leader: its own, or that of a server that runs and still follows it.
func (c *Cluster) isWitnessed(l *lead) bool {
	leader := l.leader
	return c.isLogged(leader) || c.any(func(s *server) bool {
		runs := s.HasSpoken && c.absenceOf(s) == nil && !c.hasEndedLog(s)
		hasLeader := !s.isAlone() && !s.staysAlone() && !s.mayHaveLeft() && !s.isRemoved()
		return s != leader && runs && hasLeader && !c.mayFollowAnother(s, l)
	})
}

// mayFollowAnother reports whether a server may have found a successor to a leader without naming it. A follower of hashicorp/raft
// names its leader only as it loses it or refuses a vote, and need not log the next election.
func (c *Cluster) mayFollowAnother(s *server, l *lead) bool {
	return !s.IsBound && l.Term == 0 && !c.isLogGiven(l.leader)
}

// mayHaveLeft reports whether a server's log ends in a campaign, or with the end of a process. A candidate may still hear a deposed
// leader, and that an earlier process has outlived a failed start is only a guess.
func (s *server) mayHaveLeft() bool {
	return s.mayHaveExited || s.log != nil && s.log.Campaigning != nil
}

// adrift returns the servers that still run without a leader, although there is one.
func (c *Cluster) adrift(now *State, last *lead) []Standing {
	return slices.DeleteFunc(c.Standings(Seeking), func(x Standing) bool {
		s := c.named[x.Server]
		isRecent := record.Between(s.LastAlone, c.end) <= limit.Quiet && record.Between(last.Elected, s.LastAlone) >= limit.Settling
		wasAnswered := !x.Removed && isAfter(s.answer(), s.LastAlone)
		return !isRecent || s == last.leader || now.isAway(s) || wasAnswered
	})
}

// isLastToWrite reports whether all other logs have ended when a member loses its leader. Nothing then shows that the leader ran on.
func (c *Cluster) isLastToWrite(x Standing) bool {
	writesOn := func(s *server) bool { return s.name != x.Server && s.log != nil && isAfter(s.log.Last, x.Since) }
	return !x.Removed && !c.any(writesOn) && !c.isOutvoted(x)
}

// isOutvoted reports whether the others have elected a successor to a server after its last contact, and just before it noticed
// that it is alone. So they had a majority without it.
func (c *Cluster) isOutvoted(x Standing) bool {
	s := c.named[x.Server]
	return slices.ContainsFunc(c.leads, func(l *lead) bool {
		isAfterCut := !isAfter(record.Later(s.contact(), s.Followed), shifted(l.Elected, -limit.ClockSlack))
		return l.previous == s && isAfterCut && record.Between(l.Elected, x.Since) <= limit.Backoff
	})
}

// mayLeadUnseen returns a server whose log is missing, and which may have succeeded a lost leader; or nil. In some systems, only the
// winner logs an election. One of the others must have run on without trouble, and most must be there to vote. Or else no log
// shows a member that runs.
func (c *Cluster) mayLeadUnseen(now *State, last *lead) *server {
	isLogged := func(s *server) bool { return s.log != nil && !c.hasEndedLog(s) }
	isOut := func(s *server) bool { return now.isAway(s) || s.isAlone() && !c.hasEndedLog(s) }
	mayFollow := func(s *server) bool {
		return isLogged(s) && !isOut(s) && record.Between(now.Leaderless, s.log.Last) > limit.Round
	}
	isWitness := func(s *server) bool {
		return isLogged(s) && !s.isRemoved() && (now.EndedLogs == nil || !now.isAway(s))
	}
	if !now.Leaderless.Known() || c.majority(isOut) || !c.any(mayFollow) && c.any(isWitness) {
		return nil
	}
	for _, s := range c.servers {
		mayLead := c.hasEndedLog(s) || s.log == nil && s != last.leader && !s.isOnlyNamed
		if mayLead && !isOut(s) && !s.isRemoved() {
			return s
		}
	}
	return nil
}

// namesEachReplica reports whether the names are too many to be those of processes. TiKV gives each replica of each region an id.
// Such names are not the members of one cluster, and judging every group by all of them would take minutes.
func (c *Cluster) namesEachReplica() bool {
	const mostServersPerLog = 50
	return len(c.servers) > mostServersPerLog*len(c.watch.Logs())
}

// leadersOfGroups finds who leads each of several groups.
func (c *Cluster) leadersOfGroups(now *State) {
	mayHaveNoMajority := c.majority(now.isAway) || slices.ContainsFunc(c.Standings(Seeking), c.isLastToWrite)
	for _, l := range c.leads {
		g := c.stateOf(l)
		isStalled := isAfter(l.leader.stallOf(l.Group), l.Elected)
		if mayHaveNoMajority || isStalled || now.isAway(l.leader) || !c.isWitnessed(l) {
			g.Leader, g.Term = "", 0
		}
		now.Groups = append(now.Groups, g)
	}
}

// gatheredLead returns the election of the only server that leads by its own log, if it has reached all members since; or nil.
func (c *Cluster) gatheredLead(now *State) *lead {
	leader := c.named[now.Leader]
	isLeftOut := func(s *server) bool {
		return s != leader && !s.isOnlyNamed && c.isMember(s, nil) && !isAfter(leader.linkTo(s).Reached, now.Elected)
	}
	if leader == nil || now.Apart != "" || c.any(isLeftOut) {
		return nil
	}
	return &lead{Lead: &record.Lead{Elected: now.Elected}, leader: leader}
}

// leadersByOwnLogs finds who leads where the logs give no single line of leaders. It reports whether they show anything of that.
func (c *Cluster) leadersByOwnLogs(now *State, isOneCluster bool) bool {
	hasLeft := func(x Standing) bool { return x.Removed && x.Stance != Seeking }
	now.Adrift = slices.DeleteFunc(c.Standings(Seeking, Idle, Ended), hasLeft)
	leaders, seekers := c.Claimants(), c.Standings(Seeking)
	seeks := func(s *server) bool { return isAmong(seekers, s) }
	isOut := func(s *server) bool { return isAmong(now.Adrift, s) || now.isAway(s) }
	switch {
	case c.majority(seeks), len(leaders) == 0 && len(seekers) > 0 && c.majority(isOut):
		if !c.watch.Untested {
			now.Leaderless = c.leaderlessSince(seekers)
			now.Adrift = slices.DeleteFunc(now.Adrift, func(x Standing) bool { return x.Stance == Seeking })
		}
	case c.leads == nil && isOneCluster:
		now.Follower = c.contentFollower(now)
	case len(leaders) == 1:
		now.Leader, now.Term, now.Elected = leaders[0].Server, leaders[0].Term, leaders[0].Since
		now.Apart = c.mayLeadApart(leaders[0])
		now.OthersSealed = c.areOtherLeadersSealed(c.named[now.Leader])
	case len(leaders) > 1:
		now.Rivals, now.RestsOn = leaders, c.Basis.Under(leaders[0].Since.Ref, leaders[1].Since.Ref).Of(assume.OneCluster)
	}
	now.Away = slices.DeleteFunc(now.Away, func(a Absence) bool { return isAmong(now.Adrift, c.named[a.Server]) })
	showsAbsence := isOneCluster && len(now.Away)+len(now.Adrift) > 0
	return len(leaders)+len(seekers) > 0 || now.Follower != "" || showsAbsence
}

// contentFollower returns a server that writes on after the last fault and never misses a leader, or "". That shows a leader in a
// system whose servers soon say so if they have none.
func (c *Cluster) contentFollower(now *State) string {
	since := c.first
	if c.beginsWithTimeOut() { // the fault is older than the logs, and so is any election that it would have caused
		since = shifted(since, -limit.Settling)
	}
	for _, a := range now.Away {
		for _, l := range c.named[a.Server].links { // it may have failed to start several times since
			a.Since = earlier(a.Since, l.Missed.First)
		}
		since = record.Later(since, a.Since)
	}
	isContent := func(s *server) bool {
		runsAsMember := s.log != nil && !now.isAway(s) && !s.isRemoved()
		return runsAsMember && !isAmong(now.Adrift, s) && !s.isAlone()
	}
	within := limit.Span(c.System.MissesLeader())
	for _, s := range c.where(isContent) {
		if within > 0 && record.Between(since, s.log.Last) > within && c.majority(isContent) {
			return s.name
		}
	}
	return ""
}

// leaderlessSince returns the loss of the last leader, or else the line by which all of some servers had none.
func (c *Cluster) leaderlessSince(seekers []Standing) record.Place {
	allSeek := slices.MaxFunc(seekers, func(a, b Standing) int { return cmp.Compare(a.Since.Time, b.Since.Time) }).Since
	if n := len(c.leads); n > 0 && !c.Skewed {
		return cmp.Or(c.lostAt(c.leads[n-1]), allSeek)
	}
	return allSeek
}
