package hunt

// This file has the scenes that kill and restart servers, to see whether they have stored what Raft requires. A scene is a fixed sequence
// of faults that provokes one risky situation. scenes.go lists them all, and stage.go has their building blocks. s.first is the leader
// when the scene begins.

// restartAll kills all servers in the moment in which a follower acknowledges an entry.
func restartAll(s *stage) {
	s.use(s.first, write)
	s.propose(s.first, 1)
	s.need("an acknowledgement", func(m *message) bool { return m.is(ack) && m.agrees })
	s.reboot(s.names...)
	s.use(s.successor(s.firstTerm).from, read)
}

// restartUnderLoad kills one server or all while they are busy, and perhaps compacting.
func restartUnderLoad(s *stage) {
	for _, victims := range [][]string{s.others[:1], s.names} {
		s.writeBurst(inFlight + s.rand.IntN(firstBurst))
		s.propose(s.leader, inFlight)
		s.need("an acknowledgement", func(m *message) bool { return m.is(ack) && m.agrees })
		s.reboot(victims...)
	}
	s.use(s.successor(s.firstTerm).from, read)
}

// restartWithoutVote restarts a server that has learnt its term from the leader, and looks at its log.
func restartWithoutVote(s *stage) {
	next := s.depose(0).from
	s.connect()
	if s.happens(0.5) { // a server may store its term only together with entries
		s.use(next, write, write)
	}
	s.wait(0.5)
	s.cutOff(s.first)
	s.reboot(s.first)
	s.examine(s.first, next)
}
