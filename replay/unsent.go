package replay

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/internal/hidden"
	"github.com/tracecheck/tracecheck/spec"
)

// This file keeps a whole run from passing if a message arrives that nobody has sent. Unlike sent.go, it allows for the habits of
// a program's own log: a send may have its line after the receipt, may show other fields, or may be a broadcast. And some kinds
// of messages, such as heartbeats, may have no lines for their sends.

// sendBook has the requests and answers that a whole run has sent.
type sendBook struct {
	isWhole bool // it has seen the run from its first line; false in the saved state of an earlier release
	sent    sent
	kinds   [numKindsOfSends]kindOfSend
	unsent  map[uint64]receipt // by fingerprint
	held    map[spec.ID]uint64 // the highest index that each server has sent or acknowledged

	showsStale    [spec.NumMessageTypes]bool     // by the type of its answer: a request of an earlier term has had a line
	answersItself [spec.NumMessageTypes]spec.Set // the servers that have sent one to themselves
}

// kindOfSend is what the sends of one kind have shown; see [kindOf].
type kindOfSend struct {
	hasLines bool
	varies   bool // they have not all shown the same fields
	fields   spec.MessageFields
}

type receipt struct {
	spec.Message
	at        spec.Ref
	broadcast uint64 // the fingerprint of a send to all that would explain it; 0 if none would

	needsRefusal bool // it is a yes, and counts as unsent only if its sender has logged refusals alone in that term
}

const numKindsOfSends = 2 * spec.NumMessageTypes

// kindOf tells apart what programs often log in different places: a heartbeat and entries, or a refusal and a yes.
func kindOf(m *spec.Message) spec.MessageType {
	if m.Success || m.Entries > 0 {
		return spec.NumMessageTypes + m.Type
	}
	return m.Type
}

// envelope returns the fingerprint of the type, the ends and the term of a message.
func envelope(t spec.MessageType, from, to spec.ID, term uint64) uint64 {
	return (&spec.Message{Type: t, From: from, To: to, Term: term}).Fingerprint()
}

// outcome is the [envelope] of an answer, with a result.
func outcome(m *spec.Message, success bool) uint64 {
	return (&spec.Message{Type: m.Type, Has: spec.MsgSuccess, From: m.From, To: m.To, Term: m.Term, Success: success, Match: spec.Any}).Fingerprint()
}

// hasEffect reports whether m grants a vote or acknowledges entries, and cannot answer a snapshot.
func (l *lines) hasEffect(m *spec.Message) bool {
	takesEntries := m.Match > 0 && impliesMessages(l.group) && !l.group.Conventions.Holds(conventions.Compaction)
	return m.Success && (takesEntries || m.Type == spec.RequestVoteResponse)
}

// followSends notes the message of a step, after any that the reader has withheld.
func (l *lines) followSends(a *spec.Action) {
	for _, t := range hidden.TakeWithheld(l.group) {
		l.followTransit(&t, t.Message.Term) // the term that its server had is no longer known
	}
	l.followTransit(&transit{Message: a.Message, Line: uint64(a.Ref), IsSend: a.Kind == spec.Send}, l.writer(a.Server).at.term)
}

type transit = hidden.Transit[spec.Message]

// followTransit notes that a server sends or receives a message, while it is in some term.
func (l *lines) followTransit(t *transit, term uint64) {
	b, m, at := &l.sends, t.Message, spec.Ref(t.Line)
	isRequest := m.Type == spec.RequestVoteRequest || m.Type == spec.AppendEntriesRequest
	isAnswer := m.Type == spec.RequestVoteResponse || m.Type == spec.AppendEntriesResponse
	getsHeartbeat := m.Type == spec.HeartbeatRequest && !t.IsSend
	if b.isWhole && getsHeartbeat && m.Term < term { // its refusal has the later term
		b.add(envelope(spec.AppendEntriesResponse, m.To, m.From, term))
	}
	if !b.isWhole || !isRequest && !isAnswer {
		return
	}
	if t.IsRefusal {
		b.sent.add(outcome(&m, false))
		return
	}
	if b.held == nil {
		b.held = make(map[spec.ID]uint64)
	}
	kind, key := &b.kinds[kindOf(&m)], envelope(m.Type, m.From, m.To, m.Term)
	if t.IsSend {
		b.isWhole = m.Has&spec.MsgTerm != 0 // otherwise it may be any message
		*kind = kindOfSend{hasLines: true, varies: kind.varies || kind.hasLines && kind.fields != m.Has, fields: m.Has}
		b.add(key)
		b.held[m.From] = max(b.held[m.From], m.Match, m.LogIndex+m.Entries)
		if isRequest {
			b.add(m.Fingerprint())
		} else {
			b.add(outcome(&m, m.Success))
		}
		if m.To == m.From {
			b.answersItself[m.Type].Add(m.From)
			maps.DeleteFunc(b.unsent, func(_ uint64, r receipt) bool { return r.broadcast != 0 && b.sent.has(r.broadcast) })
		}
		return
	}
	broadcast := key // an answer has one receiver, also if a candidate answers itself
	if isRequest {
		toAll := m // a broadcast names its sender as the receiver
		toAll.To, broadcast = m.From, envelope(m.Type, m.From, m.From, m.Term)
		b.add(envelope(m.Type+1, m.To, m.From, m.Term)) // its answer need not have a line of its own
		if m.Term < term {
			b.showsStale[m.Type+1] = true
		}
		if heartbeats := &b.kinds[m.Type]; !kind.hasLines && heartbeats.fields&spec.MsgEntries != 0 { // those lines would show entries too
			kind = heartbeats
		}
		if kind.fields == m.Has && !kind.varies {
			key, broadcast = m.Fingerprint(), toAll.Fingerprint()
		}
	}
	isOwnAnswer := m.Success && m.From == m.To && !b.answersItself[m.Type].Has(m.From) // a server may count itself without any send
	isSure := m.Has&spec.MsgTerm != 0 && !conventions.HasUnsureTerm(&l.group.Recording, uint8(m.Type)) && !isOwnAnswer
	isGrant := m.Type == spec.RequestVoteResponse && m.Success // unlike entries, a vote that was refused is hardly granted later
	wouldBeKnown := (kind.hasLines || isGrant) && !b.sent.forgot
	if !isSure || !wouldBeKnown || l.mayBeIdleAnswer(&m) {
		return
	}
	if kind.hasLines && !b.sent.has(key) && !b.sent.has(broadcast) {
		b.await(key, receipt{Message: m, at: at, broadcast: broadcast})
	}
	if l.hasEffect(&m) && !b.sent.has(outcome(&m, true)) {
		b.await(outcome(&m, true), receipt{Message: m, at: at, needsRefusal: true})
	}
}

// mayBeIdleAnswer reports whether m may answer a request that has changed nothing at its sender. Many handlers return without a line then.
func (l *lines) mayBeIdleAnswer(m *spec.Message) bool {
	switch {
	case m.Has&spec.MsgSuccess == 0, !impliesMessages(l.group):
		return false
	case !m.Success:
		return m.Term <= l.writer(m.From).at.term && !l.sends.showsStale[m.Type]
	}
	showsHeartbeats := l.sends.kinds[spec.AppendEntriesRequest].hasLines
	return m.Type == spec.AppendEntriesResponse && !showsHeartbeats && m.Match <= l.sends.held[m.From]
}

// mostUnsent limits the receipts that wait for the line of their send.
const mostUnsent = 1 << 10

// await remembers the first receipt of a message until its send has a line.
func (b *sendBook) await(fingerprint uint64, r receipt) {
	if b.unsent == nil {
		b.unsent = make(map[uint64]receipt)
	}
	first := b.unsent[fingerprint]
	if first.at == 0 && len(b.unsent) < mostUnsent || first.needsRefusal && !r.needsRefusal {
		b.unsent[fingerprint] = r
	}
}

func (b *sendBook) add(fingerprint uint64) {
	b.sent.add(fingerprint)
	delete(b.unsent, fingerprint)
}

// firstUnsent returns the first receipt of a message that no line sends, although others of its kind have lines. It returns 0 if there is none.
func (l *lines) firstUnsent() (at spec.Ref, why string) {
	b := &l.sends
	byLine := func(a, b receipt) int { return cmp.Compare(a.at, b.at) }
	for _, r := range slices.SortedFunc(maps.Values(b.unsent), byLine) {
		mayLackLine := r.needsRefusal && !(l.hasEffect(&r.Message) && b.sent.has(outcome(&r.Message, false)))
		if b.isWhole && l.writer(r.From).hasLines && !mayLackLine {
			return r.at, fmt.Sprintf("%s receives a message that no line of %s sends in that form: %s of term %d",
				l.group.NameOf(r.To), l.group.NameOf(r.From), r.Type, r.Term)
		}
	}
	return 0, ""
}
