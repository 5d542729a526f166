package situations

import "github.com/tracecheck/tracecheck/spec"

// A correct leader puts off a change that comes too early, and no line shows that it was asked. So a change counts as
// early if it is the first entry that the leader appends once it may.

// changes is what the steps of a leader have shown of its voters.
type changes struct {
	config, before spec.ConfigID // the one in force, and the one that it has replaced in this term; 0 if there is none
	index          int64         // where the log ended when that happened
	commit         int64

	// Where the log ended when the leader first committed an entry of its term, and its last change; 0 until then.
	establishedAt, settledAt int64
}

// seesLeader takes any step of a server, and follows its voters and its commit index if it leads.
func (c *Counter) seesLeader(a *spec.Action) {
	s := c.server(a.Server)
	if !s.leads {
		return
	}
	r := c.reign(s.term)
	if r == nil { // it was cut off for long, and its term is forgotten
		return
	}
	ch, last := &r.changes, r.log.last().index
	ch.commit = max(ch.commit, int64(a.Before.CommitIndex), int64(a.After.CommitIndex))
	if ch.establishedAt == 0 && ch.commit > r.inherited {
		ch.establishedAt = last
	}
	if ch.settledAt == 0 && ch.commit >= ch.index {
		ch.settledAt = last
	}
	for _, id := range [...]spec.ConfigID{a.Before.Config, a.After.Config} {
		if id == 0 || id == ch.config {
			continue
		}
		if old, next := c.config(ch.config), c.config(id); old != nil && next != nil {
			c.changesVoters(r, old, next)
			ch.before, ch.index, ch.settledAt = ch.config, last, 0
		}
		ch.config = id
	}
}

// config returns a configuration, or nil if it is not known or has no voters.
func (c *Counter) config(id spec.ConfigID) *spec.Config {
	if config := c.group.ConfigOf(id); config != nil && len(config.Quorums) > 0 {
		return config
	}
	return nil
}

// changesVoters takes a leader's step from one configuration to the next.
func (c *Counter) changesVoters(r *reign, old, next *spec.Config) {
	from, to := old.Quorums[0], next.Quorums[0]
	moved := from.Len() + to.Len() - 2*from.Both(to)
	if old.Joint() || !next.Joint() && moved == 0 { // it ends a change, or changes only the learners
		return
	}
	ch := &r.changes
	atOnce := func(allowedAt int64) bool { return allowedAt == 0 || r.log.last().index <= allowedAt+1 }
	c.count(JointChange, next.Joint())
	c.count(SingleChange, !next.Joint())
	c.count(ChangeByNewLeader, atOnce(ch.establishedAt))
	c.count(ChangeAfterChange, ch.before != 0 && atOnce(ch.settledAt) || !next.Joint() && moved > 1)
}

// weighsMajorities takes the servers that have acknowledged an entry to a leader, and counts the wrong ways to find a
// majority among them.
func (c *Counter) weighsMajorities(r *reign, index int64) {
	ch := &r.changes
	if ch.before == 0 || index <= max(ch.commit, r.inherited) {
		return
	}
	old, config, holders := c.config(ch.before), c.config(ch.config), r.holders(r.matches, index)
	if old == nil || config == nil || config.Quorum(holders) {
		return
	}
	c.count(OldMajorityOnly, ch.index > ch.commit && old.Quorum(holders))
	for _, voters := range config.Quorums {
		agreed := holders.Both(voters)
		c.count(NewMajorityOnly, config.Joint() && voters != old.Quorums[0] && 2*agreed > voters.Len())
		c.count(RemovedLeaderOneShort, !config.IsVoter(r.leader) && 2*(agreed+1) > voters.Len())
	}
}
