package rows

import (
	"cmp"

	"github.com/tracecheck/tracecheck/spec"
)

// This file translates the four places of a request and its answer: each is sent, and each arrives. A message needs its term and its
// other end. Without those, the line only shows the state of its server.

func (t *translation) isVote() bool { return t.row.request == spec.RequestVoteRequest }

func (t *translation) outcome() spec.Truth { return cmp.Or(t.row.result, t.result) }

// asker returns the server whose request this one answers.
func (t *translation) asker() spec.ID {
	if t.isVote() {
		return t.other(candidateID, from, to, peer)
	}
	return t.other(leaderID, from, to, peer)
}

// other returns the first server in some holes. A line may name both ends, so its own server counts only if there is no other.
func (t *translation) other(list ...hole) (id spec.ID) {
	for _, h := range list {
		if id == spec.Nil || id == t.self {
			id = cmp.Or(t.id(h), id)
		}
	}
	return id
}

// request returns the request on the line, and its entries.
func (t *translation) request(sender, receiver spec.ID, term uint64) (spec.Message, []spec.Entry) {
	m := spec.Message{Type: t.row.request, Has: spec.MsgTerm, From: sender, To: receiver, Term: term}
	position, positionTerm := prevLogIndex, prevLogTerm
	if t.isVote() {
		position, positionTerm = candidateLastIndex, candidateLastTerm
	}
	if t.has(position) {
		m.Has, m.LogIndex = m.Has|spec.MsgLogIndex, t.number[position]
	}
	if t.has(position) && (t.has(positionTerm) || m.LogIndex == 0) {
		m.Has, m.LogTerm = m.Has|spec.MsgLogTerm, t.number[positionTerm]
	}
	if t.isVote() {
		return m, nil
	}
	if t.has(leaderCommit) {
		m.Has, m.Commit = m.Has|spec.MsgCommit, t.number[leaderCommit]
	}
	if t.has(entries) {
		m.Has, m.Entries = m.Has|spec.MsgEntries, t.number[entries]
	}
	if t.has(prevLogIndex) {
		number(t.entries, m.LogIndex+1)
	}
	return m, t.entries
}

func (t *translation) sendsRequest() {
	a := t.add(spec.Observe, t.state())
	if term := t.number[t.first(messageTerm, currentTerm)]; term > 0 {
		receiver := cmp.Or(t.other(to, peer), t.self) // a broadcast names none
		m, list := t.request(t.self, receiver, term)
		a.Kind, a.Message, a.Entries = spec.Send, m, append(a.Entries, list...)
	}
}

// handlesRequest adds the arrival of a request, and the answer if the line has it. A server that accepts a request is in its term.
func (t *translation) handlesRequest() {
	term, after := t.number[messageTerm], t.state()
	if t.outcome() == spec.Holds {
		term = t.number[t.first(messageTerm, replyTerm, currentTerm)]
	}
	if t.outcome() == spec.Holds && t.has(currentTerm) && after.CurrentTerm < term { // so the line shows the state before the request
		t.add(spec.Observe, after)
		after = spec.State{}
	}
	if asker := t.asker(); term > 0 && asker != spec.Nil && asker != t.self {
		m, list := t.request(asker, t.self, term)
		a := t.add(spec.Receive, spec.State{})
		a.Message, a.Entries = m, append(a.Entries, list...)
	}
	t.answers(term, after)
}

func (t *translation) sendsAnswer() {
	t.answers(t.number[t.first(replyTerm, messageTerm, currentTerm)], t.state())
}

// answers adds the answer to a request of a term. A server may always refuse, so only a yes is a step.
func (t *translation) answers(term uint64, after spec.State) {
	asker := t.asker()
	isAcknowledgement := t.outcome() == spec.Unknown && t.has(matchIndex)
	agrees := (t.outcome() == spec.Holds || isAcknowledgement) && asker != spec.Nil
	a := t.add(spec.Observe, after)
	if agrees && term > 0 {
		a.Kind = spec.Send
		a.Message = spec.Message{Type: t.row.request + 1, Has: spec.MsgTerm | spec.MsgSuccess, From: t.self, To: asker, Term: term, Success: true}
		t.addMatch(&a.Message)
	}
	if agrees && t.isVote() { // a vote that is logged counts as stored
		stored := spec.State{Has: spec.HasVote, VotedFor: asker, CurrentTerm: term}
		if term > 0 {
			stored.Has |= spec.HasTerm
		}
		t.add(spec.Observe, stored).Flags = spec.Durable
	}
}

// addMatch adds to an acknowledgement how far it reaches, which is the end of its request.
func (t *translation) addMatch(m *spec.Message) {
	switch {
	case t.isVote():
	case t.has(matchIndex):
		m.Has, m.Match = m.Has|spec.MsgMatch, t.number[matchIndex]
	case t.has(prevLogIndex) && t.has(entries):
		m.Has, m.Match = m.Has|spec.MsgMatch, t.number[prevLogIndex]+t.number[entries]
	}
}

// receivesAnswer adds the arrival of an answer. If the line has only the server's own term, the answer may be of an earlier one. It
// may then count towards a majority, but it proves nothing about its sender.
func (t *translation) receivesAnswer() {
	termHole := t.first(replyTerm, messageTerm, currentTerm)
	if sender := t.other(from, peer, to); sender != spec.Nil && t.number[termHole] > 0 {
		m := spec.Message{Type: t.row.request + 1, Has: spec.MsgTerm, From: sender, To: t.self, Term: t.number[termHole]}
		switch outcome := t.outcome(); {
		case outcome == spec.Fails:
			m.Has |= spec.MsgSuccess
		case termHole != currentTerm:
			t.addMatch(&m)
			if m.Success = outcome == spec.Holds; m.Success {
				m.Has |= spec.MsgSuccess
			}
		}
		t.add(spec.Receive, spec.State{}).Message = m
	}
	t.add(spec.Observe, t.state())
}

// witnessesVote adds the vote of another server than the one that logs it. Nothing says where it belongs among the voter's own
// lines, so it counts as an answer that has reached its candidate.
func (t *translation) witnessesVote() {
	t.add(spec.Observe, spec.State{})
	term, candidate := t.number[t.first(messageTerm, replyTerm, currentTerm)], t.asker()
	if term == 0 || candidate == spec.Nil {
		return
	}
	a := t.add(spec.Receive, spec.State{})
	a.Server, a.Flags = candidate, spec.Unplaced
	a.Message = spec.Message{Type: spec.RequestVoteResponse, Has: spec.MsgTerm | spec.MsgSuccess, From: t.id(server), To: candidate, Term: term, Success: true}
}
