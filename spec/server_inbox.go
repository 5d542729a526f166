package spec

import "slices"

// This file keeps the requests that a server has received and may still handle.

// request is a message from a leader or a candidate, and its line. The receiver may handle it now, later or never.
type request struct {
	Message
	by                 Mark
	entriesUnknown     bool // the line leaves open which entries it brings
	wasBehindOnArrival bool // a request for a vote: the log of its receiver was more up to date when it arrived
	log                Tip  // the leader's log up to the last entry of the request, as far as known
}

// end returns the index of the last entry that r brings.
func (r *request) end() uint64 { return r.LogIndex + r.Entries }

// is reports whether r is a request of a kind from a server in a term.
func (r *request) is(kind MessageType, from ID, term uint64) bool {
	return r.Type == kind && r.From == from && r.Term == term
}

// hidesEntries reports whether the line of a leader's request leaves open which entries it brings.
func (r *request) hidesEntries() bool {
	switch {
	case r.Has&logPlace != logPlace, // the position is not shown
		r.end() < r.LogIndex: // the sum has overflowed
		return true
	case r.Type == InstallSnapshotRequest:
		return r.LogIndex == 0 // no snapshot ends at 0
	}
	return r.Has&MsgEntries == 0
}

// maxRequests is how many requests an inbox keeps.
const maxRequests = 8

// inbox holds the pending requests of a server, oldest first. When it overflows, it remembers the highest term it
// dropped. Up to that term, any request is possible.
type inbox struct {
	of              []request
	droppedUpToTerm uint64 // the highest term of a request that is not kept; 0 if all are
}

// incomplete reports whether requests of a term may be missing.
func (b *inbox) incomplete(term uint64) bool {
	return b.droppedUpToTerm != 0 && b.droppedUpToTerm >= term
}

// add stores a request. It replaces an equivalent one, or the oldest if the inbox is full.
func (b *inbox) add(msg *Message, by Mark) *request {
	for i := range b.of {
		r := &b.of[i]
		sameEntries := r.LogIndex == msg.LogIndex && r.Entries == msg.Entries
		if sameEntries && r.is(msg.Type, msg.From, msg.Term) {
			r.Message = *msg
			r.by = by
			return r
		}
	}
	if len(b.of) == maxRequests {
		b.droppedUpToTerm = max(b.droppedUpToTerm, b.of[0].Term)
		b.of = slices.Delete(b.of, 0, 1)
	}
	b.of = append(b.of, request{})
	r := &b.of[len(b.of)-1]
	r.Message = *msg
	r.by = by
	return r
}

// clear empties the inbox and keeps its capacity.
func (b *inbox) clear() {
	b.of = b.of[:0]
	b.droppedUpToTerm = 0
}

// last returns the newest request of a kind from a server in a term, or nil. If from is Nil, any sender and term
// match. A repeated request keeps its slot, so "newest" goes by line.
func (b *inbox) last(kind MessageType, from ID, term uint64) (newest *request) {
	for i := range b.of {
		r := &b.of[i]
		matches := r.is(kind, from, term) || from == Nil && r.Type == kind
		if matches && (newest == nil || r.by.Ref > newest.by.Ref) {
			newest = r
		}
	}
	return newest
}

// dropIf removes the requests that no longer matter.
func (b *inbox) dropIf(isSpent func(*request) bool) {
	n := 0
	for i := range b.of {
		if r := &b.of[i]; !isSpent(r) {
			b.of[n] = *r
			n++
		}
	}
	b.of = b.of[:n]
}

// mailbox holds the messages that lines show a server receiving.
type mailbox struct {
	fromLeaders, fromCandidates inbox
	highestTerm                 Bound // in any of them

	// chunksTerm is the highest term in which a leader has begun to send it a snapshot. Only the first chunk has a line.
	chunksTerm Bound
	owesAnswer bool // it has sent nothing since it received an AppendEntries; only with [Group.Implied]
}

// clear drops the messages, as a crash does.
func (r *mailbox) clear() {
	r.fromLeaders.clear()
	r.fromCandidates.clear()
	r.highestTerm = Bound{}
}

// allowAnyTerm takes a message whose term is not shown.
func (r *mailbox) allowAnyTerm(by Mark) { r.highestTerm = Bound{Any, by} }

// followAnswers notes whether a step of the server leaves an AppendEntries unanswered.
func (r *mailbox) followAnswers(a *Action) {
	switch {
	case a.Kind == Receive && a.Message.Type == AppendEntriesRequest:
		r.owesAnswer = true
	case a.Kind == Send:
		r.owesAnswer = false
	}
}
