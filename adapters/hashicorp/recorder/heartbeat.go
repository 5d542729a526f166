package recorder

import (
	"slices"

	"github.com/hashicorp/raft"
)

// raft handles the heartbeats of a NetworkTransport beside its main loop. One from a new leader changes the role and the term
// while the loop may be in the middle of a step:
//
//	main loop   reads term 2 ................ stores 7@2 ... reads term 3, stores 8@3
//	heartbeat                follower, term 3
//
// Storing 7@2 does no harm: it is as if the heartbeat had come a moment later. Storing 8@3 is a bug, because only the leader
// of term 3 may write such an entry. So raft never waits here, but the lines of the change do. They are written before the first
// step of the main loop that shows the new term, which is between the two stores.

// change is what heartbeats have done to a server, as far as it has no lines yet.
type change struct {
	follower bool   // it has stepped down
	term     uint64 // the term that it has stored; 0 if there is no new one
}

// SetHeartbeatHandler keeps raft's separate path for heartbeats, if the transport has one.
func (t *transport) SetHeartbeatHandler(handle func(raft.RPC)) {
	if handle == nil {
		t.Transport.SetHeartbeatHandler(nil)
		return
	}
	t.Transport.SetHeartbeatHandler(func(rpc raft.RPC) { t.s.heartbeat(rpc, handle) })
}

// heartbeat has raft handle a heartbeat in the caller's goroutine. Several may run at once.
func (s *server) heartbeat(rpc raft.RPC, handle func(raft.RPC)) {
	request, ok := rpc.Command.(*raft.AppendEntriesRequest)
	if !ok { // raft refuses it
		handle(rpc)
		return
	}
	var from raft.ServerID
	s.step(func() {
		from = s.sender(request.RPCHeader)
		s.beats = append(s.beats, request.Term)
		if s.role != "Shutdown" { // its transport may still be open
			s.message(heartbeats.isAsked, "from", from, request, nil)
		}
	})
	answers := make(chan raft.RPCResponse, 1)
	handle(raft.RPC{Command: request, RespChan: answers})
	answered := len(answers) > 0 // a server that has stopped gives no answer
	var answer raft.RPCResponse
	if answered {
		answer = <-answers
	}
	s.step(func() {
		i := slices.Index(s.beats, request.Term)
		s.beats = slices.Delete(s.beats, i, i+1)
		if answered && answer.Error == nil {
			s.message(heartbeats.answers, "to", from, request, answer.Response)
		}
	})
	if answered {
		rpc.Respond(answer.Response, answer.Error)
	}
}

// takesRole is a change of role, by a heartbeat or by the main loop. If the loop steps down while a heartbeat is handled, its
// line waits too, which does no harm.
func (s *server) takesRole(role raft.RaftState) {
	if role == raft.Follower && len(s.beats) > 0 {
		s.unwritten.follower = true
		return
	}
	s.writeChange()
	s.becomes(role)
}

// storesTerm is a write of the term, by a heartbeat or by the main loop.
func (s *server) storesTerm(term uint64) {
	c := &s.unwritten
	byHeartbeat := slices.Contains(s.beats, term) && (c.follower || s.role == "Follower")
	// The loop of a candidate that a heartbeat has deposed may still begin an election: see campaigns.
	mayCampaign := c.follower && s.role == "Candidate"
	if (byHeartbeat || mayCampaign) && term > s.term && term >= c.term {
		c.term = term
		return
	}
	if term < c.term { // the term goes back, which is a bug; the election before it was not
		s.campaigns(c.term)
	}
	if term != s.term || c.term != 0 {
		s.writeChange()
	}
	s.entersTerm(term)
}

// campaigns is called before the server asks for a vote in a term, or votes for itself.
func (s *server) campaigns(term uint64) {
	if s.role == "Candidate" && s.unwritten.term == term {
		s.unwritten.term = 0
		s.entersTerm(term)
	}
}

// actsIn is called before the line of a step that the main loop takes in a term.
func (s *server) actsIn(term uint64) {
	if term >= max(s.unwritten.term, s.term) {
		s.writeChange()
	}
}

// actsOnRequest is actsIn for a step that a leader's request has caused, if one is in hand.
func (s *server) actsOnRequest() {
	if rpc := s.request.Load(); rpc != nil {
		switch r := rpc.Command.(type) {
		case *raft.AppendEntriesRequest:
			s.actsIn(r.Term)
		case *raft.InstallSnapshotRequest:
			s.actsIn(r.Term)
		}
	}
}

// writeChange writes the lines that have waited.
func (s *server) writeChange() {
	c := s.unwritten
	s.unwritten = change{}
	if s.role == "Shutdown" {
		return
	}
	if c.follower {
		s.becomes(raft.Follower)
	}
	if c.term != 0 {
		s.entersTerm(c.term)
	}
}
