package stall

import "github.com/tracecheck/tracecheck/spec"

// exchange is a reply with its request, which is empty if it is not known.
type exchange struct {
	request, reply *spec.Message
	line           spec.Ref
	isLost         bool // the line says that the reply has not arrived
}

func (w *Watcher) request(v *View, request *spec.Message, a *spec.Action) {
	w.hear(request.From, a.Ref)
	switch request.Type {
	case spec.AppendEntriesRequest, spec.HeartbeatRequest, spec.InstallSnapshotRequest:
		w.leaderSends(request, a.Entries)
	case spec.RequestVoteRequest:
		w.candidateAsks(v, request, a.Ref)
	}
}

func (w *Watcher) reply(v *View, e *exchange) {
	reply, s := e.reply, &w.servers[e.reply.From]
	w.answers++
	w.lastAnswer = e.line
	w.hear(reply.From, e.line)
	mayAccept := reply.Success || reply.Has&spec.MsgSuccess == 0
	if reply.Type == spec.AppendEntriesResponse && mayAccept {
		s.end(Rejects, RepeatsSnapshot)
	}
	if reply.Type == spec.PreVoteResponse || reply.From == reply.To {
		return
	}
	term := e.request.Term
	if e.request.Type == spec.NoMessage {
		term = reply.Term
	}
	s.answeredTerm = max(s.answeredTerm, term)
	switch {
	case reply.Type == spec.RequestVoteResponse:
		w.voterAnswers(v, e, term)
	case reply.To == w.reign.leader && term == w.reign.term && reply.Term <= term:
		w.followerAnswers(v, e)
	}
}

// lastIndexOf returns where the entries of a request end.
func lastIndexOf(request *spec.Message) int64 { return int64(request.LogIndex + request.Entries) }

func (w *Watcher) leaderSends(request *spec.Message, entries []spec.Entry) {
	w.elect(request.From, request.Term)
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
	w.holds(last, lastTerm)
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
func (w *Watcher) followerAnswers(v *View, e *exchange) {
	reply, follower := e.reply, &w.servers[e.reply.From]
	w.reign.campaigns = wait{} // they are those of a minority
	w.reign.isAnswered, w.reign.lastTermAtAnswer = true, w.lastTerm
	switch {
	case reply.Type == spec.InstallSnapshotResponse:
		follower.waits[RepeatsSnapshot].extend(e.line)
	case reply.Type == spec.HeartbeatResponse:
		w.timeAnswer(v, e)
	case reply.Has&spec.MsgSuccess == 0:
	case reply.Success:
		w.timeAnswer(v, e)
		w.accept(v, e)
	default:
		follower.reject(int64(e.request.LogIndex), e.line)
	}
	for _, id := range [...]spec.ID{reply.To, reply.From} {
		s := &w.servers[id]
		progress := s.Progress
		mustCommit, mustApply := w.backlog(v, id, &progress)
		if mustCommit {
			s.waits[DoesNotCommit].extend(e.line)
		}
		if mustApply {
			s.waits[DoesNotApply].extend(e.line)
		}
	}
}

// timeAnswer notes when a follower has agreed with its leader, unless it has left that term while its reply was on the way.
func (w *Watcher) timeAnswer(v *View, e *exchange) {
	id := e.reply.From
	if w.hasTimes && !e.isLost && w.lastState(v, id).CurrentTerm == w.reign.term {
		w.servers[id].conduct.accepted.add(v.now(), e.line)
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

func (w *Watcher) accept(v *View, e *exchange) {
	follower := &w.servers[e.reply.From]
	var matched int64
	switch {
	case e.request.Has&spec.MsgLogIndex != 0:
		matched = lastIndexOf(e.request)
	case e.reply.Has&spec.MsgMatch != 0:
		matched = int64(e.reply.Match)
	default:
		return
	}
	committable := min(int64(e.request.Commit), matched)
	if leader := w.lastState(v, e.reply.To); leader.Has&spec.HasCommit != 0 {
		committable = min(committable, int64(leader.CommitIndex))
	}
	follower.Committable = max(follower.Committable, committable)
	if follower.shows&spec.HasCommit == 0 {
		follower.commit(follower.Committable)
	}
	if matched > follower.Matched {
		follower.end(Lags)
		w.matches(v.Group, follower, matched)
	} else if follower.Matched < w.reign.newest {
		follower.waits[Lags].extend(e.line)
	}
}
