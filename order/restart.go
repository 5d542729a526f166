package order

import "github.com/tracecheck/tracecheck/spec"

// answersAgain reports whether a server that restarts now will repeat a vote or an acknowledgement from before.
//
// Some implementations log an answer when they queue it, before it is on disk. A crash then loses both the answer and
// the write. If the server sends the same answer after the restart, the receipt belongs to that one. But without time
// stamps, the merge pairs it with the first. A receipt that is still to come is therefore held back. If it was
// already taken, the restart may be earlier than its place suggests.
func (m *Merge) answersAgain(stream int) (again bool) {
	s := &m.streams[stream]
	if s.line.Time != 0 || s.sends == 0 || !m.groups.List[s.line.Action.Group].Profile.AsksBeforeVoting {
		return false
	}
	for k := 1; k < window; k++ {
		l := s.lines.Ahead(k)
		if l == nil {
			break
		}
		a := l.Action
		if a == nil || a.Kind != spec.Send || !a.Message.Success ||
			a.Message.Type != spec.RequestVoteResponse && a.Message.Type != spec.AppendEntriesResponse {
			continue
		}
		if to := m.owner(a.Group, a.Message.To); to >= 0 && m.recall(&m.streams[to], stream, a) {
			again = true
		}
	}
	return again
}

// recall takes back an earlier copy of the message that a will send, so that its receiver waits for a. It reports
// whether there was one.
func (m *Merge) recall(to *stream, from int, a *spec.Action) bool {
	key, _ := m.key(a)
	sent := to.mail.find(key)
	if sent == nil {
		return false
	}
	sent.recalled = true
	if next := to.line; next != nil && next.Action != nil && next.Action.Kind == spec.Receive {
		if receives, _ := m.key(next.Action); receives == key {
			to.waits, to.sender, to.placed = key, int32(from), false
		}
	}
	return true
}
