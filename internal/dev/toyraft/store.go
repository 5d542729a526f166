package toyraft

import (
	"fmt"
	"math/rand/v2"
	"strconv"
)

// operation is what a client asks for.
type operation struct {
	Kind  string `json:"f,omitempty"` // "read", "write" or "cas"
	Key   int    `json:"key"`
	Value int    `json:"value,omitempty"`
	From  int    `json:"from,omitempty"`
	To    int    `json:"to,omitempty"`
}

// store is the state machine.
type store map[int]int

func (s store) apply(op operation) (reply clientReply) {
	value, exists := s[op.Key]
	switch {
	case op.Kind == "write":
		s[op.Key] = op.Value
	case !exists, op.Kind == "":
		return refusal(keyDoesNotExist)
	case op.Kind == "read":
		reply.Value = &value
	case value != op.From:
		return refusal(preconditionFailed)
	default:
		s[op.Key] = op.To
	}
	reply.Type = op.Kind + "_ok"
	return reply
}

// digest does not depend on the order of the keys.
func (s store) digest() string {
	var sum uint64
	for key, value := range s {
		sum += rand.NewPCG(uint64(key), uint64(value)).Uint64()
	}
	return strconv.FormatUint(sum, 16)
}

type applied struct {
	Index int    `json:"index"`
	Entry string `json:"entry"`
	State string `json:"state"`
}

func refusal(code int) clientReply { return clientReply{head: head{Type: "error"}, Code: code} }

// serve takes the request of a client.
func (s *server) serve(from origin, r clientRequest) {
	r.Kind = r.Type
	switch {
	case s.role == leader && r.Kind == "read" && s.has(LocalRead):
		s.answer(from, s.store.apply(r.operation))
	case s.role == leader:
		s.waiting[position{s.lastIndex() + 1, s.Term}] = from
		s.propose(entry{Term: s.Term, Op: r.operation})
	case s.leader != "" && !r.Forwarded:
		r.Forwarded = true
		s.sendAs(from.src, s.leader, r)
	default:
		s.answer(from, refusal(unavailable))
	}
}

// propose sends a new entry at once, without waiting for the answers to earlier ones. The next heartbeat fills any gap.
func (s *server) propose(e entry) {
	prev := s.lastIndex()
	s.replace(prev+1, []entry{e})
	for _, peer := range s.peers {
		s.send(peer, appendRequest{s.request("append_entries"), prev, s.termAt(prev), []entry{e}, s.commit})
	}
}

func (s *server) answer(client origin, reply clientReply) {
	reply.InReplyTo = client.id
	s.send(client.src, reply)
}

// commitUpTo commits and applies the entries up to an index.
func (s *server) commitUpTo(index int) {
	s.commit = max(s.commit, min(index, s.lastIndex()))
	s.applyUpTo(s.commit)
	if s.commit >= s.Snapshot.Index+entriesPerSnapshot {
		s.takeSnapshot()
	}
}

// applyUpTo applies the entries up to an index, and answers the clients that wait for them.
func (s *server) applyUpTo(index int) {
	for s.applied < index {
		s.applied++
		e := s.entry(s.applied)
		reply := s.store.apply(e.Op)
		s.state("applied", applied{s.applied, fmt.Sprint(e), s.store.digest()})
		if client, waits := s.waiting[position{s.applied, e.Term}]; waits {
			delete(s.waiting, position{s.applied, e.Term})
			s.answer(client, reply)
		}
	}
}
