package spec

import "slices"

// request is a message from a leader or a candidate, and its line. The receiver may handle it now, later or never.
type request struct {
	Message
	by    Mark
	vague bool // the line leaves open which entries it brings
	log   Tip  // the leader's log up to the last entry of the request, as far as known
}

// end returns the index of the last entry that r brings.
func (r *request) end() uint64 { return r.LogIndex + r.Entries }

// maxRequests is how many requests an inbox keeps.
const maxRequests = 8

// inbox holds the pending requests of a server, oldest first. When it overflows, it remembers the highest term it
// dropped. Up to that term, any request is possible.
type inbox struct {
	of    []request
	above uint64 // the highest term of a request that is not kept; 0 if all are
}

// incomplete reports whether requests of a term may be missing.
func (b *inbox) incomplete(term uint64) bool { return b.above != 0 && b.above >= term }

// add stores a request. It replaces an equivalent one, or the oldest if the inbox is full.
func (b *inbox) add(msg *Message, by Mark) *request {
	for i := range b.of {
		if r := &b.of[i]; r.Type == msg.Type && r.From == msg.From && r.Term == msg.Term && r.LogIndex == msg.LogIndex && r.Entries == msg.Entries {
			r.Message, r.by = *msg, by
			return r
		}
	}
	if len(b.of) == maxRequests {
		b.above = max(b.above, b.of[0].Term)
		b.of = slices.Delete(b.of, 0, 1)
	}
	b.of = append(b.of, request{})
	r := &b.of[len(b.of)-1]
	r.Message, r.by = *msg, by
	return r
}

// clear empties the inbox and keeps its capacity.
func (b *inbox) clear() { b.of, b.above = b.of[:0], 0 }

// last returns the newest request of a kind from a server in a term, or nil. If from is Nil, any sender and term
// match. A repeated request keeps its slot, so "newest" goes by line.
func (b *inbox) last(kind MessageType, from ID, term uint64) (newest *request) {
	for i := range b.of {
		r := &b.of[i]
		if r.Type == kind && (from == Nil || r.From == from && r.Term == term) && (newest == nil || r.by.Ref > newest.by.Ref) {
			newest = r
		}
	}
	return newest
}
