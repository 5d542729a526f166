package spec

// fall says how far late requests may lower the commit index of a follower; see [Profile.CommitMayFall].
//
// What was committed stays committed, so server.commit keeps the highest index that a line has shown.
type fall struct {
	floor      uint64 // the lowest commit index that the server may show
	unanswered int    // requests that it has received, and may still act on
}

// receives notes a request that sets the commit index to n.
func (f *fall) receives(n uint64) {
	f.floor = min(f.floor, n)
	f.unanswered++
}

// answers notes the answer to a request. after is the state on its line.
func (f *fall) answers(after *State) {
	f.unanswered = max(f.unanswered-1, 0)
	if after.Has&HasCommit != 0 {
		f.shows(after.CommitIndex)
	}
}

// shows notes a commit index. Only a request that is still unanswered can lower it.
func (f *fall) shows(n uint64) {
	if f.unanswered == 0 {
		f.floor = n
	}
}

// mayFallTo reports whether a request may have lowered the commit index of s to n.
func (m *Machine) mayFallTo(s *server, n uint64) bool {
	return m.Group.Profile.CommitMayFall && (n >= s.fall.floor || s.anyRequest)
}
