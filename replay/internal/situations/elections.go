package situations

import "github.com/tracecheck/tracecheck/spec"

// offerOf returns the end of the log in a vote request.
func offerOf(m *spec.Message) point { return point{max(int64(m.LogIndex), 0), m.LogTerm} }

// campaigns takes a vote request that is sent.
func (c *Counter) campaigns(m *spec.Message) {
	s := c.server(m.From)
	c.enters(s, m.Term)
	if s.term != m.Term || s.vote != spec.Nil || s.knowsLeader {
		return
	}
	c.takesPart(s)
	s.vote, s.campaigns, s.refused, s.votes = m.From, true, false, spec.SetOf(m.From)
	c.count(CampaignAfterRestart, s.unfilled)
	c.count(CampaignAfterLateRequest, s.overtaken)
	s.unfilled, s.overtaken = false, false
	if m.Has&spec.MsgLogIndex == 0 {
		return
	}
	offer := offerOf(m)
	c.count(CampaignFromSnapshot, s.snapshot > 0 && s.snapshot == offer.index)
	s.log.endAt(offer)
}

// isAsked takes a vote request that arrives.
func (c *Counter) isAsked(s *server, m *spec.Message, stale bool) {
	own, offer := s.log.last(), offerOf(m)
	worse := m.Has&spec.MsgLogTerm != 0 && offer.behind(own)
	free := s.vote == spec.Nil || s.vote == m.From
	r := c.reign(m.Term)
	switch {
	case stale:
		c.count(StaleVoteRequest, !worse && free)
	case free:
		c.count(OutdatedCandidate, worse)
		c.count(LongerOlderLog, worse && offer.index >= own.index)
	case r != nil && r.leader == m.To && !s.forgetful:
		c.Counts[CandidateAfterLeader]++
	case worse: // it may refuse for that reason alone
	default:
		c.count(SecondCandidateAfterRestart, s.forgetful)
		c.count(RivalCandidates, s.campaigns)
		c.count(SecondCandidate, !s.campaigns)
		c.count(CandidateAfterLeader, s.knowsLeader)
	}
}
