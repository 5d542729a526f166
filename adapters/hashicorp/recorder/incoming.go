package recorder

import (
	"runtime"

	"github.com/hashicorp/raft"
)

// serve hands requests to raft, one by one, and its answers back to who asked.
func (t *transport) serve(from <-chan raft.RPC) {
	defer close(t.served)
	for {
		select {
		case rpc := <-from:
			if !t.handle(&rpc) {
				return
			}
		case <-t.closed:
			return
		}
	}
}

// Signals that share a channel with raft's answers.
type (
	question struct{} // of raft's main goroutine: see waitForAnswer
	closing  struct{} // the transport is closed, and there will be no answer
)

// handle hands over one request and waits for its answer. It reports false if the
// transport was closed.
func (t *transport) handle(rpc *raft.RPC) bool {
	s, k := t.s, kindOf(rpc.Command)
	var from raft.ServerID
	s.step(func() {
		if k != nil {
			from = s.sender(rpc.Command.(raft.WithRPCHeader).GetRPCHeader())
			s.message(k.isAsked, "from", from, rpc.Command, nil)
		}
		s.request.Store(rpc)
	})
	t.requests <- raft.RPC{Command: rpc.Command, Reader: rpc.Reader, RespChan: s.answers} // it has room
	answer := <-s.answers
	for answer.Response == (question{}) {
		answer = <-s.answers
	}
	if answer.Response == (closing{}) {
		s.request.Store(nil)
		return false
	}
	s.step(func() {
		if k != nil && k.answers != "" && answer.Error == nil {
			s.actsIn(termOf(answer.Response))
			s.message(k.answers, "to", from, rpc.Command, answer.Response)
		}
		s.request.Store(nil)
	})
	rpc.Respond(answer.Response, answer.Error)
	return true
}

// waitForAnswer blocks until an answer that raft has already given is recorded. Otherwise it returns at once.
//
// raft continues as soon as it has answered, so its next step could be recorded before the answer. To prevent that, its
// main goroutine calls this before each step.
func (s *server) waitForAnswer() {
	for s.request.Load() != nil {
		select {
		case s.answers <- raft.RPCResponse{Response: question{}}:
			return
		default:
			runtime.Gosched() // the answer is being written, or the request has just been handed over
		}
	}
}

// sender returns who sends a request, and learns the address; the caller holds the lock.
func (s *server) sender(head raft.RPCHeader) raft.ServerID {
	if string(head.ID) == string(s.last.ID) && string(head.Addr) == string(s.last.Addr) {
		return s.from
	}
	s.last, s.from = head, raft.ServerID(head.ID)
	if len(head.Addr) > 0 && s.from != "" {
		s.trace.ids[s.trans.DecodePeer(head.Addr)] = s.from
	}
	return s.from
}

// appending reports whether raft is about to append the entries of the request in hand, so
// that it has not answered yet.
func (s *server) appending(logs []*raft.Log) bool {
	rpc := s.request.Load()
	if rpc == nil {
		return false
	}
	r, ok := rpc.Command.(*raft.AppendEntriesRequest)
	return ok && len(r.Entries) > 0 && r.Entries[len(r.Entries)-1] == logs[len(logs)-1]
}

// snapshotInHand returns the request in hand if it brings a snapshot, else nil.
func (s *server) snapshotInHand() *raft.InstallSnapshotRequest {
	if rpc := s.request.Load(); rpc != nil {
		r, _ := rpc.Command.(*raft.InstallSnapshotRequest)
		return r
	}
	return nil
}
