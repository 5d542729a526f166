package spec

import "slices"

// This file defines a configuration, and what a majority of it is (Raft §6).

// Config is a cluster configuration: which servers vote, and which only learn.
//
// A simple configuration has one set of voters. A joint configuration has two,
// and every decision needs a majority of each (Raft §6). CCF decides by a
// majority of each of its active configurations, which may be more than two.
// All three are the same thing: a list of sets that must each agree.
type Config struct {
	Quorums  []Set // each needs a majority; empty only for a server that has no configuration yet
	Learners Set   // receive the log and do not vote
	Doubled  bool  // the line names a server twice in one of the sets: two servers have that name
}

// ConfigID is an interned [Config] of a [Group]; zero is "not known".
type ConfigID uint32

// IsVoter reports whether id votes in any of the sets.
func (c *Config) IsVoter(id ID) bool {
	return slices.ContainsFunc(c.Quorums, func(voters Set) bool { return voters.Has(id) })
}

// Joint reports whether more than one set has to agree.
func (c *Config) Joint() bool { return len(c.Quorums) > 1 }

// Quorum reports whether agreed holds a majority of every set.
// A configuration without voters has no quorum.
func (c *Config) Quorum(agreed Set) bool {
	for i := range c.Quorums {
		if c.Quorums[i].Both(agreed)*2 <= c.Quorums[i].Len() {
			return false
		}
	}
	return len(c.Quorums) > 0
}

// hasVoters reports whether c is more than the empty configuration of a server that waits to be added.
func (c *Config) hasVoters() bool { return len(c.Quorums) > 0 && c.Quorums[0].Len() > 0 }
