package spec

import "slices"

// A server must keep across a restart each vote that an election has needed, and each copy of an entry that a commit has needed. The
// machine records such a promise as proven to be on the server's [disk], and checks each restart against that.
//
// [Machine.notePersisted] does so when a line shows a vote or an acknowledgement arriving. This file handles those without such a line: a
// winner's own vote, and the answers that are only implied (see infer_messages.go). If a has won among {a b c} and c cannot have voted for
// it, then the votes of a and b must both be on disk.

// quorum is the servers that a win or a commit may have counted. If all of {a b c} have voted, no single vote was needed. But once c
// has lost its vote in a restart, a and b must keep theirs.
type quorum struct {
	term    uint64
	winner  ID          // Nil for a commit
	entry   Tip         // the entry whose copies a commit has counted
	members Set         // the servers whose votes or copies were counted
	configs [2]ConfigID // before and after the line; a majority of either is enough
	by      Mark
}

// maxQuorums is how many wins and commits are remembered. Of the commits of one term, only the last is.
const maxQuorums = 8

// needs reports whether q is no majority without the member id.
func (m *Machine) needs(q *quorum, id ID) bool {
	others := q.members
	others.Remove(id)
	return !m.Group.ConfigOf(q.configs[beforeLine]).Quorum(others) && !m.Group.ConfigOf(q.configs[onLine]).Quorum(others)
}

// promiseVotes puts the votes without which s would not have won its term on the disks of their voters.
func (m *Machine) promiseVotes(s *server) {
	if m.isFaulty() || !s.term.exact() {
		return
	}
	// Nobody has seen the win of an only voter, so a crash may take all of it. It must just not help another server to that term.
	switch m.anyConfigInForce(s, func(c *Config) bool { return c.Quorum(SetOf(s.id)) }) {
	case Holds:
		s.disk.winAlone(Bound{s.term.Lo.N, m.by})
		return
	case Unknown: // the voters are unknown
		return
	}
	votes, _ := m.keptVotes(s)
	q := quorum{term: s.term.Lo.N, winner: s.id, members: votes, configs: s.voters.configs, by: m.by}
	hasSeveralConfigs := len(m.configs) > 2 // the first id is no configuration
	mayHaveOtherConfig := m.missing.anyLine && !m.showsOwnConfig() && hasSeveralConfigs
	switch {
	case !m.missing.causes: // the votes are implied, so no receipt proves any of them
		m.rememberQuorum(q)
	case s.tally.granted.Has(s.id) && m.needs(&q, s.id) && !mayHaveOtherConfig: // only its own vote has no receipt
		m.promise(&q, s)
	}
}

// rememberQuorum holds the members of q to their promises from now on. It is for answers that arrive without a line.
func (m *Machine) rememberQuorum(q quorum) {
	if q.configs[beforeLine] == 0 || q.configs[onLine] == 0 { // the voters are unknown
		return
	}
	m.quorums = slices.DeleteFunc(m.quorums, func(old quorum) bool { return old.term == q.term && old.winner == q.winner })
	m.quorums = append(m.quorums[max(0, len(m.quorums)+1-maxQuorums):], q)
	m.promiseNeeded(&q)
}

// promiseNeeded calls [Machine.promise] for each member without which q is no majority.
func (m *Machine) promiseNeeded(q *quorum) {
	for _, id := range q.members.Members() {
		if m.needs(q, id) {
			m.promise(q, m.server(id))
		}
	}
}

// promise records that the vote or the copy which q has counted must be on the disk of s.
func (m *Machine) promise(q *quorum, s *server) {
	now := m.by
	m.by = q.by // the line that a finding cites
	s.disk.term.raise(q.term, q.by)
	if q.winner == Nil {
		s.disk.proveLog(m, q.entry, q.term)
	} else if _, isProven := s.disk.vote(q.term); !isProven {
		m.noteDurableVote(s, q.term, q.winner)
	}
	m.by = now
}

// recountQuorums takes s out of the quorums whose vote or copy it has lost in a restart. The others may now be needed.
func (m *Machine) recountQuorums(s *server) {
	for i := 0; i < len(m.quorums) && m.quorums[i].by.Ref < s.lines.start; i++ { // they are in the order of their lines
		if q := &m.quorums[i]; q.members.Has(s.id) && m.hasLost(s, q) {
			q.members.Remove(s.id)
			m.promiseNeeded(q)
		}
	}
}

// hasLost reports whether s lacks the vote or the copy that q may have counted.
func (m *Machine) hasLost(s *server, q *quorum) bool {
	if q.winner != Nil {
		return s.term.Hi.N < q.term || s.term.is(q.term) && !s.vote.may(q.winner)
	}
	return s.logs.is(func(l *Log) Truth { return m.hasPrefix(l, q.entry) }) == Fails
}
