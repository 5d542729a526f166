package present

import (
	"slices"

	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// This file says whether the winner of the last election still leads.

// left returns the line of its own log with which a leader has stepped down or restarted. It is not known if there is none.
func (c *Cluster) left(l *lead) (at record.Place) {
	s := l.leader
	down := s.StepsDown[l.Group]
	if ofProcess := s.StepsDown[nil]; ofProcess.Time > down.Time {
		down = ofProcess
	}
	// Soon after an election, news of a later term may be the late answer to an old request. A leader that does step down says so again.
	isLateAnswer := down.MayBeLate && record.Between(l.Elected, down.Place) <= limit.Quiet && record.Between(down.Place, s.lastLine()) >= limit.Overlooked
	// In a log that starts late, the line in which it steps down may be the first to show that it has led.
	isLater := down.Time > l.Elected.Time || down.Time == l.Elected.Time && down.Ref >= l.Elected.Ref
	if isLater && !isLateAnswer {
		at = down.Place
	}
	if record.Between(l.Elected, s.Started()) > limit.ClockSlack {
		return earlier(at, c.endOfEarlierProcess(s, l.Elected))
	}
	return at
}

// endOfEarlierProcess returns the first line which shows that the process before a server's last one had ended.
func (c *Cluster) endOfEarlierProcess(s *server, since record.Place) record.Place {
	at := s.Started()
	if s.Stopped.Time > since.Time {
		at = s.Stopped
	}
	for _, l := range s.links {
		if isAfter(l.Missed.First, since) {
			at = earlier(at, l.Missed.First)
		}
	}
	return at
}

// earlier returns the earlier of two lines, of which either may be unknown.
func earlier(a, b record.Place) record.Place {
	if !a.Known() || b.Known() && b.Time < a.Time {
		return b
	}
	return a
}

// leadsNow reports whether a server has won the last election of some group, and does not say that this is over.
func (c *Cluster) leadsNow(s *server) bool {
	return s.Ending == nil && slices.ContainsFunc(c.leads, func(l *lead) bool { return l.leader == s && !c.left(l).Known() })
}

// isReplacedSilently reports whether another leader was elected in the place of a server, which has neither written nor answered since.
func (c *Cluster) isReplacedSilently(s *server) bool {
	return slices.ContainsFunc(c.leads, func(l *lead) bool {
		hasLed := l.previous == s && !c.left(&lead{Lead: l.Previous, leader: s}).Known() || len(c.leads) == 1 && s.Leads()
		return hasLed && l.leader != s && s.lastLine().Time < l.Elected.Time && !isAfter(s.contact(), l.Elected)
	})
}

// lostAt returns the first line which shows that a leader no longer serves. It is not known if there is none.
func (c *Cluster) lostAt(l *lead) record.Place {
	at := c.left(l)
	if a := c.absenceOf(l.leader); a != nil && !c.keepsFollowers(l, a) {
		at = earlier(at, record.Later(a.Since, l.Elected))
	} else if e := l.leader.Ending; e != nil && isAfter(e.Place, l.Elected) {
		at = earlier(at, e.Place)
	}
	if at.Known() {
		return at
	}
	return c.abandoned(l)
}

// keepsFollowers reports whether a leader that is missed has written on, or most of its followers have, without missing a leader.
// They would have done so by then.
func (c *Cluster) keepsFollowers(l *lead, a *Absence) bool {
	isContent := func(s *server) bool {
		return record.Between(a.Since, s.lastLine()) >= limit.Settling && !isAfter(s.LastAlone, a.Since) && !isAfter(s.Started(), a.Since)
	}
	return a.Reason == Unreachable && l.leader.log != nil && (isContent(l.leader) || c.majority(isContent))
}

// abandoned returns the line by which a majority had given up on a leader, if none of them may have heard it since.
func (c *Cluster) abandoned(l *lead) record.Place {
	gaveUpAt := func(s *server) record.Place {
		at := s.linkTo(l.leader).GaveUp
		campaigns := s.log != nil && s.log.Campaigning == l.Group // a candidate may hear only other candidates
		if at.Time <= l.Elected.Time || !campaigns && isAfter(s.contact(), at) || isAfter(l.leader.contact(), at) {
			return record.Place{}
		}
		return at
	}
	var last record.Place
	for _, s := range c.servers {
		last = record.Later(last, gaveUpAt(s))
	}
	if c.majority(func(s *server) bool { return gaveUpAt(s).Known() }) {
		return last
	}
	return record.Place{}
}

// stateOf finds who leads a group, or since when nobody does.
func (c *Cluster) stateOf(l *lead) (g GroupState) {
	if l.Group != nil {
		g.Group = l.Group.Name
	}
	seeksLeader := func(s *server) bool {
		return s != l.leader && !c.isBack(s) && s.isAlone() && record.Between(l.Elected, s.LastAlone) > limit.Settling
	}
	lostAt := c.lostAt(l)
	switch {
	case c.watch.Untested && (lostAt.Known() || c.majority(seeksLeader)): // its adapter may miss the next election
	case lostAt.Known():
		g.Leaderless = lostAt
	case c.isStillSealed(l.leader): // it has led nobody, so its log says nothing of the others
	case c.majority(seeksLeader):
		g.Leaderless = c.campaignAfter(l.leader)
	case slices.ContainsFunc(l.leader.own, c.hasFallenSilent):
	default:
		g.Leader, g.Term = l.leader.name, l.Term
	}
	return g
}

// hasFallenSilent reports whether a server's log has ended amid regular complaints about a peer, which another server goes on making.
// Had it run on, so would they.
func (c *Cluster) hasFallenSilent(l *link) bool {
	isRegular := l.to != nil && l.Missed.Length() >= limit.Settling && c.isOpen(l)
	if c.Skewed || !isRegular || !l.from.isSilentSince(l.Missed.Last) {
		return false
	}
	return record.Between(l.Missed.Last, l.to.missed()) > max(intervalsMissed*l.Missed.Interval(), limit.Quiet)
}

// campaignAfter returns since when some server has campaigned in vain, if the log of the leader has ended before that.
func (c *Cluster) campaignAfter(leader *server) record.Place {
	for _, x := range c.Standings(Seeking) {
		if len(c.leads) == 1 && isAfter(c.named[x.Server].Campaigned, x.Since) && leader.lastLine().Time < x.Since.Time {
			return x.Since
		}
	}
	return record.Place{}
}

// Stranded is a server that runs on without a leader, and has lost so many others that the rest is no majority. None of those has written
// or answered since. Either they are gone, or it is cut off and their logs were copied earlier.
type Stranded struct {
	Standing
	Lost []string
}

// stranded returns such a server, or nil.
func (c *Cluster) stranded() *Stranded {
	for _, x := range c.Standings(Seeking) {
		witness := c.named[x.Server]
		lost := c.where(func(s *server) bool {
			return s != witness && !s.isRemoved() && (witness.outlives(s) || c.absenceOf(s) != nil)
		})
		isLeft := func(s *server) bool { return !slices.Contains(lost, s) }
		if !x.Removed && slices.ContainsFunc(lost, witness.outlives) && !c.majority(isLeft) {
			return &Stranded{x, names(lost)}
		}
	}
	return nil
}

// outlives reports whether a server has lost another one for good, and the log of that one had ended by then.
func (s *server) outlives(other *server) bool {
	missed := &s.linkTo(other).Missed
	since := record.Later(missed.First, other.contact())
	return other.log != nil && isAfter(since, other.log.Last) && isAfter(missed.Last, since)
}
