package order

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// A stream may wait for a line that no log has, and the others then run far ahead of it. Within one cluster any such order
// will do. But if the cluster is wiped and built again, the lines that wait would be replayed in the new one, and give its
// first terms a second leader. No message orders the two clusters, so here the clocks must.

// beforeAfresh returns the stream to take in place of one that starts afresh: the oldest that is blocked at an earlier line,
// or else that stream itself.
func (m *Merge) beforeAfresh(afresh int) int {
	if m.mayBeFounder(afresh) {
		return afresh
	}
	oldest := afresh
	for i := range m.streams {
		s := &m.streams[i]
		blocked := s.line != nil && (s.waits != 0 || s.enters != 0)
		if blocked && s.at != 0 && s.at < m.streams[oldest].at {
			oldest = i
		}
	}
	if oldest != afresh {
		m.Forced++
		m.streams[oldest].line.Action.Flags |= spec.Unplaced
	}
	return oldest
}

// mayBeFounder reports whether a server's first start may only seem late, because its clock is ahead.
func (m *Merge) mayBeFounder(i int) bool {
	if m.streams[i].shown {
		return false
	}
	awaited := slices.ContainsFunc(m.streams, func(s stream) bool { return s.waits != 0 && s.sender == int32(i) })
	clusterHasRun := slices.ContainsFunc(m.terms, func(term uint64) bool { return term > 1 })
	return awaited || !clusterHasRun
}
