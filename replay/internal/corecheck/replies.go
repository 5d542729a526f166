package corecheck

import "github.com/tracecheck/tracecheck/spec"

// A reply may be recorded before the state of its sender, and so may the win or the commit that counts it. The module then first
// takes the state that the reply implies. That passes the same guards as any other, and binds the sender's later states.

// Reply grants a vote, or accepts a leader's log up to an index.
type Reply struct {
	From, To spec.ID
	Term     uint64
	IsVote   bool
	Match    uint64
}

// Reply notes a reply among the calls.
func (f *Follower) Reply(r Reply) {
	if f.hasEnded || r.From > maxServers {
		return
	}
	f.meetServers()
	switch known := &f.servers[r.From].answer; {
	case r.Term == known.Term && r.To == known.To:
		known.IsVote, known.Match = known.IsVote || r.IsVote, max(known.Match, r.Match)
	case r.Term >= known.Term:
		*known = r
	}
}

// takeReplies takes the states that the replies to a leader imply, and reports whether there were any replies.
func (f *Follower) takeReplies(e *engine, leader *state) (hasReplies bool) {
	for i := range f.servers {
		if s := f.impliedState(&f.servers[i], leader); s != nil {
			hasReplies = true
			f.takeImplied(e, s)
		}
	}
	return hasReplies
}

// impliedState returns the least that a server had when it answered a leader. It is nil if no such reply counts.
func (f *Follower) impliedState(sender *server, leader *state) *state {
	r := sender.answer
	if r.To != leader.server || r.Term != leader.memory.term || r.From == r.To {
		return nil
	}
	s := &state{server: r.From, config: empty}
	if sender.taken != nil {
		*s = *sender.taken
	}
	if s.showsStored { // then only its disk counts
		return nil
	}
	m := &s.memory
	if m.term != r.Term {
		m.term, m.vote = r.Term, spec.Nil
	}
	if r.IsVote {
		m.vote = r.To
	}
	if accepted := f.logs.prefix(leader.memory.log, f.logs.index(r.Match)); !f.logs.isPrefix(accepted, m.log) {
		m.log = accepted
	}
	s.role, s.restarts, s.disk, s.keeps = spec.Follower, false, *m, emptyLog
	s.sees(f.logs.tree, s.disk)
	return s
}
