package situations

import "github.com/tracecheck/tracecheck/spec"

// offerOf returns the end of the log in a vote request.
func offerOf(m *spec.Message) point { return point{max(int64(m.LogIndex), 0), m.LogTerm} }

// offersLess reports whether the log in a vote request is less up to date than one that ends at an entry.
func offersLess(m *spec.Message, last point) bool {
	return m.Has&spec.MsgLogTerm != 0 && offerOf(m).behind(last)
}

// timesOut moves a server to the term in which it campaigns.
func (c *Counter) timesOut(s *server, term uint64) {
	c.count(SecondCampaign, s.campaigns && !s.polls && term > s.term)
	c.enters(s, term)
}

// campaigns takes a vote request that is sent.
func (c *Counter) campaigns(m *spec.Message) {
	s := c.server(m.From)
	c.timesOut(s, m.Term)
	if s.term != m.Term || s.vote != spec.Nil || s.knowsLeader {
		return
	}
	c.takesPart(s)
	s.vote, s.campaigns, s.refused, s.votes = m.From, true, false, spec.SetOf(m.From)
	s.lateVotes, s.preVotes, s.repeats, s.polls = spec.Set{}, spec.Set{}, 0, false
	c.count(CampaignAfterOverwrite, s.overwritten)
	c.count(CampaignAfterRestart, s.unfilled)
	c.count(CampaignAfterLateRequest, s.overtaken)
	s.unfilled, s.overtaken, s.overwritten = false, false, false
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
	worse := offersLess(m, own)
	free := s.vote == spec.Nil || s.vote == m.From
	r := c.reign(m.Term)
	switch {
	case stale:
		c.count(StaleVoteRequest, !worse && free)
	case free:
		committed := min(s.stored, c.committed)
		c.count(OutdatedCandidate, worse)
		c.count(CandidateLacksCommit, committed > 0 && offersLess(m, point{committed, s.log.termAt(committed)}))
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

// isGranted takes a granted vote that reaches its candidate.
func (c *Counter) isGranted(s *server, reply *spec.Message) {
	isCandidate := s.campaigns && !s.polls
	switch {
	case reply.From == reply.To: // etcd's raft sends its own vote to itself, and that is counted already
	case reply.Term < s.term:
		s.lateVotes.Add(reply.From)
		isFollower := !s.campaigns && !s.polls && !s.leads
		c.count(LateVote, isCandidate && c.tips(s.votes, s.lateVotes))
		c.count(VoteAfterStepDown, isFollower && c.isMajority(union(s.votes, s.lateVotes)))
	case reply.Term > s.term, !s.campaigns:
	case s.votes.AddNew(reply.From):
		c.count(LearnerVote, isCandidate && c.learnersTip(s.votes))
	default:
		s.repeats++
		c.count(RepeatedVote, isCandidate && !c.isMajority(s.votes) && 2*(s.votes.Len()+s.repeats) > c.voterCount())
	}
}
