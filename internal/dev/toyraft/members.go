package toyraft

import "slices"

// This file has the toy server's membership changes and its transfer of leadership. The voters change by joint consensus: the leader
// appends an entry with the old and the new set, and once that is committed, one with only the new set. A server that is no longer a
// voter still gets the entries.

// voters has one set of servers, or the old and the new one during a change.
type voters [][]string

// config is the voters of an entry.
type config struct {
	Index  int    `json:"index"`
	Term   int    `json:"term"`
	Voters voters `json:"voters"`
}

func (c config) includes(name string) bool { return slices.Contains(slices.Concat(c.Voters...), name) }

// configAt returns the last configuration up to an index.
func (s *server) configAt(index int) config {
	for i := min(index, s.lastIndex()); i > s.Snapshot.Index; i-- {
		if e := s.entry(i); e.Voters != nil {
			return config{i, e.Term, e.Voters}
		}
	}
	if s.Snapshot.Members.Voters != nil {
		return s.Snapshot.Members
	}
	return s.first
}

// useConfig must be called after each change of the log. A configuration counts as soon as it is stored.
func (s *server) useConfig() {
	if c := s.configAt(s.lastIndex()); s.config.Voters == nil || c.Index != s.config.Index || c.Term != s.config.Term {
		s.config = c
		s.state("config", c)
	}
}

func (s *server) isQuorum(agrees func(name string) bool) bool {
	sets := s.config.Voters
	if s.has(HalfOfJoint) {
		sets = sets[len(sets)-1:]
	}
	return !slices.ContainsFunc(sets, func(set []string) bool {
		return 2*len(slices.DeleteFunc(slices.Clone(set), agrees)) >= len(set)
	})
}

// mayLead is true for a voter, and for a server whose removal is not committed, since it may be the only one with that entry.
func (s *server) mayLead() bool {
	return s.config.includes(s.name) || s.config.Index > s.commit && s.configAt(s.config.Index-1).includes(s.name)
}

func (s *server) beginChange(wanted []string) {
	settled := s.config.Index <= s.commit && len(s.config.Voters) == 1
	if s.role == leader && settled && s.commit <= s.lastIndex() && s.termAt(s.commit) == s.Term {
		s.propose(entry{Term: s.Term, Voters: voters{s.config.Voters[0], wanted}})
	}
}

// continueChange runs when the leader's commit index has risen. Once the joint configuration is committed, the leader proposes the new
// one. Once that is committed, a leader that is not in it steps down.
func (s *server) continueChange() {
	switch {
	case s.config.Index > s.commit:
	case len(s.config.Voters) > 1:
		s.propose(entry{Term: s.Term, Voters: s.config.Voters[1:]})
	case !s.mayLead():
		s.role = follower
		s.resetTimer()
	}
}

func (s *server) transfer(successor string) {
	if s.role == leader && s.match[successor] == s.lastIndex() {
		s.send(successor, s.request("timeout_now"))
	}
}
