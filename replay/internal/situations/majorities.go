package situations

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// holders returns the leader, and the servers that reach an index in a list by ID.
func (r *reign) holders(indexes []int64, index int64) spec.Set {
	holders := spec.SetOf(r.leader)
	for id, reached := range indexes {
		if reached >= index {
			holders.Add(spec.ID(id))
		}
	}
	return holders
}

// majorityHas reports whether a leader has been told that a majority has an index.
func (c *Counter) majorityHas(r *reign, index int64) bool {
	return c.isMajority(r.holders(r.matches, index))
}

func (c *Counter) isMajority(servers spec.Set) bool {
	if config := c.config(c.voters); config != nil {
		return config.Quorum(servers)
	}
	return 2*servers.Len() > c.group.Servers()
}

// tips reports whether some servers are a majority only together with others.
func (c *Counter) tips(servers, others spec.Set) bool {
	return !c.isMajority(servers) && c.isMajority(union(servers, others))
}

// learnersTip reports whether some servers are a majority only if those count that have no vote.
func (c *Counter) learnersTip(servers spec.Set) bool {
	config := c.config(c.voters)
	if config == nil || config.Quorum(servers) || 2*servers.Len() <= c.voterCount() {
		return false
	}
	return slices.ContainsFunc(servers.Members(), func(id spec.ID) bool { return !config.IsVoter(id) })
}

func union(set, other spec.Set) spec.Set {
	for _, id := range other.Members() {
		set.Add(id)
	}
	return set
}
