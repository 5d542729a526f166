package find

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// This file finds how each server stands at the end of its own log. That holds whatever the clocks say, and whichever logs
// belong together.

// Stance is what a server does at the end of its own log. Its value is the word in JSON reports.
type Stance string

// The stances.
const (
	Leading   Stance = "leading"
	Following Stance = "following"
	Seeking   Stance = "without-leader" // it runs, and says again and again that it has no leader
	Idle      Stance = "suspended"      // its process runs, and its Raft does not
	Ended     Stance = "ended"
)

// Standing is the last that a server says of itself.
type Standing struct {
	Server  string
	Stance  Stance // empty if its log leaves that open
	Since   record.Place
	Leader  string // the last leader that its log names; may be empty
	Term    uint64 // of that leader; 0 if the lines show none
	Removed bool   // it is no longer a member
}

// standingOf follows the log of a server to its end.
func (q *analysis) standingOf(s *server) Standing {
	now := Standing{Server: s.name, Removed: s.removedAt(q.end)}
	if s.back != nil { // its log is out of date
		return now
	}
	var alone events // since it last had a leader
	var lost *event  // the first of those, also before a restart
	takes := func(stance Stance, e *event) { now.Stance, now.Since, alone = stance, e.Place, nil }
	for _, e := range startsFirst(s.own) {
		switch {
		case e.starts(), e.Kind == record.Resumed && now.Stance == Idle:
			takes("", e)
		case now.Stance == Ended:
		case e.Kind == record.FoundNoData, e.Kind == record.WasRestored && e.restoresDisk(), e.Kind == record.TermFell:
			now.Leader, now.Term = "", 0
		case e.ends():
			takes(Ended, e)
		case e.Kind == record.Suspended && now.Stance != Idle:
			takes(Idle, e)
		case now.Stance == Idle:
		case e.Kind == record.BecameLeader && (e.peer == nil || e.peer == s):
			takes(Leading, e)
			now.Leader, now.Term = s.name, e.Note.Term
		case e.Kind == record.BecameLeader:
			takes(Following, e)
			now.Leader, now.Term = e.peer.name, e.Note.Term
		case e.Kind == record.StoppedLeading && now.Stance == Leading, e.Kind == record.HeardOthers && alone != nil:
			takes("", e)
		case e.Kind == record.HadNoLeader && (now.Stance != Leading || e.Note.Kind != spec.Leaderless): // an old request may fail late
			if lost == nil || alone == nil && s.answer(lost.at()+1) != nil {
				lost = e
			}
			now.Stance, alone = "", append(alone, e)
		}
	}
	if now.Stance == Leading && q.isStillSealed(s) {
		now.Stance = Idle
	}
	if s.staysAlone(alone) {
		now.Stance, now.Since = Seeking, lost.Place
	}
	return now
}

// isStillSealed reports whether the last process of a server was never unsealed. Vault elects itself while it is initialised, and then
// stops its Raft without a word.
func (q *analysis) isStillSealed(s *server) bool {
	all := s.split()
	l := all[len(all)-1]
	return q.system.StartsSealed() && l.find(record.FoundNoData) != nil && l.find(record.Resumed) == nil && len(s.reached) == 0
}

// areOtherLeadersSealed reports whether other servers than one have led, and all were sealed from their first start on.
func (q *analysis) areOtherLeadersSealed(leader *server) bool {
	others := slices.DeleteFunc(slices.Clone(q.servers), func(s *server) bool { return s == leader || len(s.leaderships) == 0 })
	mayHaveServed := func(s *server) bool {
		return s.foundingStart() == nil || !q.isStillSealed(s) || s.bursts(record.Resumed, 0) != nil
	}
	return len(others) > 0 && !slices.ContainsFunc(others, mayHaveServed)
}

// staysAlone reports whether the lines in which a server has no leader go on for longer than an election, and up to the end of its log.
func (s *server) staysAlone(alone events) bool {
	if len(alone) == 0 {
		return false
	}
	last := alone.until()
	return last.since(alone[0].at()) >= limit.Overlooked && timeOf(s.lastLine()).since(last) <= limit.Quiet
}

// lastLine returns the last line of a server that has events of its own.
func (s *server) lastLine() record.Place {
	if s.log != nil {
		return s.log.Last
	}
	return events(s.own).last()
}

// standings returns those of all servers that take one of some stances.
func (q *analysis) standings(stances ...Stance) (all []Standing) {
	for _, s := range q.servers {
		if now := q.standingOf(s); slices.Contains(stances, now.Stance) {
			all = append(all, now)
		}
	}
	return all
}

// witness returns how the last writer of the only log stands, or nil.
func (q *analysis) witness() *Standing {
	writers := slices.DeleteFunc(slices.Clone(q.servers), func(s *server) bool { return len(s.own) == 0 })
	if !q.excerpt || q.hasSeveralGroups() || q.concatenated || len(writers) == 0 {
		return nil
	}
	last := slices.MaxFunc(writers, func(a, b *server) int { return byTime(a.own[len(a.own)-1], b.own[len(b.own)-1]) })
	if now := q.standingOf(last); now.Stance != "" {
		return &now
	}
	return nil
}

// claimants returns the servers that lead at the end of their own logs, unless other lines suggest that they are gone.
func (q *analysis) claimants() []Standing {
	return slices.DeleteFunc(q.standings(Leading), func(claim Standing) bool {
		s := q.named[claim.Server]
		hasLeft := claim.Removed && q.end.since(timeOf(s.lastLine())) > limit.Overlooked
		succeeds := func(other *server) bool { return other != s && q.succeeds(q.standingOf(other), claim) }
		return hasLeft || q.lastingAbsence(s) != nil || slices.ContainsFunc(q.servers, succeeds)
	})
}

// succeeds reports whether another server knows a later leader than one that claims to lead. A leader that is killed says nothing,
// so it is believed only if it wrote on for longer than it takes to notice a successor.
func (q *analysis) succeeds(other, claim Standing) bool {
	if q.skewed {
		return other.Term > claim.Term || claim.Term == 0 && other.Stance == Leading
	}
	lastLine := timeOf(q.named[claim.Server].lastLine())
	beganAfterIt := q.named[other.Server].starts.anyBetween(lastLine.minus(limit.ClockSlack), forever)
	isRival := claim.Term > 0 && other.Term <= claim.Term && !beganAfterIt // nobody has elected it in place of this one
	isLater := timeOf(other.Since) > timeOf(claim.Since) && (other.Stance == Leading || other.Term > claim.Term)
	return isLater && !isRival && lastLine.since(timeOf(other.Since)) < limit.Quiet
}

// leadersByOwnLogs finds who leads where the logs give no single line of leaders. It reports whether they show anything of that.
func (q *analysis) leadersByOwnLogs(s *State, isOneCluster bool) bool {
	hasLeft := func(x Standing) bool { return x.Removed && x.Stance != Seeking }
	s.Adrift = slices.DeleteFunc(q.standings(Seeking, Idle, Ended), hasLeft)
	leaders, seekers := q.claimants(), q.standings(Seeking)
	seeks := func(m *server) bool { return isAmong(seekers, m) }
	isOut := func(m *server) bool { return isAmong(s.Adrift, m) || s.isAway(m.name) }
	switch {
	case q.majority(q.end, seeks), len(leaders) == 0 && len(seekers) > 0 && q.majority(q.end, isOut):
		if !q.untested {
			s.Leaderless = q.leaderlessSince(seekers)
			s.Adrift = slices.DeleteFunc(s.Adrift, func(x Standing) bool { return x.Stance == Seeking })
		}
	case len(q.leaderships) == 0 && isOneCluster:
		s.Follower = q.contentFollower(s)
	case len(leaders) == 1:
		s.Leader, s.Term, s.Elected = leaders[0].Server, leaders[0].Term, leaders[0].Since
		s.Apart = q.mayLeadApart(leaders[0])
		s.OthersSealed = q.areOtherLeadersSealed(q.named[s.Leader])
	case len(leaders) > 1:
		s.Rivals = leaders
	}
	s.Away = slices.DeleteFunc(s.Away, func(a Absence) bool { return isAmong(s.Adrift, q.named[a.Server]) })
	hasSeveralLogs := q.merged || q.emptyLogs() != nil
	showsAbsence := hasSeveralLogs && isOneCluster && len(s.Away)+len(s.Adrift) > 0
	return len(leaders)+len(seekers) > 0 || s.Follower != "" || showsAbsence
}

// contentFollower returns a server that writes on after the last fault and never misses a leader, or "". That shows a leader in a
// system whose servers soon say so if they have none.
func (q *analysis) contentFollower(s *State) string {
	first, _ := q.extent()
	since := timeOf(first)
	if q.beginsWithTimeOut(first) { // the fault is older than the logs, and so is any election that it would have caused
		since = since.minus(limit.Settling)
	}
	for _, a := range s.Away {
		if missed := q.named[a.Server].unanswered().first(); missed != nil { // it may have failed to start several times since
			a.Since = missed.Place
		}
		since = max(since, timeOf(a.Since))
	}
	isContent := func(m *server) bool {
		runs := m.log != nil && !s.isAway(m.name) && !m.removedAt(q.end)
		return runs && !isAmong(s.Adrift, m) && !m.aloneAt(q.end)
	}
	within := limit.Span(q.system.MissesLeader())
	for _, m := range q.servers {
		if within > 0 && isContent(m) && timeOf(m.log.Last).since(since) > within && q.majority(q.end, isContent) {
			return m.name
		}
	}
	return ""
}

// leaderlessSince returns the loss of the last leader, or else the line by which all of some servers had none.
func (q *analysis) leaderlessSince(seekers []Standing) record.Place {
	if n := len(q.leaderships); n > 0 && q.leaderships[n-1].outage {
		return q.leaderships[n-1].lostAt
	}
	return slices.MaxFunc(seekers, func(a, b Standing) int { return cmp.Compare(timeOf(a.Since), timeOf(b.Since)) }).Since
}

func isAmong(all []Standing, s *server) bool {
	return slices.ContainsFunc(all, func(x Standing) bool { return x.Server == s.name })
}
