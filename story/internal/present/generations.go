package present

import (
	"slices"

	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// A forced cluster, a restore from a snapshot and a leader that wins a term again without its data all begin a new generation. To the
// rules that may be another group. It need not have the old members, and those may lead on.

// refounded returns the last line with which a server has begun a new generation.
func (c *Cluster) refounded(s *server) record.Place {
	at := record.Later(s.Forced, s.Restored)
	if n := len(c.leads); n > 0 && c.leads[n-1].leader == s && c.beginsAnew(c.leads[n-1]) {
		return record.Later(at, s.Emptied)
	}
	return at
}

// beginsAnew reports whether the winner of an election has started empty since the one before it, and that term was over already.
func (c *Cluster) beginsAnew(l *lead) bool {
	before, term := l.Previous, l.Term
	if n := len(c.leads); n > 1 { // servers that draw a new id when they start empty form another group
		old := c.leads[n-2]
		before, term = old.Lead, l.FirstTerm
		if old.leader.Emptied.Time <= old.Elected.Time {
			return false
		}
	}
	return before != nil && term > 0 && term <= before.Term && l.leader.Emptied.Time > before.Elected.Time
}

// leftBehindSince returns the line with which the latest generation began, if the server had no part in that.
func (c *Cluster) leftBehindSince(s *server) (since record.Place) {
	for _, other := range c.servers {
		since = record.Later(since, c.refounded(other))
	}
	own := record.Later(c.refounded(s), s.Emptied)
	if isAfter(own, shifted(since, -limit.Recurring)) && (c.refounded(s).Known() || !c.any(func(other *server) bool { return other.Forced == since })) {
		return record.Place{}
	}
	return since
}

// HasSeveralGroups reports whether groups that are not generations of one have had leaders.
func (c *Cluster) HasSeveralGroups() bool {
	isRestored := c.any(func(s *server) bool { return s.Restored.Known() }) // into a cluster that began empty
	isRebuilt := len(c.leads) == 2 && c.beginsAnew(c.leads[1])
	return len(c.leads) > 1 && !isRestored && !isRebuilt && slices.ContainsFunc(c.leads, func(l *lead) bool {
		first := c.leads[0].Group
		return l.Group == nil || first == nil || l.Group.BaseName() != first.BaseName()
	})
}

// lastLead returns the election that counts, if the leaders follow each other in a single line; or nil.
func (c *Cluster) lastLead() *lead {
	n := len(c.leads)
	if n == 0 || n > 1 && !c.refoundedAfter(c.leads[n-2].Elected) {
		return nil
	}
	last := c.leads[n-1]
	// A controller of Kafka that is formatted again leads an old epoch by itself for a while, and deposes nobody.
	if before := last.Previous; c.hasObservers() && before != nil && before.Term > last.Term && last.previous != last.leader {
		if earlier := (&lead{Lead: before, leader: last.previous}); c.left(last).Known() && !c.left(earlier).Known() {
			return earlier
		}
	}
	return last
}

func (c *Cluster) refoundedAfter(line record.Place) bool {
	return c.any(func(s *server) bool { return isAfter(c.refounded(s), line) })
}

// isSplit reports whether a new generation has begun, and the old one still has a leader too.
func (c *Cluster) isSplit() bool {
	if !c.refoundedAfter(record.Place{}) {
		return false
	}
	claims := c.Claimants()
	return len(claims) > 1 || len(claims) == 1 && c.mayLeadApart(claims[0]) != ""
}

// mayLeadApart returns a forced server whose log ends while it leads, beside a leader that it has removed; or "". That the old
// members do not reach it says nothing about its clients.
func (c *Cluster) mayLeadApart(other Standing) string {
	for _, claim := range c.Standings(Leading) {
		s := c.named[claim.Server]
		l := s.linkTo(c.named[other.Server])
		if change := l.Changed.Or(l.Repeated); s.Forced.Known() && l.to != s && change.Removes && isAfter(change.Place, s.Forced) {
			return s.name
		}
	}
	return ""
}

// areOtherLeadersSealed reports whether other servers than one have led, and all were sealed from their first start on.
func (c *Cluster) areOtherLeadersSealed(leader *server) bool {
	others := c.where(func(s *server) bool { return s != leader && s.Leader != nil && s.Leader.NamesItself() })
	return others != nil && !slices.ContainsFunc(others, func(s *server) bool { return s.HasRestarted || !c.isStillSealed(s) })
}
