package toyraft

import "slices"

// last returns the end of the log, as elections compare it.
func (s *server) last() position {
	if len(s.Log) == 0 && s.has(SnapshotTermLost) {
		return position{s.lastIndex(), 0}
	}
	return position{s.lastIndex(), s.termAt(s.lastIndex())}
}

func (s *server) campaign() {
	if s.resetTimer(); !s.mayLead() {
		return
	}
	s.role, s.leader, s.votes = candidate, "", []string{s.name}
	s.Term, s.Vote = s.Term+1, s.name
	s.saveVote()
	for _, peer := range s.peers {
		s.send(peer, voteRequest{s.request("request_vote"), s.last().index, s.last().term})
	}
}

func (s *server) vote(from origin, r voteRequest) {
	own := s.last()
	upToDate := r.LastLogTerm > own.term || r.LastLogTerm == own.term && r.LastLogIndex >= own.index
	if s.has(LongerLogWins) {
		upToDate = r.LastLogIndex >= own.index
	}
	grants := upToDate && r.Term == s.Term && (s.Vote == "" || s.Vote == from.src || s.role == follower && s.has(VotesTwice))
	if grants {
		s.Vote = from.src
		s.saveVote()
		s.resetTimer()
	}
	s.send(from.src, voteReply{s.replyTo(from, "request_vote_ok"), grants})
}

func (s *server) countVote(from origin, r voteReply) {
	current := r.Term == s.Term || s.has(LateVote)
	if s.role != candidate || !r.Granted || !current || slices.Contains(s.votes, from.src) {
		return
	}
	s.votes = append(s.votes, from.src)
	if !s.isQuorum(func(name string) bool { return slices.Contains(s.votes, name) }) {
		return
	}
	s.role, s.next, s.match = leader, map[string]int{}, map[string]int{}
	for _, peer := range s.peers {
		s.next[peer] = s.lastIndex() + 1
	}
	s.wakeIn(0)
}
