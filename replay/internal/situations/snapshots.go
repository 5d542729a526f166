package situations

import "github.com/tracecheck/tracecheck/spec"

// takesSnapshot takes a step in which a server makes a snapshot up to an index.
func (c *Counter) takesSnapshot(s *server, index int64) {
	term := s.log.termAt(index)
	c.count(SnapshotWithinLog, s.log.last().index > index+1)
	c.count(SnapshotOfEarlierTerm, term != 0 && term < s.term)
	s.compacted = index
}

// getsSnapshot takes a snapshot that arrives. stale says that it is from the leader of an earlier term.
func (c *Counter) getsSnapshot(s *server, m *spec.Message, stale bool) {
	index, last := int64(m.LogIndex), s.log.last().index
	if stale {
		c.count(SnapshotOfOldLeader, s.vote != m.To && index > s.commit)
		return
	}
	c.count(StaleSnapshot, index < s.commit)
	c.count(SnapshotOvertakesLog, last < index)
	c.count(SnapshotOverConflict, last > index && m.LogTerm != 0 && s.log.termAt(index) != m.LogTerm)
	if index > s.commit {
		s.compacted, s.commit = index, index
	}
}
