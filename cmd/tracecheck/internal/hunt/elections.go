package hunt

import "fmt"

// The scenes of elections.

// requestsOf returns the vote requests that the sender of a message has sent in its term.
func (s *stage) requestsOf(campaign *message) []*message {
	return s.earlier(func(m *message) bool { return m.is(ask) && m.from == campaign.from && m.term == campaign.term })
}

// tie waits until two servers campaign in one term, and lets the first of them get its votes.
func (s *stage) tie() (first, second *message) {
	s.set("hold back everything but pre-votes", only(preAsk, preVote))
	first = &message{}
	second = s.need("a second candidate in one term", func(m *message) bool {
		if !m.is(ask) {
			return false
		}
		rivals := s.earlier(func(other *message) bool { return other.is(ask) && other.term == m.term && other.from != m.from })
		if rivals != nil {
			first = rivals[0]
		}
		return rivals != nil
	})
	s.wait(0.02) // until it has asked everybody
	s.set(fmt.Sprintf("cut %s off, and hold back vote requests", second.from), apart(second.from), without(ask, preAsk))
	s.release(fmt.Sprintf("the vote requests of %s for term %d", first.from, first.term), s.requestsOf(first)...)
	return first, second
}

// askLate delivers the vote requests of a candidate that has lost.
func (s *stage) askLate(loser *message) {
	s.set("hold back only new vote requests", without(ask, preAsk))
	s.release(fmt.Sprintf("the vote requests of %s for term %d", loser.from, loser.term), s.requestsOf(loser)...)
	s.wait(0.3)
}

// rivals asks the voters again after they have heard from the winner.
func rivals(s *stage) {
	first, second := s.tie()
	s.need("an answer to the winner", func(m *message) bool { return m.is(ack, heartbeatAck) && m.to == first.from })
	s.askLate(second)
}

// rivalsAndRestart asks the voters again after they have restarted.
func rivalsAndRestart(s *stage) {
	first, second := s.tie()
	voter := s.need("a vote", func(m *message) bool { return m.is(vote) && m.agrees && m.to == first.from })
	s.set("cut all links", only())
	s.reboot(voter.from)
	s.askLate(second)
}

// withholdVotes lets one candidate reach its voters, and returns their votes, which do not reach it.
func (s *stage) withholdVotes() (campaign *message, votes []*message) {
	s.cutOff(s.first)
	campaign = s.need("a candidate", func(m *message) bool { return m.is(ask) && m.from != s.first })
	ofCampaign := func(m *message) bool {
		return m.is(preAsk, preVote) || m.is(ask) && m.from == campaign.from && m.term == campaign.term
	}
	s.set(fmt.Sprintf("let %s ask for votes in term %d, and hold back the answers", campaign.from, campaign.term), ofCampaign)
	isVote := func(m *message) bool { return m.is(vote) && m.agrees && m.to == campaign.from }
	s.need("a vote", isVote)
	s.wait(0.1)
	return campaign, s.earlier(isVote)
}

// repeatedVote delivers one vote so often that it would be a majority.
func repeatedVote(s *stage) {
	_, votes := s.withholdVotes()
	for range len(s.names) / 2 {
		s.release("the same vote", votes[:min(len(votes), 1)]...)
	}
	s.wait(0.3)
}

// outdatedCandidate lets a server campaign that lacks committed entries.
func outdatedCandidate(s *stage) {
	behind := s.others[0]
	s.cutOff(behind)
	s.use(s.first, write, write, read)
	s.examine(behind, s.first)
}

// longerOlderLog lets a deposed leader campaign, whose log is the longest.
func longerOlderLog(s *stage) {
	next := s.depose(6)
	s.use(next.from, write, read)
	s.release(fmt.Sprintf("the vote requests of term %d, so that %s steps down", next.term, s.first), s.requestsOf(next)...)
	s.examine(s.first, next.from)
}
