package spec

import "cmp"

// This file computes how far a leader may commit, from the matchIndex of each follower (raft.tla AdvanceCommitIndex, Raft §5.4.2).

// holders returns the servers that may have acknowledged an index.
func (a *answers) holders(index uint64) (set Set) {
	for id := range a.match {
		if a.match[id].Hi.N >= index {
			set.Add(ID(id))
		}
	}
	return set
}

// mayCount reports whether leader s may commit n. A majority must hold both n and an entry of the leader's term.
func (m *Machine) mayCount(s *server, n uint64) Truth {
	first := m.firstIndexOfOwnTerm(s)
	if l, one := s.logs.one(); one && l.End < first && s.lines.log == m.ref {
		return Fails // it has no entry of its own term yet
	}
	if s.unseen.answers { // acknowledgements may have arrived without lines
		return Unknown
	}
	if e := m.changeWithoutQuorum(s, s.tally.holders); e != nil && e.tip.Index <= n { // the voters from before e must agree too
		return Fails
	}
	// If the leader's term begins at 8, entry 6 is committed only when a majority holds 8 (Raft §5.4.2).
	// A crash may have left that beginning unknown. It still lies after the older entries in its requests.
	first = cmp.Or(first, s.led.inheritedBy(s.term.Lo.N)+1)
	return m.isQuorum(s, s.tally.holders(max(n, first)), n)
}

// isQuorum reports whether the copies of some servers are enough for leader s to commit n.
func (m *Machine) isQuorum(s *server, held Set, n uint64) Truth {
	if truth := m.anyConfigInForce(s, func(c *Config) bool { return c.Quorum(held) }); truth != Fails {
		return truth
	}
	if c, until := m.formerVoters(s); c != nil && n <= until && c.Quorum(held) {
		return Holds
	}
	return Fails
}

// formerVoters returns the configuration before the last change of leader s, and the index of that change. It returns nil unless
// those voters may still commit; see [Profile.CountsByFormerConfig]. A commit counts an entry of the leader's term, and that
// entry must not come after the change.
func (m *Machine) formerVoters(s *server) (c *Config, until uint64) {
	change := &s.voters.lastChange
	mayCount := m.Group.Profile.CountsByFormerConfig ||
		s.votersInUse.lags // it has shown them until this step
	if !mayCount || change.tip.Index < m.firstIndexOfOwnTerm(s) {
		return nil, 0
	}
	term, isKnown := m.Lineage.Term(change.tip)
	if isKnown && term < s.term.Lo.N || m.mayHold(s, change.tip) == Fails { // the change is an earlier leader's, or was removed
		return nil, 0
	}
	return m.Group.ConfigOf(change.before), change.tip.Index
}

// firstIndexOfOwnTerm is the index of the first entry of the current term of s; 0 if it is not known.
func (m *Machine) firstIndexOfOwnTerm(s *server) uint64 {
	if r := m.Lineage.Run(m.Lineage.Find(s.term.Lo.N)); r.Rooted { // it is known where the entries of that term begin
		return r.Low
	}
	return 0
}

// countAcknowledgements raises the upper bound of the commit index to what s may have committed as leader. Call it when s leaves its
// term or steps down.
func (m *Machine) countAcknowledgements(s *server) {
	if !s.role.possible.has(Leader) {
		return
	}
	if m.mayCountAgain(s) { // a new count may end as low as its first own entry
		s.commit.fall.allow(max(m.firstIndexOfOwnTerm(s), 1))
	}
	s.recordLeadership()
	limit := Any
	if e := m.changeWithoutQuorum(s, s.tally.holders); e != nil {
		limit = e.tip.Index - 1 // the voters from before e have not agreed to e
	}
	// The callback returns false, so inForce visits every configuration. If one is unknown, any commit index is possible.
	countBy := func(c *Config) bool {
		m.countBy(s, c, min(limit, m.lastOneBehind(s, c)))
		return false
	}
	if s.unseen.answers || m.anyConfigInForce(s, countBy) != Fails {
		s.allowCountedCommit(Any, m.by)
		s.led.noteOthersHold(s.term.Lo.N, Any)
	}
	if c, until := m.formerVoters(s); c != nil {
		m.countBy(s, c, until)
	}
}

// countBy is AdvanceCommitIndex for one configuration, capped at upTo. It finds the highest index of the leader's
// term that a majority of each voter set holds.
func (m *Machine) countBy(s *server, c *Config, upTo uint64) {
	if agreed := s.agreedIn(c, Nil); agreed.N >= m.firstIndexOfOwnTerm(s) {
		s.allowCountedCommit(min(agreed.N, upTo), agreed.By)
		s.led.noteOthersHold(s.term.Lo.N, s.agreedIn(c, s.id).N) // a commit beyond this needs the leader's own copy
	}
}

// agreedIn is [server.agreed] for a configuration. In a joint one, the set that lags most decides.
func (s *server) agreedIn(c *Config, excluded ID) Bound {
	agreed := Bound{N: Any}
	for q := range c.Quorums {
		if k := s.agreed(&c.Quorums[q], excluded); k.N < agreed.N {
			agreed = k
		}
	}
	return agreed
}

// agreed is the highest index that a majority of a set of voters may hold, and the line
// that shows it. The copy on the excluded server does not count; Nil excludes nobody.
func (s *server) agreed(voters *Set, excluded ID) (best Bound) {
	// Try each voter's index. For 9, 7 and 4, the highest that two of the three hold is 7.
	for id := range s.tally.match {
		k := s.tally.match[id].Hi
		if k.N <= best.N || !voters.Has(ID(id)) {
			continue
		}
		held := s.tally.holders(k.N)
		held.Remove(excluded)
		if 2*voters.Both(held) > voters.Len() {
			best = k
		}
	}
	return best
}
