package hunt

import "fmt"

// This file has the scenes that provoke a race inside a deposed leader: one of its threads learns of the new leader while another still
// acts for the old term. A scene is a fixed sequence of faults; stage.go has the building blocks. s.first is the leader when the scene
// begins, and waits are in election timeouts.

// swiftSuccessor replaces a leader before its lease ends, because restarted voters have forgotten it. The old leader gets
// only a heartbeat, and then writes.
func swiftSuccessor(s *stage) {
	next, voters := s.others[0], s.others[1:1+len(s.names)/2]
	s.cutOff(next)
	campaign := s.need("a candidate", func(m *message) bool { return m.is(preAsk, ask) && m.from == next })
	s.wait(0.01) // until it has asked everybody

	// Heartbeats without a position may take another path through a server. Late answers keep the lease alive.
	isBare := func(m *message) bool { return m.is(replicate) && m.entries == 0 && m.index == 0 }
	hasBare := s.earlier(isBare) != nil
	onlyBare := func(m *message) bool { return m.to != s.first || isBare(m) || !hasBare }
	s.need("a heartbeat", func(m *message) bool { return m.is(replicate) && m.to == voters[0] })
	s.set(fmt.Sprintf("cut %s off, and hold back the answers to %s", next, s.first), apart(next), heartbeatsTo(s.first))
	for range voters {
		s.need("an answer to the leader", only(ack, heartbeatAck))
	}
	s.set(fmt.Sprintf("let %s send nothing, and get only heartbeats", s.first), heartbeatsTo(s.first), onlyBare, func(m *message) bool { return m.from != s.first })
	s.flush()
	s.reboot(voters...)
	s.release("the answers to "+s.first, s.earlier(func(m *message) bool { return m.is(ack, heartbeatAck) && m.to == s.first && !m.arrived })...)
	asks := func(m *message) bool { return m.kind == campaign.kind && m.from == next && m.to != s.first }
	s.release("the vote requests of "+next, s.earlier(asks)...)
	answer := s.need("an answer to the heartbeat", func(m *message) bool { return m.from == s.first && m.is(ack, heartbeatAck) })
	s.propose(s.first, 3)
	s.reinstate(answer.to)
}

// deposedWhileRetrying deposes a leader that has failed to reach a follower for so long that it backs off. By its next try, it
// has its successor's entries.
func deposedWhileRetrying(s *stage) {
	away := s.others[0]
	s.cutOff(away)
	s.use(s.first, write)
	s.wait(8)
	if s.goesOn() { // the longest pause begins after a try, if it makes any
		s.await(patience, func(m *message) bool { return m.is(replicate) && m.to == away && m.index > 0 })
	}
	s.wait(1) // until that try has failed
	next := s.depose(0).from
	s.connect()
	s.use(next, write, write)
	s.wait(3)
}
