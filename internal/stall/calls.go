package stall

import "github.com/tracecheck/tracecheck/spec"

// call takes a request, a reply, or both.
func (w *Watcher) call(g *spec.Group, a *spec.Action, c *spec.Call) {
	request, reply := &c.Request, &c.Reply
	if request.Type != spec.NoMessage {
		w.hear(request.From, a.Ref)
	}
	switch request.Type {
	case spec.AppendEntriesRequest, spec.HeartbeatRequest, spec.InstallSnapshotRequest:
		w.leaderSends(request, a.Entries)
	}
	if reply.Type == spec.NoMessage {
		return
	}
	w.answers++
	w.lastAnswer = a.Ref
	w.hear(reply.From, a.Ref)
	mayAccept := reply.Success || reply.Has&spec.MsgSuccess == 0
	if reply.Type == spec.AppendEntriesResponse && mayAccept {
		w.servers[reply.From].end(Rejects, RepeatsSnapshot)
	}
	term := request.Term
	if request.Type == spec.NoMessage {
		w.separateReplies, term = true, reply.Term
	}
	switch {
	case reply.Type == spec.PreVoteResponse:
	case reply.Type == spec.RequestVoteResponse:
		w.reign.voterAnswers(term, reply, a.Ref)
	case reply.To == w.reign.leader && reply.From != reply.To && term == w.reign.term && reply.Term <= term:
		w.followerAnswers(g, c, a.Ref)
	}
}

// lastIndexOf returns where the entries of a request end.
func lastIndexOf(request *spec.Message) int64 { return int64(request.LogIndex + request.Entries) }

func (w *Watcher) leaderSends(request *spec.Message, entries []spec.Entry) {
	w.elect(request.From, request.Term)
	w.countsFromZero = w.countsFromZero || int64(request.LogIndex) < 0
	follower, last := &w.servers[request.To], lastIndexOf(request)
	if request.Type == spec.InstallSnapshotRequest {
		follower.apply(last) // no line shows when it is installed
		w.skipsApplied = w.skipsApplied || request.Has&spec.MsgLogIndex == 0
		if last != follower.Snapshot {
			follower.Snapshot = last
			follower.end(RepeatsSnapshot)
		}
	}
	if request.Term != w.reign.term || !w.servers[request.From].Leads {
		return
	}
	follower.Offered = max(follower.Offered, last)
	lastTerm := request.LogTerm
	if len(entries) > 0 {
		lastTerm = entries[len(entries)-1].Term
	}
	w.reign.holds(last, lastTerm)
	if request.Has&spec.MsgCommit != 0 {
		w.sendsCommit = true
		w.servers[request.From].commit(min(int64(request.Commit), w.reign.newest))
	}
}

func (r *reign) voterAnswers(term uint64, reply *spec.Message, at spec.Ref) {
	if term > r.campaignTerm {
		r.campaignTerm, r.candidate = term, reply.To
		r.campaigns.extend(at)
	}
	r.voteGranted = r.voteGranted || reply.Success && term > r.term
}

// followerAnswers takes a reply to the current leader.
func (w *Watcher) followerAnswers(g *spec.Group, c *spec.Call, at spec.Ref) {
	reply := &c.Reply
	leader, follower := &w.servers[reply.To], &w.servers[reply.From]
	w.reign.campaigns = wait{} // they are those of a minority
	switch {
	case reply.Type == spec.InstallSnapshotResponse:
		follower.waits[RepeatsSnapshot].extend(at)
	case reply.Type == spec.HeartbeatResponse, reply.Has&spec.MsgSuccess == 0:
	case reply.Success:
		w.accept(g, c, at)
	default:
		follower.reject(int64(c.Request.LogIndex), at)
	}
	for _, s := range [...]*server{leader, follower} {
		knowsCommit := s.showsCommit || w.sendsCommit
		if knowsCommit && s.Committed < s.Committable {
			s.waits[DoesNotCommit].extend(at)
		}
		if applied, isShown := w.applied(s); isShown && applied < s.Committed {
			s.waits[DoesNotApply].extend(at)
		}
	}
}

func (s *server) reject(probe int64, at spec.Ref) {
	if s.waits[Rejects].calls == 0 {
		s.probes = 0
	}
	s.probes++
	s.sinceLower++
	if s.probes == 1 || probe < s.lowestProbe {
		s.lowestProbe, s.sinceLower = probe, 0
	}
	s.waits[Rejects].extend(at)
	s.Backtracks = s.sinceLower < s.probes/2
}

func (w *Watcher) accept(g *spec.Group, c *spec.Call, at spec.Ref) {
	follower := &w.servers[c.Reply.From]
	matched := lastIndexOf(&c.Request)
	if c.Request.Type == spec.NoMessage {
		matched = int64(c.Reply.Match)
	}
	if c.Request.Has&spec.MsgLogIndex == 0 && c.Reply.Has&spec.MsgMatch == 0 {
		return
	}
	follower.Committable = max(follower.Committable, min(int64(c.Request.Commit), matched))
	if !follower.showsCommit {
		follower.commit(follower.Committable)
	}
	if matched > follower.Matched {
		follower.Matched = matched
		follower.end(Lags)
		w.countCopies(g)
	} else if follower.Matched < w.reign.newest {
		follower.waits[Lags].extend(at)
	}
}

// countCopies finds the highest entry of the leader's own term that a majority holds.
func (w *Watcher) countCopies(g *spec.Group) {
	leader := &w.servers[w.reign.leader]
	if !leader.Leads || w.config == 0 || w.reign.ownFrom == 0 || g.Profile.SignedCommits {
		return
	}
	for i := range w.servers {
		index := min(w.servers[i].Matched, w.reign.newest)
		if index <= leader.Committable || index < w.reign.ownFrom {
			continue
		}
		holders := spec.SetOf(w.reign.leader)
		for id := range w.servers {
			if w.servers[id].Matched >= index {
				holders.Add(spec.ID(id))
			}
		}
		if g.ConfigOf(w.config).Quorum(holders) {
			leader.Committable = index
		}
	}
}
