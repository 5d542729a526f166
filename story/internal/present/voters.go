package present

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/internal/health"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// This file lists the members of the cluster. conditions.go says how each stands, and package health computes from that list how many
// more may fail.
//
// The hard part is to count each server once. Some members have no log, and are known only because others name them. Some logs never
// name their server, because they start late or are empty. We pair the two off, and only the logs that are left over are further members.

// isMember reports whether Raft has had to do with a server, and no line has removed it. A server that only runs beside the
// cluster, and was never added since its empty start, is none. Nor is one that a new generation has left behind. last may be nil.
func (c *Cluster) isMember(s *server, last *lead) bool {
	hasLed := slices.ContainsFunc(c.leads, func(l *lead) bool { return l.leader == s || l.previous == s })
	switch {
	case s.isRemoved():
		return false
	case s.isOnlyNamed, last != nil && last.leader == s:
		return true
	case c.hasObservers() && !hasLed && c.watch.IsObserver(s.name):
		return false
	case last == nil && s.log != nil:
		return true
	}
	tookPart := record.Later(s.reached(), s.change().Place)
	if since := c.leftBehindSince(s); since.Known() {
		return isAfter(tookPart, since)
	}
	isKnownToRaft := tookPart.Known() || s.missed().Known() || hasLed
	return isKnownToRaft || !c.hasObservers() && s.looksLikeMember()
}

// looksLikeMember reports whether a server is known by its id, or has a log that is more than an empty start beside the cluster.
func (s *server) looksLikeMember() bool {
	if s.log == nil {
		return s.hasID || s.links != nil
	}
	return !s.Emptied.Known() || s.Heard.Known() || slices.ContainsFunc(s.own, func(l *link) bool { return l.GaveUp.Known() })
}

// listMembers fills in now.Members, and says how complete that list is. last is nil if the logs give no single line of leaders.
func (c *Cluster) listMembers(now *State, last *lead) {
	var nameless []*server
	members := c.where(func(s *server) bool { return c.isMember(s, last) })
	withoutLog := c.where(func(s *server) bool { return s.log == nil && slices.Contains(members, s) })
	for _, s := range members {
		if c.any(s.mayBe) {
			nameless = append(nameless, s)
		} else {
			now.Members = append(now.Members, c.memberOf(now, s))
		}
	}
	writers := c.namelessWriters(now, nameless)
	lacksLog := len(withoutLog) > len(writers)
	for k, m := range now.Members {
		if lacksLog && c.named[m.Name].log == nil && m.Condition == health.Stores {
			now.Members[k].Condition = health.Unseen
		}
	}
	if withoutLog != nil {
		now.WithoutLog = names(withoutLog)
	}
	if withoutLog != nil && slices.ContainsFunc(nameless, c.isPeerLogGiven) { // a name serves only to match a log with what the others say of its server
		now.Nameless = names(nameless)
	}
	pairs := min(len(writers), len(withoutLog)+len(c.where(c.isRemovedWithoutLog)))
	for _, writer := range writers[:pairs] {
		if now.leadsOrIsInTrouble(writer) { // its log knows more than its peers have said
			c.replaceMemberWithoutLog(now, writer)
		}
	}
	now.Members = append(now.Members, writers[pairs:]...)

	if last != nil {
		now.Voters = last.voters()
	}
	if c.mayList(now, members) && c.seemsWhole(now, lacksLog) {
		now.List = health.Presumed
	}
	now.Expected = c.expectedVoters(cmp.Or(now.Voters, len(now.Members)))
}

// voters returns how many members have a vote in the last configuration that a leader has logged or made, or 0 if no line says that.
func (l *lead) voters() int {
	if log := l.leader.log; log != nil && log.Voters > 0 {
		return int(log.Voters)
	}
	if change := l.leader.LastChange; isAfter(change.Place, l.Elected) {
		return int(change.Voters)
	}
	return 0
}

// namelessWriters returns a member for each empty log, and for each of some others. Those that end first come first, so that they
// are paired with the members that are gone.
func (c *Cluster) namelessWriters(now *State, nameless []*server) (writers []health.Member) {
	for _, path := range c.emptyLogs() {
		writers = append(writers, c.memberOf(now, &server{name: path}))
	}
	slices.SortStableFunc(nameless, func(a, b *server) int { return cmp.Compare(a.log.Last.Time, b.log.Last.Time) })
	for _, s := range nameless {
		writers = append(writers, c.memberOf(now, s))
	}
	return writers
}

// isRemovedWithoutLog reports whether a former member may be the writer of a nameless log.
func (c *Cluster) isRemovedWithoutLog(s *server) bool {
	hasSuccessor := s.name != record.BareName(s.name) && c.named[record.BareName(s.name)] != nil
	return s.log == nil && s.isRemoved() && !hasSuccessor
}

func (now *State) leadsOrIsInTrouble(m health.Member) bool {
	return m.Name == now.Leader || m.Condition != health.Stores && m.Condition != health.Unseen
}

// replaceMemberWithoutLog puts the writer of a nameless log in the place of a member that it may be. One that is missed comes first
// if the writer is away, and last if it is not.
func (c *Cluster) replaceMemberWithoutLog(now *State, writer health.Member) {
	isAway := writer.Condition == health.Absent
	isLike := func(m health.Member) bool {
		s := c.named[m.Name]
		if s == nil || s.log != nil {
			return false
		}
		seemsAway := m.Condition == health.Absent || isAway && c.isUnheard(s)
		return seemsAway == isAway
	}
	if writer.Condition == health.Adrift && now.Leader != "" {
		// It is none of the peers that it names. If only one member is left and is missed, that is the same fault and not a second one.
		if left := c.where(c.named[writer.Name].mayBe); len(left) == 1 && now.isAway(left[0]) {
			isLike = func(m health.Member) bool { return m.Name == left[0].name }
		}
	}
	if k := slices.IndexFunc(now.Members, isLike); k >= 0 {
		now.Members[k] = writer
	} else if !isAway { // otherwise it is the one that was removed
		now.Members = append(now.Members, writer)
	}
}

// mayList reports whether the logs would name every member, and each only once.
func (c *Cluster) mayList(now *State, members []*server) bool {
	mayMiscount := func(a assume.Assumption) bool { return a.Kind == assume.OneServer || a.Kind == assume.OtherCluster }
	mayMissLeader := c.watch.Untested && now.Leader == ""
	if mayMissLeader || c.any(c.mayHaveRejoined) || slices.ContainsFunc(c.Basis.List.Guesses(), mayMiscount) {
		return false
	}
	mayBeVoter := func(s *server) bool { return s.isOnlyNamed || !slices.Contains(members, s) && !s.isRemoved() }
	return !c.hasObservers() || !c.any(mayBeVoter)
}

// mayHaveRejoined reports whether a server has restarted, and a line that names nobody has changed the voters since. It may have come
// back under a new id, while its old one still counts.
func (c *Cluster) mayHaveRejoined(s *server) bool {
	return s.HasRestarted && c.any(func(other *server) bool {
		isRepeated := record.Between(other.Started(), other.Reconfigured) <= limit.Preamble
		return other != s && !isRepeated && isAfter(other.Reconfigured, s.Started())
	})
}

// hasObservers reports whether servers may follow the group without a vote, as Kafka's brokers do.
func (c *Cluster) hasObservers() bool { return c.group != nil && c.group.Protocol != nil }

// seemsWhole reports whether nothing suggests a further voter. Two logs are more likely a part of a cluster than all of it. The log of
// a server that is away is often missing.
func (c *Cluster) seemsWhole(now *State, lacksLog bool) bool {
	n := len(now.Members)
	switch {
	case now.Voters > 0:
		return now.Voters <= n
	case lacksLog:
		isUnseen := func(m health.Member) bool { return m.Condition == health.Unseen }
		return n >= 3 && n%2 == 1 && !slices.ContainsFunc(now.Members, isUnseen)
	}
	hasLostThird := n == 2 && c.expectedVoters(n) > 0
	return n >= 3 || now.OnlyLeader || hasLostThird
}

// expectedVoters returns one more than there are if the last change has removed a member and left an even number, as autopilot does
// with a server that is down. Otherwise it returns 0.
func (c *Cluster) expectedVoters(voters int) int {
	last := record.Change{}
	for _, s := range c.servers {
		last = last.Or(s.Changed)
		for _, l := range s.links {
			last = last.Or(l.Changed)
		}
	}
	if last.Removes && voters%2 == 0 {
		return voters + 1
	}
	return 0
}
