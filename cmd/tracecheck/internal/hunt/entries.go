package hunt

import "fmt"

// The scenes of entries and commits.

// staleLeader lets a deposed leader answer a read and reach its old followers. Then its entries are replaced.
func staleLeader(s *stage) {
	next := s.depose(2).from
	s.use(next, write, write, write)
	s.use(s.first, read)
	for _, name := range s.others {
		s.deliverLate(name)
	}
	s.connect()
	fed := false
	s.need("the new entries of "+s.first, func(m *message) bool {
		if m.is(replicate, snapshot) && m.to == s.first {
			fed = m.entries > 0 || m.is(snapshot)
		}
		return fed && m.is(ack, installed) && m.agrees && m.from == s.first
	})
	s.examine(s.first, next)
}

// pausedLeader wakes a leader that has been replaced meanwhile, with requests of clients in its queue.
func pausedLeader(s *stage) {
	s.pause(s.first, true)
	next := s.depose(0).from
	s.use(next, write, read)
	if s.goesOn() {
		s.call(s.first, read, s.register)
		s.propose(s.first, 1)
	}
	s.pause(s.first, false)
	s.wait(0.2)
	s.set(fmt.Sprintf("let %s receive but not send", s.first), func(m *message) bool { return m.from != s.first })
	s.wait(0.4)
}

// prevConflict brings a deposed leader back under a second successor, whose first request builds on an entry of the first.
func prevConflict(s *stage) {
	second := s.depose(6).from
	s.use(second, write)
	s.wait(0.1)
	third := s.elect(s.besides(s.first, second)[0], second, noLeaderReaches(s.first)).from
	s.connect()
	s.wait(0.1)
	s.use(third, write, read)
	s.wait(0.3)
}

// figure8 lets a new leader replicate an entry that was never committed, to a bare majority and without an entry of its own.
func figure8(s *stage) {
	s.set("hold back acknowledgements", without(ack))
	s.propose(s.first, 1)
	s.need("the new entry", func(m *message) bool { return m.is(ack) && m.agrees })
	s.wait(0.1)
	next := s.depose(0).from
	s.wait(0.7)
	s.use(next, read)
}

// heartbeatsTo lets nothing else reach a server.
func heartbeatsTo(name string) rule {
	return func(m *message) bool { return m.to != name || m.is(replicate) && m.entries == 0 }
}

// commitOverStaleEntries tells a deposed leader of commits before its own entries are replaced: by heartbeats, and then by the
// first of several requests.
func commitOverStaleEntries(s *stage) {
	s.depose(12)
	s.writeBurst(12)
	s.set("let only heartbeats reach "+s.first, heartbeatsTo(s.first))
	s.wait(0.5)
	s.connect()
	s.wait(0.5)
	s.use(s.first, read)
}

// acknowledgedStaleEntries lets a deposed leader answer its successor's first request, which does not touch its own entries. The
// answer arrives when the successor has other entries there, and lacks one acknowledgement for them.
func acknowledgedStaleEntries(s *stage) {
	const writes = 6
	next := s.depose(writes)
	s.set("hold back acknowledgements", without(ack))
	s.wait(0.1)
	if !s.goesOn() {
		return
	}
	side := append(s.besides(s.first, next.from)[:len(s.names)/2-1], next.from)
	s.set(cutOffText(side), apart(side...))
	s.propose(next.from, writes)
	s.wait(0.2)
	s.deliverLate(next.from)
	s.use(s.successor(next.term).from, read)
}

// wakeToHeartbeat wakes a deposed leader with writes and its successor's heartbeats in its queue.
func wakeToHeartbeat(s *stage) {
	s.pause(s.first, true)
	next := s.depose(0).from
	s.use(next, write, write)
	s.wait(0.3)
	s.propose(s.first, 4)
	s.release("the heartbeats of "+next, s.earlier(func(m *message) bool { return m.to == s.first && heartbeatsTo(s.first)(m) })...)
	s.propose(s.first, 4)
	s.pause(s.first, false)
	s.reinstate(next)
}

// reinstate lets the first leader follow its successor, and then elects it again, so that its log and its state are used.
func (s *stage) reinstate(successor string) {
	s.wait(0.1)
	s.connect()
	s.use(successor, read)
	s.wait(1)
	s.elect(s.first, successor)
	s.connect()
	s.use(s.first, read)
}

// readAtNewLeader reads at a leader that does not know of the last commit, and cannot commit yet.
func readAtNewLeader(s *stage) {
	s.propose(s.first, 1)
	s.need("the new entry", func(m *message) bool { return m.is(replicate) && m.entries > 0 })
	s.need("an acknowledgement", func(m *message) bool { return m.is(ack) && m.agrees })
	s.set(fmt.Sprintf("let %s receive but not send", s.first), func(m *message) bool { return m.from != s.first })
	next := s.successor(s.firstTerm).from
	s.set(fmt.Sprintf("cut %s off, and hold back entries", s.first), apart(s.first), func(m *message) bool { return m.entries == 0 })
	s.use(next, read)
}
