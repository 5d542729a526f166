package present

import (
	"slices"

	"github.com/tracecheck/tracecheck/internal/health"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// This file gives each member its condition. The latest word decides, whichever log has it.

// memberOf returns how a member stands. The first case that applies wins.
func (c *Cluster) memberOf(now *State, s *server) health.Member {
	isSlow := c.hasSlowDisk(s)
	is := func(condition health.Condition, why string, at record.Place) health.Member {
		if condition == health.Absent && !s.missed().Known() && c.Basis.Under(at.Ref, now.Elected.Ref).MayInvent() != nil {
			condition = health.Unseen // nobody misses it, so that line may be from another cluster
		}
		return health.Member{Name: s.name, Address: c.addresses[s.name], Condition: condition, Why: why, HasSlowDisk: isSlow, Line: at.Ref}
	}
	standing, crashes, absence := c.standingOf(s), c.crashLoop(s.Crashes, s.Started()), c.absenceOf(s)
	switch {
	case absence != nil && s.name != now.Leader:
		return is(health.Absent, string(absence.Reason), absence.Since)
	case c.mayBeBackUnseen(s):
		return is(health.Unseen, "", s.log.Last)
	case now.Stranded != nil && slices.Contains(now.Stranded.Lost, s.name):
		return is(health.Silent, "", now.Stranded.Since)
	case standing.Stance == Idle && !isAfter(s.answer(), shifted(standing.Since, limit.Settling)):
		return is(health.Absent, string(Idle), standing.Since)
	case c.failsToWrite(s):
		return is(health.Full, s.WriteError, s.Unwritten.First)
	case standing.Stance == Seeking && (now.Leader == "" || isAmong(now.Adrift, s)):
		return is(health.Adrift, "", standing.Since)
	case crashes != nil:
		now.Crashes[s.name] = len(crashes)
		return is(health.Crashing, "", crashes[len(crashes)-1].Place)
	case isSlow:
		now.DiskWaits[s.name] = s.LastWait
		return is(health.Slow, "", s.SlowWrites.Last)
	case now.Leaderless.Known() && s.log != nil && c.isUnheard(s):
		return is(health.Silent, "", s.log.Last)
	case s.name != now.Leader && c.isUnheard(s):
		return is(health.Unseen, "", record.Place{})
	case c.isBack(s) && now.Leader == "":
		return is(health.Unseen, "", s.log.Last)
	case !c.isWell(now, s):
		return is(health.Unseen, "", record.Place{})
	case !c.isLogged(s):
		return is(health.Stores, "", record.Place{})
	}
	return is(health.Stores, "", s.log.Last)
}

// isUnheard reports whether a server was missed or replaced as leader, and has neither answered nor written since.
func (c *Cluster) isUnheard(s *server) bool {
	return !c.Skewed && (c.isReplacedSilently(s) || slices.ContainsFunc(s.links, c.leavesDoubt) || slices.ContainsFunc(s.links, c.keepsLosing))
}

// leavesDoubt reports whether the last word about a peer is a complaint over a link.
func (c *Cluster) leavesDoubt(l *link) bool {
	s, last := l.to, l.Missed.Last
	if !c.isOpen(l) || l.from.isAlone() && !c.isBack(s) {
		return false
	}
	hasWritten := c.isLogged(s) && s.log.Last.Time >= shifted(last, -limit.ClockSlack).Time
	isBrief := l.Missed.Length() < limit.Settling
	mayBeOfOldRequest := isBrief && !isAfter(l.Refused, last) && !c.isBack(s) && isAfter(s.answer(), shifted(last, -limit.Quiet))
	wouldGoOn := isBrief && c.System.MissesFollowers() && record.Between(last, c.end) > limit.Joining
	return !hasWritten && !mayBeOfOldRequest && !wouldGoOn
}

// isWell reports whether a member of which nobody complains is known to take part. Either its system says that somebody would
// complain, or it has been in contact since it started and since the last election.
func (c *Cluster) isWell(now *State, s *server) bool {
	if c.watch.Present().IsPartial && !s.HasSpoken && s.links == nil {
		return false // the line that removed it may be forgotten
	}
	if !c.isLogged(s) {
		leader := c.named[now.Leader]
		return c.System.MissesFollowers() && (c.emptyLogs() == nil || leader != nil && leader.log != nil)
	}
	if s.staysAlone() && !c.seeksLeader(s) {
		return false // its campaigns have stopped, and no line says why
	}
	if s.name == now.Leader {
		return true
	}
	if c.complains() {
		// Without a leader there is nobody to follow, and its log shows that it does not lead unseen.
		isLeaderless := func(g GroupState) bool { return g.Leaderless.Known() }
		return isLeaderless(now.GroupState) || slices.ContainsFunc(now.Groups, isLeaderless) || !c.hasOnlyStarted(s)
	}
	contact := s.contact()
	if s.FollowedTerm >= now.Term {
		contact = record.Later(contact, s.Followed)
	}
	isCurrent := isAfter(contact, s.Started()) && (c.Skewed || isAfter(contact, shifted(now.Elected, -limit.Overlooked)))
	return isCurrent && c.age(record.Later(contact, s.log.Last)) <= limit.Joining
}

// hasOnlyStarted reports whether no log shows a member leading or following since its start. It may wait for its disk, or behind a firewall.
func (c *Cluster) hasOnlyStarted(s *server) bool {
	contact := s.answer() // many followers never name their leader
	namedLeaderBefore := c.System.MissesLeader() > 0 && s.Leader != nil && s.Leader.Note.Kind == spec.LeadsTerm
	if c.System.MissesPeers() || namedLeaderBefore { // such peers connect, whether or not they follow
		contact = s.accepted()
	}
	return s.AwaitsLeader && !isAfter(contact, s.Started())
}

// keepsLosing reports whether a server loses a peer soon after each answer, and the log of that peer does not show why.
func (c *Cluster) keepsLosing(l *link) bool {
	endings := c.crashLoop(l.Endings, l.Answered)
	return endings != nil && l.to.isSilentSince(endings[len(endings)-1].Place)
}

// complains reports whether the system declares that its logs show a member which has failed.
func (c *Cluster) complains() bool { return c.System.MissesFollowers() || c.System.MissesLeader() > 0 }

// failsToWrite reports whether a server still complains that it cannot write to its disk. A leader tries again and again, so the
// complaint ends with its cause.
func (c *Cluster) failsToWrite(s *server) bool {
	last := s.Unwritten.Last
	return last.Known() && record.Between(last, c.end) <= limit.Backoff && s.accepted().Time <= last.Time
}

// hasSlowDisk reports whether a server has waited for its disk for longer than an election timeout, for a while and up to the last
// line. It then acknowledges too late to keep a leader in office. One slow write is no more than a hiccup.
func (c *Cluster) hasSlowDisk(s *server) bool {
	return s.SlowWrites.Length() >= limit.Settling && record.Between(s.SlowWrites.Last, c.end) <= limit.Quiet+s.LastWait
}

// CrashLoop is the number of crashes at which a server counts as crashing repeatedly.
const CrashLoop = 3

// crashLoop returns the recent crashes of a server that is likely to crash again, or nil. The loop is over once the server has run
// for clearly longer than between its last crashes.
func (c *Cluster) crashLoop(all []record.Crash, started record.Place) []record.Crash {
	crashes := slices.DeleteFunc(slices.Clone(all), func(crash record.Crash) bool { return c.age(crash.Place) > limit.Looping })
	if len(crashes) < CrashLoop {
		return nil
	}
	var longestRun limit.Span
	for _, crash := range crashes[len(crashes)-CrashLoop+1:] {
		longestRun = max(longestRun, crash.Ran)
	}
	if c.age(started) > longestRun*3/2+limit.Overlooked {
		return nil
	}
	return crashes
}
