package toyraft

// replicate sends each follower what it has not acknowledged.
func (s *server) replicate() {
	for _, peer := range s.peers {
		prev := s.next[peer] - 1
		if prev < s.Snapshot.Index {
			s.send(peer, snapshotRequest{s.request("install_snapshot"), s.Snapshot})
			continue
		}
		s.send(peer, appendRequest{s.request("append_entries"), prev, s.termAt(prev), append([]entry{}, s.after(prev)...), s.commit})
	}
}

func (s *server) follow(name string) {
	s.role, s.leader = follower, name
	s.resetTimer()
	if s.has(VoteErased) {
		s.Vote = ""
	}
}

func (s *server) appendEntries(from origin, r appendRequest) {
	reply := appendReply{head: s.replyTo(from, "append_entries_ok")}
	if r.Term == s.Term || s.has(ObeysOldLeader) && s.role == follower {
		s.follow(from.src)
		reply.Success = s.fits(r)
	}
	if reply.Success {
		s.merge(r)
		reply.Match = r.PrevLogIndex + len(r.Entries)
		s.followCommit(r.LeaderCommit, reply.Match)
	}
	if reply.Success && s.has(AcknowledgesWholeLog) {
		reply.Match = s.lastIndex()
	}
	reply.Retry = min(s.commit, s.lastIndex()) + 1
	if s.has(LateRejection) { // in time, such a hint is never behind an acknowledgement
		reply.Retry = max(min(r.PrevLogIndex, s.lastIndex()+1), 1)
	}
	s.send(from.src, reply)
}

// followCommit takes the commit index of a request that has matched the log up to an index.
func (s *server) followCommit(committed, matched int) {
	switch {
	case s.has(CommitUncapped):
		matched = s.lastIndex()
	case s.has(CommitFalls):
		s.commit = max(min(s.commit, committed), s.Snapshot.Index)
	case s.has(AppliesEarly):
		s.applyUpTo(s.lastIndex())
	}
	s.commitUpTo(min(committed, matched))
}

// fits reports whether the log has the entry before those of a request. What a snapshot holds is committed, so it fits.
func (s *server) fits(r appendRequest) bool {
	if r.PrevLogIndex > s.lastIndex() {
		return false
	}
	return r.PrevLogIndex < s.Snapshot.Index || s.termAt(r.PrevLogIndex) == r.PrevLogTerm || s.has(PrevTermIgnored)
}

// merge stores the entries of a request from the first one that the log lacks.
func (s *server) merge(r appendRequest) {
	for i, e := range r.Entries {
		index := r.PrevLogIndex + 1 + i
		if index <= s.Snapshot.Index {
			continue
		}
		if index > s.lastIndex() || s.termAt(index) != e.Term || s.has(AlwaysTruncates) {
			s.replace(index, r.Entries[i:])
			return
		}
	}
}

func (s *server) countCopy(from origin, r appendReply) {
	current := r.Term == s.Term || r.Success && s.has(OldAcknowledgement)
	if s.role != leader || !current {
		return
	}
	if !r.Success {
		s.next[from.src] = min(r.Retry, s.lastIndex()+1)
		if s.has(LateRejection) && s.next[from.src] <= s.match[from.src] {
			panic("assertion failed: nextIndex > matchIndex")
		}
		return
	}
	if s.has(MatchFromOwnLog) {
		r.Match = s.lastIndex()
	}
	s.match[from.src] = min(max(s.match[from.src], r.Match), s.lastIndex())
	s.next[from.src] = s.match[from.src] + 1
	agreed := s.lastIndex()
	for agreed > s.commit && !s.isQuorum(func(name string) bool { return name == s.name || s.match[name] >= agreed }) {
		agreed--
	}
	if agreed > s.commit && (s.termAt(agreed) == s.Term || s.has(Figure8)) {
		s.commitUpTo(agreed)
		s.continueChange()
	}
}
