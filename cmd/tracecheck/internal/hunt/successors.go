package hunt

import "fmt"

// This file has the scenes that provoke a race inside a deposed leader: one of its threads learns of the new leader while another still
// acts for the old term. A scene is a fixed sequence of faults; stage.go has the building blocks. s.first is the leader when the scene
// begins, and waits are in election timeouts.

// swiftSuccessor elects a new leader before the lease of the old one ends:
//
//  1. One follower is cut off until it campaigns. Its vote requests are kept for later.
//  2. The answers of a majority to the old leader are held back, and those servers restart. They have then forgotten their leader, so
//     they vote at once.
//  3. The old leader gets the held answers, which renew its lease. The others get the vote requests, which elect the follower.
//  4. The new leader's heartbeat reaches the old one, which is asked for three writes just as it answers.
//  5. The old leader is elected again, so that whatever it has wrongly appended comes to light.
//
// Each function that is passed to [stage.set] says which messages may pass.
func swiftSuccessor(s *stage) {
	next, voters := s.others[0], s.others[1:1+len(s.names)/2]
	s.cutOff(next)
	campaign := s.need("a candidate", func(m *message) bool { return m.is(preAsk, ask) && m.from == next })
	s.wait(0.01) // until it has asked everybody

	// Some libraries send bare heartbeats, without a log position, and handle them on a thread of their own. If this one does, only
	// those may reach the old leader.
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
	// The leader pauses longest right after a try. It may not try again at all, so the scene goes on without that message too.
	if s.goesOn() {
		s.await(patience, func(m *message) bool { return m.is(replicate) && m.to == away && m.index > 0 })
	}
	s.wait(1) // until that try has failed
	next := s.depose(0).from
	s.connect()
	s.use(next, write, write)
	s.wait(3)
}
