package hunt

import "fmt"

// This file has the scenes for late messages. Each changes a server so that its old messages mean something else, lets
// [stage.deliverLate] deliver them, and then makes the server show its state. No scene chooses the messages; late.go does.

// lateToCandidate gives old messages to a candidate that has heard no answer: when it campaigns again, and when it has given way to a
// rival. Its voters get theirs when they follow a leader.
func lateToCandidate(s *stage) {
	campaign, _ := s.withholdVotes()
	candidate := campaign.from
	again := s.need("a second campaign", func(m *message) bool { return m.is(ask) && m.from == candidate && m.term > campaign.term })
	s.deliverLate(candidate)
	s.wait(0.2)
	s.connect()
	leader := s.successor(again.term - 1).from
	s.wait(0.1)
	s.deliverLate(s.besides(leader, candidate)[0])
}

// lateToLoser gives old messages to a candidate that has become a follower before it has heard an answer.
func lateToLoser(s *stage) {
	campaign, _ := s.withholdVotes()
	rival := s.need("a rival", func(m *message) bool { return m.is(ask) && m.to == campaign.from && m.term > campaign.term })
	s.release(fmt.Sprintf("the vote request of %s to %s", rival.from, rival.to), rival)
	s.wait(0.05)
	s.deliverLate(campaign.from)
	s.wait(0.2)
}

// lateToLeader gives old messages to a leader whose log has grown, and whose follower has rejected requests and then caught up.
func lateToLeader(s *stage) {
	s.cutOff(s.others[0])
	s.use(s.first, write, write)
	s.connect()
	s.use(s.first, write)
	s.wait(0.3)
	s.set("hold back acknowledgements", without(ack))
	for range 2 {
		s.propose(s.first, 1)
		s.wait(0.1)
	}
	s.cutOff(s.first)
	s.propose(s.first, 1)
	s.wait(0.05)
	s.deliverLate(s.first)
	s.propose(s.first, 1)
	s.use(s.successor(s.firstTerm).from, read)
}

// lateToReelected gives old messages to a leader that has led before, with another log:
//
//  1. The leader reaches one follower, which acknowledges some entries.
//  2. The others elect a successor, which replaces those entries at the first leader.
//  3. The first leader is elected again, and gets new entries at the same indexes. They reach one server less than a majority.
//  4. The old acknowledgements arrive. If they count, a write is confirmed that the next leader does not have.
//
// With three servers, the follower and its leader are a majority, so the entries stay and nothing can be lost.
func lateToReelected(s *stage) {
	const writes = 6
	witness, away := s.others[0], rule(anyMessage)
	s.set(cutOffText([]string{s.first, witness}), apart(s.first, witness), s.lastAnswersHeld(witness))
	s.propose(s.first, writes)
	s.wait(0.4)
	if len(s.names) > 3 {
		away = apart(witness)
	}
	s.set("cut "+s.first+" off", apart(s.first), away)
	next := s.successor(s.firstTerm).from
	s.use(next, write)
	s.set("reconnect "+s.first, away)
	s.need("the new entries of "+s.first, func(m *message) bool { return m.is(ack) && m.agrees && m.from == s.first })
	s.wait(0.4)
	term := s.elect(s.first, next, away).term
	if !s.goesOn() {
		return
	}
	// The others elect nobody until the leader has shown its commit, so that the first finding is the cause and not the loss.
	side := s.oneShort(s.first)
	s.set(cutOffText(side)+", and hold back vote requests", apart(side...), without(ask, preAsk))
	s.propose(s.first, writes)
	s.wait(0.3)
	s.deliverLate(s.first)
	s.wait(0.3)
	s.set(cutOffText(side), apart(side...))
	s.use(s.successor(term).from, read)
}

// lastAnswersHeld keeps a follower's answers back if its link is ordered, where a message that has arrived cannot come again. Otherwise
// they arrive, since many leaders send no further entries without them.
func (s *stage) lastAnswersHeld(follower string) rule {
	return func(m *message) bool { return !s.Ordered || m.from != follower }
}

// lateToFollower gives old messages to a follower whose log has grown, and looks at that log before the leader can refill it.
func lateToFollower(s *stage) {
	follower := s.others[0]
	s.use(s.first, write, write, write)
	s.wait(0.3)
	s.sever(follower, s.first)
	s.deliverLate(follower)
	s.examine(follower, s.first)
}

// lateAfterSnapshot gives old messages to a follower that has installed a snapshot and gone on, and again after it has restarted. Later
// that follower answers reads.
func lateAfterSnapshot(s *stage) {
	follower := s.others[0]
	s.leaveBehind(follower)
	s.wait(0.5)
	s.use(s.first, write, write, write)
	s.wait(0.3)
	s.sever(follower, s.first)
	s.deliverLate(follower)
	s.reboot(follower)
	s.deliverLate(follower)
	s.examine(follower, s.first)
	if s.goesOn() {
		s.readBack()
	}
}

// lateFromOldLeader gives a follower the snapshot and the requests of a deposed leader: when it is in a later term, and when it has
// installed the successor's snapshot, which ends in the old term.
func lateFromOldLeader(s *stage) {
	follower := s.others[0]
	s.leaveBehind(follower)
	s.elect(s.others[1], s.first, noLeaderReaches(follower))
	s.deliverLate(follower)
	s.connect()
	s.install(s.need("a snapshot", func(m *message) bool { return m.is(snapshot) && m.to == follower }))
	s.deliverLate(follower)
}
