package witness

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// What a server must still have in its log. Once it has acknowledged an entry, only a later leader that lacks the entry
// can take it away. No leader lacks a committed one.

// held is an entry that a server has.
type held struct {
	entry entry
	in    *term    // the term in which it showed that
	at    spec.Ref // where it did

	committed bool // the leader of that term has announced the entry as committed
	byAbsence bool // it rests on a message that is not there
}

// pastTerms is how many of the terms in which a server had entries are searched, the latest first.
const pastTerms = 8

// atLeast reports whether a log that ends with last may be as up to date as the one that c.server has in the term of
// the claim. If it is not, h is an entry that proves it.
func (w *Witness) atLeast(c *claim, last entry) (h held, truth spec.Truth) {
	if !c.offer.known {
		return h, spec.Unknown
	}
	searched := 0
	for _, t := range slices.Backward(w.terms[:w.below(c.term.number)]) {
		most := w.heldIn(t, c.server)
		if most.entry.term == 0 {
			continue
		}
		if !last.behind(most.entry) {
			truth = spec.Holds
		} else if h, lasts := w.lasting(most, c, last); lasts {
			return h, spec.Fails
		}
		searched++
		if searched == pastTerms {
			break
		}
	}
	return h, truth
}

// heldIn returns the last entry that a server is known to have stored in a term. Its term is 0 if there is none.
func (w *Witness) heldIn(t *term, id spec.ID) held {
	if t.leader == id {
		return w.heldByLeader(t)
	}
	p := t.partOf(id)
	if p == nil || p.holds == none {
		return held{}
	}
	return held{entry: w.leadersEntry(t, p.holds), in: t, at: p.holdsAt}
}

// heldByLeader returns the last entry that a leader has committed, if the majority needs the leader's own copy. A leader
// may send entries before it has stored them (thesis §10.2.1).
func (w *Witness) heldByLeader(t *term) held {
	voters := w.fixedVoters()
	allAcknowledgements := w.hearsAll(spec.AppendEntriesResponse) && !w.predates(t.number)
	if voters == nil || t.committed == none || !allAcknowledgements {
		return held{}
	}
	e := w.leadersEntry(t, t.committed)
	if e.term != t.number || voters.Quorum(t.followersWith(e.index)) {
		return held{}
	}
	return held{entry: e, in: t, at: t.committedAt, byAbsence: true}
}

// lasting returns an entry up to most that is ahead of last, and that the server still has in the term of the claim.
func (w *Witness) lasting(most held, c *claim, last entry) (h held, lasts bool) {
	if most.in.committed != none {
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
func (w *Witness) mayBeReplaced(h *held, c *claim) bool {
	if !w.hearsAll(spec.RequestVoteResponse) || !w.hearsOthers() {
		return true
	}
	for _, t := range w.terms[w.below(h.in.number+1):w.below(c.term.number+1)] {
		for _, p := range t.parts {
			if !w.mayLeadBefore(t, p, c) {
				continue
			}
			if has, _ := w.has(w.logOf(t, p.id), h.entry); has != spec.Holds {
				return true
			}
		}
	}
	return false
}

// hearsOthers reports whether the trace has the requests of more than one server. Otherwise it may be one of several
// files, and other leaders are not in it.
func (w *Witness) hearsOthers() bool { return w.callers.Len() > 1 }

// mayLeadBefore reports whether p may have led a term before a claim was made.
func (w *Witness) mayLeadBefore(t *term, p *part, c *claim) bool {
	granted := p.granted
	switch {
	case t != c.term && t.leader == p.id:
		return true
	case t != c.term:
	case p.id == c.server:
		return false // a server takes no entries from itself
	case p.id == c.candidate:
		granted.Remove(c.server) // that vote is the claim, so it had to win without it
	case t.leader == p.id:
		return true
	}
	if voters := w.fixedVoters(); voters != nil {
		return voters.Quorum(with(granted, p.id))
	}
	return granted.Len() > 0
}

// becauseHeld adds the lines that show that a server has an entry.
func (w *Witness) becauseHeld(f *Finding, id spec.ID, h *held) {
	f.ByAbsence = h.byAbsence
	t := h.in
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
