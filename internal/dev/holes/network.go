package holes

import "github.com/tracecheck/tracecheck/spec"

// This file is the network of the simulated [cluster]: it builds Raft's messages, delays or delivers them, and lets the receiver act on
// them. The receivers skip some of Raft's checks on purpose, since the test is whether the reference machine rejects the resulting lines.

// packet is a message, together with the whole logs that its indexes and terms refer to.
type packet struct {
	spec.Message
	log        []spec.Entry // that a candidate offers, that a request of a leader ends with, or that an answer agrees to
	committed  []spec.Entry // behind leaderCommit
	receivedAt int          // the line of its receipt, if it waits to be handled; otherwise 0
}

func (p *packet) isAnswer() bool { return p.Has&spec.MsgSuccess != 0 }

func (p *packet) entries() []spec.Entry { return p.log[len(p.log)-int(p.Entries):] }

// send writes the line of a message.
func (c *cluster) send(from, to *server, term uint64, p packet) packet {
	p.From, p.To, p.Term, p.Has = from.id, to.id, term, p.Has|spec.MsgTerm
	c.sent = append(c.sent, p)
	isStored := from.storedTerm == from.term && from.storedVote == from.vote
	if c.ShowsWrites && !isStored && !c.skipsWrites {
		c.store(from)
		c.truths[len(c.truths)-1].message = &c.sent[len(c.sent)-1]
	}
	if p.isAnswer() || !c.implied {
		line := c.write(spec.Send, from)
		line.Message, line.Entries = p.Message, p.entries()
		c.truths[len(c.truths)-1].message = &c.sent[len(c.sent)-1]
	}
	return p
}

// receive writes the line of an arrival, unless the message is waiting at its receiver already.
func (c *cluster) receive(p packet) {
	if to := &c.servers[p.To]; !c.implied && p.receivedAt < to.startedAt {
		line := c.write(spec.Receive, to)
		line.Message, line.Entries, line.After = p.Message, p.entries(), spec.State{}
	}
}

func (c *cluster) delay(p packet) { c.delayed = append(c.delayed, p) }

func (c *cluster) ask(candidate, voter *server) packet {
	p := packet{Message: spec.Message{Type: spec.RequestVoteRequest, Has: spec.MsgLogIndex | spec.MsgLogTerm}, log: candidate.log}
	p.LogIndex, p.LogTerm = end(candidate.log)
	return c.send(candidate, voter, candidate.term, p)
}

func (c *cluster) grant(voter, candidate *server, offered []spec.Entry) packet {
	voter.vote = candidate.id
	vote := spec.Message{Type: spec.RequestVoteResponse, Has: spec.MsgSuccess, Success: true}
	return c.send(voter, candidate, voter.term, packet{Message: vote, log: offered})
}

// appendRequest returns the request that takes a follower from the first entries of a log to all of it.
func appendRequest(log []spec.Entry, from int, committed []spec.Entry) packet {
	const fields = spec.MsgLogIndex | spec.MsgLogTerm | spec.MsgEntries | spec.MsgCommit
	m := spec.Message{Type: spec.AppendEntriesRequest, Has: fields, Entries: uint64(len(log) - from), Commit: uint64(len(committed))}
	m.LogIndex, m.LogTerm = end(log[:from])
	return packet{Message: m, log: log, committed: committed}
}

// replicate sends a follower what it lacks of the log of its leader, or a snapshot of the committed part.
func (c *cluster) replicate(leader, follower *server, bySnapshot bool) packet {
	has := shared(leader.log, follower.log)
	if !bySnapshot || has >= len(leader.committed) {
		return c.send(leader, follower, leader.term, appendRequest(leader.log, has, leader.committed))
	}
	p := packet{Message: spec.Message{Type: spec.InstallSnapshotRequest, Has: spec.MsgLogIndex | spec.MsgLogTerm}, log: leader.committed}
	p.LogIndex, p.LogTerm = end(p.log)
	return c.send(leader, follower, leader.term, p)
}

func (c *cluster) acknowledge(s, leader *server, log []spec.Entry) packet {
	m := spec.Message{Type: spec.AppendEntriesResponse, Has: spec.MsgSuccess | spec.MsgMatch, Success: true, Match: uint64(len(log))}
	return c.send(s, leader, s.term, packet{Message: m, log: log})
}

// exchange takes a request to its receiver, and the answer back. The options may stop either on its way.
func (c *cluster) exchange(request packet, options Options) {
	mustArrive := options&FastVoteRequests != 0 && request.Type == spec.RequestVoteRequest
	switch {
	case options&SlowRequests != 0 && !mustArrive:
		c.delay(request)
	case options&(Queued|SlowRequests) != 0:
		c.receive(request)
		request.receivedAt = len(c.lines)
		c.delay(request)
	default:
		c.deliver(request, options)
	}
}

// deliver lets a message arrive and be handled.
func (c *cluster) deliver(p packet, options Options) {
	c.receive(p)
	s := &c.servers[p.To]
	if p.Term > s.term {
		c.follow(s, p.Term)
	}
	if p.isAnswer() {
		return
	}
	first := len(c.sent)
	c.slipping = c.slipping || options&Careless != 0
	c.handle(s, p, options&Careless != 0)
	for _, answer := range c.sent[first:] {
		if options&SlowAnswers != 0 {
			c.delay(answer)
		} else {
			c.deliver(answer, 0)
		}
	}
}

// handle acts on a request. A careless server also takes one of an older term, or one that does not fit its log, and it cuts its
// log off after the request. No server compares a candidate's log with its own, or remembers its vote.
func (c *cluster) handle(s *server, p packet, careless bool) {
	sender, has := &c.servers[p.From], shared(s.log, p.log)
	refusal := packet{Message: spec.Message{Type: spec.AppendEntriesResponse, Has: spec.MsgSuccess}}
	if p.Type == spec.RequestVoteRequest {
		refusal.Type = spec.RequestVoteResponse
	}
	switch {
	case p.Term < s.term && !careless:
		c.send(s, sender, s.term, refusal)
		return
	case p.Type == spec.RequestVoteRequest:
		c.grant(s, sender, p.log)
		return
	}
	c.follow(s, s.term)
	isNews := has < len(p.log) || careless
	switch {
	case p.Type == spec.InstallSnapshotRequest && isNews:
		s.log, s.committed, s.applied = p.log, p.log, len(p.log)
		line := c.write(spec.InstallSnapshot, s)
		line.Index, line.Term = end(p.log)
	case p.Type == spec.InstallSnapshotRequest:
	case has < int(p.LogIndex) && !careless:
		c.send(s, sender, s.term, refusal)
	default:
		if isNews {
			s.log = p.log
		}
		c.learnCommit(s, p)
		c.acknowledge(s, sender, p.log)
		c.applyConfigs(s)
	}
}

// learnCommit takes leaderCommit from a request, as the variants PastRequest and MayFall allow.
func (c *cluster) learnCommit(s *server, p packet) {
	count := min(len(p.committed), len(p.log))
	if c.profile.CommitsPastRequest {
		count = min(len(p.committed), len(s.log))
	}
	if count > len(s.committed) || c.profile.CommitMayFall {
		s.committed = s.log[:count]
	}
}
