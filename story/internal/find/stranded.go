package find

import "slices"

// Stranded is a server that runs on without a leader, and has lost so many others that the rest is no majority. None of those has written
// or answered since. Either they are gone, or it is cut off and their logs were copied earlier.
type Stranded struct {
	Standing
	Lost []string
}

// stranded returns such a server, or nil.
func (q *analysis) stranded() *Stranded {
	for _, x := range q.standings(Seeking) {
		witness := q.named[x.Server]
		lost := slices.DeleteFunc(slices.Clone(q.servers), func(m *server) bool {
			return m == witness || m.removedAt(q.end) || !witness.outlives(m) && q.lastingAbsence(m) == nil
		})
		isLeft := func(m *server) bool { return !slices.Contains(lost, m) }
		if !x.Removed && slices.ContainsFunc(lost, witness.outlives) && !q.majority(q.end, isLeft) {
			return &Stranded{x, names(lost)}
		}
	}
	return nil
}

// outlives reports whether a server has lost another one for good, and the log of that one had ended by then.
func (s *server) outlives(other *server) bool {
	if other.log == nil {
		return false
	}
	k := slices.IndexFunc(other.lost, func(e *event) bool { return e.by == s && other.contact(e.at()) == nil })
	return k >= 0 && other.lost[k].at() >= timeOf(other.log.Last)
}
