package present

import (
	"slices"

	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// This file says how each server stands at the end of its own log. That holds whatever the clocks say, and whichever logs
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

// StandingOf returns how a server stands.
func (c *Cluster) StandingOf(name string) Standing {
	if s := c.named[name]; s != nil {
		return c.standingOf(s)
	}
	return Standing{Server: name}
}

func (c *Cluster) standingOf(s *server) Standing {
	now := Standing{Server: s.name, Removed: s.isRemoved()}
	if c.isBack(s) { // its log is out of date
		return now
	}
	if e := s.Leader; e != nil {
		now.Leader, now.Term, now.Since = s.name, e.Note.Term, e.Place
		if !e.NamesItself() {
			now.Leader = c.watch.Label(e.Peer)
		}
	}
	switch {
	case s.Ending != nil:
		now.Stance, now.Since = Ended, s.Ending.Place
	case s.Suspended != nil:
		now.Stance, now.Since = Idle, s.Suspended.Place
	case c.seeksLeader(s):
		now.Stance, now.Since = Seeking, s.Lost
	case !s.IsBound:
	case now.Leader != s.name:
		now.Stance = Following
	case c.isStillSealed(s):
		now.Stance = Idle
	default:
		now.Stance = Leading
	}
	return now
}

// staysAlone reports whether the lines in which a server has no leader go on for longer than an election, and up to the end of its log.
func (s *server) staysAlone() bool {
	return s.Alone.Length() >= limit.Overlooked && record.Between(s.Alone.Last, s.lastLine()) <= limit.Quiet
}

// seeksLeader reports whether a server is still without a leader. If its log would not show that it has found one, that holds only
// until its next campaign is overdue.
func (c *Cluster) seeksLeader(s *server) bool {
	isOverdue := !c.Skewed && c.age(s.Alone.Last) > max(limit.Settling, 2*s.Alone.Interval())
	return s.staysAlone() && (s.logsRecovery() || !isOverdue)
}

// isStillSealed reports whether the last process of a server was never unsealed. Vault elects itself while it is initialised, and then
// stops its Raft without a word.
func (c *Cluster) isStillSealed(s *server) bool {
	beganEmpty := s.Emptied.Known() && (s.Start == nil || s.Emptied.Ref > s.Start.Ref)
	return c.System.StartsSealed() && beganEmpty && !s.Resumed.Known() && !s.reached().Known()
}

// Standings returns those of all servers that take one of some stances.
func (c *Cluster) Standings(stances ...Stance) (all []Standing) {
	for _, s := range c.servers {
		if now := c.standingOf(s); slices.Contains(stances, now.Stance) {
			all = append(all, now)
		}
	}
	return all
}

func isAmong(all []Standing, s *server) bool {
	return slices.ContainsFunc(all, func(x Standing) bool { return x.Server == s.name })
}

// Witness returns how the last writer of the only log stands, or nil.
func (c *Cluster) Witness() *Standing {
	writers := c.where(func(s *server) bool { return s.HasSpoken })
	mayHaveOtherLogs := len(c.watch.Logs()) > 1 || c.Basis.Under().Of(assume.OneWriter) != nil
	if mayHaveOtherLogs || c.HasSeveralGroups() || writers == nil {
		return nil
	}
	last := slices.MaxFunc(writers, func(a, b *server) int { return int(record.Between(b.lastLine(), a.lastLine())) })
	mayBeOutdated := c.isShared && last.mayHaveExited // the last line does not say whose process ends
	if now := c.standingOf(last); now.Stance != "" && !mayBeOutdated {
		return &now
	}
	return nil
}

// Claimants returns the servers that lead at the end of their own logs, unless other lines suggest that they are gone.
func (c *Cluster) Claimants() []Standing {
	return slices.DeleteFunc(c.Standings(Leading), func(claim Standing) bool {
		s := c.named[claim.Server]
		hasLeft := claim.Removed && record.Between(s.lastLine(), c.end) > limit.Overlooked
		isGone := !c.Skewed && c.lastingComplaint(s) != nil && s.isSilentSince(s.missed())
		succeeds := func(other *server) bool { return other != s && c.succeeds(c.standingOf(other), claim) }
		return hasLeft || isGone || c.any(succeeds)
	})
}

// succeeds reports whether another server knows a later leader than one that claims to lead. A leader that is killed says nothing,
// so it is believed only if it wrote on for longer than it takes to notice a successor.
func (c *Cluster) succeeds(other, claim Standing) bool {
	if c.Skewed {
		return other.Term > claim.Term || claim.Term == 0 && other.Stance == Leading
	}
	lastLine := c.named[claim.Server].lastLine()
	rival := c.named[other.Server]
	foundsAnew := rival.HasRestarted && other.Term == 1 // it was a member, and has begun a cluster of its own
	beganAfterIt := isAfter(rival.Started(), shifted(lastLine, -limit.ClockSlack)) && !foundsAnew
	isRival := claim.Term > 0 && other.Term <= claim.Term && !beganAfterIt // nobody has elected it in place of this one
	isLater := other.Since.Time > claim.Since.Time && (other.Stance == Leading || other.Term > claim.Term)
	return isLater && !isRival && record.Between(other.Since, lastLine) < limit.Quiet
}

// IsShutDown reports whether the latest that is known of each of several servers is that it was told to stop.
func (c *Cluster) IsShutDown() bool {
	writers := c.where(func(s *server) bool { return s.HasSpoken })
	mayRun := func(s *server) bool { return s.Ending == nil || !s.Ending.IsOrderly() || c.hasEndedLog(s) }
	return len(writers) > 1 && !slices.ContainsFunc(writers, mayRun)
}
