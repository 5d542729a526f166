package msgcheck

import (
	"iter"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// What a server must still have in its log. Once it has acknowledged an entry, only a later leader that lacks the entry
// can take it away. No leader lacks a committed one.

// knownEntry is an entry that a server has.
type knownEntry struct {
	entry entry
	in    *term    // the term in which it showed that
	at    spec.Ref // where it did

	offered   bool // it showed that in a vote request
	sent      bool // it showed that as leader, by sending the entry
	committed bool // the leader of that term has announced the entry as committed
	byAbsence bool // it rests on a message that is not there
}

// How far from a claim the search for an entry goes: in entries of earlier terms, and in later terms.
const (
	searchedEntries = 12
	searchedTerms   = 32
)

// atLeast reports whether a log that ends with last may be as up to date as the one that c.server has in the term of
// the claim. If it is not, h is an entry that proves it.
func (w *Checker) atLeast(c *claim, last entry) (h knownEntry, truth spec.Truth) {
	if !c.offer.known {
		return h, spec.Unknown
	}
	for most := range w.heldBefore(c.server, c.term.number) {
		if !last.behind(most.entry) {
			truth = spec.Holds
		} else if h, lasts := w.lasting(most, c, last); lasts {
			return h, spec.Fails
		}
	}
	if h, had := w.heldAlready(c, last); had {
		return h, spec.Fails
	}
	if h, had := w.heldInMemory(c, last); had {
		return h, spec.Fails
	}
	return h, truth
}

// mayBeAhead reports whether c.server has had an entry ahead of last, and no line shows a leader taking that away. The rules that
// accuse need more, since a leader may have done so without an answer.
func (w *Checker) mayBeAhead(c *claim, last entry) bool {
	earlier := w.terms[:w.below(c.term.number+1)]
	for _, t := range slices.Backward(earlier[max(len(earlier)-searchedTerms, 0):]) {
		had := w.shownIn(t, c.server).entry
		if p := t.partOf(c.server); p != nil && t.leader != c.server && p.credit != none && t != c.term {
			had = w.leadersEntry(t, p.credit)
		}
		if had.term != 0 {
			return last.behind(had)
		}
	}
	return false
}

// heldInMemory returns an entry ahead of last that c.server has shown in an earlier term, and has not restarted since. It need not
// have stored that entry.
func (w *Checker) heldInMemory(c *claim, last entry) (h knownEntry, had bool) {
	earlier := w.terms[:w.below(c.term.number)]
	for _, t := range slices.Backward(earlier[max(len(earlier)-searchedTerms, 0):]) {
		h = w.shownIn(t, c.server)
		if h.entry.term != 0 && last.behind(h.entry) {
			return h, w.isOneProcess(c.server, h.at, c.at.ref) && !w.mayBeReplaced(&h, c)
		}
	}
	return h, false
}

// shownIn returns the last entry that a server has sent as the leader of a term, or else offered as a candidate. Its term is 0 if
// there is none.
func (w *Checker) shownIn(t *term, id spec.ID) knownEntry {
	if t.leader == id && len(t.log) > 0 {
		last := t.log[len(t.log)-1].last
		return knownEntry{entry: last, in: t, at: last.at, sent: true, byAbsence: true}
	}
	last, _ := w.offerOf(t, id)
	return knownEntry{entry: last, in: t, at: last.at, offered: true, byAbsence: true}
}

// heldBefore yields the last entries that a server had in the terms below number, the latest first.
func (w *Checker) heldBefore(id spec.ID, number uint64) iter.Seq[knownEntry] {
	return func(yield func(knownEntry) bool) {
		searched := 0
		for _, t := range slices.Backward(w.terms[:w.below(number)]) {
			for _, h := range [...]knownEntry{w.heldIn(t, id), w.offeredIn(t, id)} {
				if h.entry.term == 0 {
					continue
				}
				searched++
				if !yield(h) || searched == searchedEntries {
					return
				}
			}
		}
	}
}

// offeredIn returns the last entry with which a server campaigned in a term. Its term is 0 if that is not known.
func (w *Checker) offeredIn(t *term, id spec.ID) knownEntry {
	last, known := w.offerOf(t, id)
	// A killed instance gets no answer. And who asks before it has stored its vote may not have stored its log.
	if !known || t.partOf(id).answeredAt == 0 || w.group.Profile.AsksBeforeVoting {
		return knownEntry{}
	}
	return knownEntry{entry: last, in: t, at: last.at, offered: true}
}

// heldAlready returns an entry ahead of last that a voter offers in a later term, and that no leader since its vote can
// have given it.
func (w *Checker) heldAlready(c *claim, last entry) (h knownEntry, had bool) {
	if c.kind != voted || !w.knowsLeaders() {
		return h, false
	}
	since := w.terms[w.below(c.term.number):]
	since = since[:min(len(since), searchedTerms)]
	for i, t := range since {
		h = w.offeredIn(t, c.server)
		if h.entry.term == 0 || t == c.term {
			continue
		}
		mayHaveIt := func(u *term, p *part) bool {
			has, _ := w.has(w.logOf(u, p.id), h.entry)
			return p.id != c.server && w.mayLead(u, p) && has != spec.Fails
		}
		h.byAbsence = true
		older := h.entry.term < c.term.number
		return h, older && last.behind(h.entry) && !anyPart(since[:i+1], mayHaveIt)
	}
	return h, false
}

// anyPart reports whether a condition holds for any server in any of the terms.
func anyPart(terms []*term, holds func(*term, *part) bool) bool {
	return slices.ContainsFunc(terms, func(t *term) bool {
		return slices.ContainsFunc(t.parts, func(p *part) bool { return holds(t, p) })
	})
}

// heldIn returns the last entry that a server is known to have stored in a term. Its term is 0 if there is none.
func (w *Checker) heldIn(t *term, id spec.ID) knownEntry {
	if t.leader == id {
		return w.heldByLeader(t)
	}
	p := t.partOf(id)
	if p == nil || p.holds == none {
		return knownEntry{}
	}
	return knownEntry{entry: w.leadersEntry(t, p.holds), in: t, at: p.holdsAt}
}

// heldByLeader returns the last entry that a leader has committed, if the majority needs the leader's own copy. A leader
// may send entries before it has stored them (thesis §10.2.1).
func (w *Checker) heldByLeader(t *term) knownEntry {
	voters := w.votersIn(t, t.leader)
	allAcknowledgements := w.hearsAll(spec.AppendEntriesResponse) && !w.predates(t.number)
	if voters == nil || t.committed == none || !allAcknowledgements {
		return knownEntry{}
	}
	e := w.leadersEntry(t, t.committed)
	if e.term != t.number || voters.Quorum(w.followersWith(t, e.index)) {
		return knownEntry{}
	}
	return knownEntry{entry: e, in: t, at: t.committedAt, byAbsence: true}
}

// lasting returns an entry up to most that is ahead of last, and that the server still has in the term of the claim.
func (w *Checker) lasting(most knownEntry, c *claim, last entry) (h knownEntry, lasts bool) {
	if most.in.committed != none && !most.offered {
		h = most
		h.entry = w.leadersEntry(most.in, min(most.entry.index, most.in.committed))
		h.committed = true
		if h.entry.term != 0 && last.behind(h.entry) {
			return h, true
		}
	}
	most.byAbsence = true
	return most, !w.mayBeReplaced(&most, c)
}

// mayBeReplaced reports whether a leader may have taken an entry from c.server before its claim.
func (w *Checker) mayBeReplaced(h *knownEntry, c *claim) bool {
	first := h.in.number + 1
	if h.offered {
		first = h.in.number // the leader of that term came after the request
	}
	mayLackIt := func(t *term, p *part) bool {
		if !w.mayLeadBefore(t, p, c) {
			return false
		}
		has, _ := w.has(w.logOf(t, p.id), h.entry)
		return has != spec.Holds
	}
	return !w.knowsLeaders() || anyPart(w.terms[w.below(first):w.below(c.term.number+1)], mayLackIt)
}

// knowsLeaders reports whether the trace shows everyone who may have won an election. If it has the requests of only one
// server, it may be one of several files.
func (w *Checker) knowsLeaders() bool {
	return w.hearsAll(spec.RequestVoteResponse) && w.callers.Len() > 1
}

// mayLeadBefore reports whether p may have led a term before a claim was made.
func (w *Checker) mayLeadBefore(t *term, p *part, c *claim) bool {
	switch {
	case t != c.term:
	case p.id == c.server:
		return false // a server takes no entries from itself
	case p.id == c.candidate:
		others := p.granted
		others.Remove(c.server) // that vote is the claim, so it had to win without it
		return w.mayWin(t, p.id, others)
	}
	return w.mayLead(t, p)
}

// mayLead reports whether p led a term, or had the votes to.
func (w *Checker) mayLead(t *term, p *part) bool {
	return t.leader == p.id || w.mayWin(t, p.id, p.granted)
}

func (w *Checker) mayWin(t *term, candidate spec.ID, granted spec.Set) bool {
	if voters := w.votersIn(t, candidate); voters != nil {
		return voters.Quorum(with(granted, candidate))
	}
	return granted.Len() > 0
}

// becauseHeld adds the lines that show that a server has an entry.
func (w *Checker) becauseHeld(f *Finding, id spec.ID, h *knownEntry) {
	f.ByAbsence = h.byAbsence
	t := h.in
	if h.offered {
		w.because(f, h.at, id, spec.Nil, "asks for votes in term %d with %s; no leader in between can have changed that", t.number, h.entry)
		return
	}
	if h.sent {
		w.because(f, h.at, id, spec.Nil, "has %s as leader of term %d, and does not restart afterwards", h.entry, t.number)
		return
	}
	if h.entry.at != h.at {
		w.because(f, h.entry.at, h.entry.by, spec.Nil, "shows that entry %d has term %d", h.entry.index, h.entry.term)
	}
	if t.leader == id {
		w.because(f, h.at, id, spec.Nil, "announces %s as committed, which needs its own copy", h.entry)
		return
	}
	w.because(f, h.at, id, t.leader, "acknowledges %s in term %d", h.entry, t.number)
	if h.committed {
		w.because(f, t.committedAt, t.leader, spec.Nil, "announces that %d is committed", t.committed)
	}
}
