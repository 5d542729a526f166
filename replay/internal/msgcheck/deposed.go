package msgcheck

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// A deposed leader may still send what it built while it led. It must not put into a request of its old term what it has learnt
// from a successor.

var lateRequestFromOwnTerm = ruleOf("C16")

// toldBySuccessor returns a line by which the leader of t may have learnt in a later term that an index is committed, or 0.
func (w *Checker) toldBySuccessor(t *term, index int64) spec.Ref {
	for _, u := range w.terms[w.below(t.number+1):] {
		switch p := u.partOf(t.leader); {
		case p == nil || u.committed < index:
		case u.leader == t.leader:
			return u.committedAt
		case p.toldCommit >= index:
			return p.toldCommitAt
		case p.credit != none:
			return p.creditAt
		}
	}
	return 0
}

// reportDeposed reports a request of t with something that its leader has learnt only after it stepped down.
func (w *Checker) reportDeposed(t *term, at *sourceLine, what, why string) *Finding {
	f := w.report(lateRequestFromOwnTerm, t.leader, t.number, at, spec.FieldMessageTerm, spec.FieldMessageCommit, spec.FieldEntryTerm)
	f.Message = sprintf("server %s sent %s a request of term %d with %s after it had stepped down; %s", w.name(t.leader), w.name(at.to), t.number, what, why)
	f.Allowed = sprintf("a request that it could have built while it led term %d", t.number)
	f.Help = "read the term, the entries and the commit index of a request together, and only while leading"
	w.because(f, t.ledAt, t.leader, spec.Nil, "acts as leader of term %d", t.number)
	w.because(f, at.ref, t.leader, at.to, "sends %s in term %d", what, t.number)
	return f
}

// reportSuccessorsEntry reports a request of t with an entry of a later leader.
func (w *Checker) reportSuccessorsEntry(t *term, e entry) {
	successor := w.find(e.term)
	f := w.reportDeposed(t, &w.at, sprintf("entry %s", e), "its successor wrote that entry")
	knowsArrivals := w.deliveries && !w.isApart() && !w.lost && !w.wholeCalls
	if knowsArrivals && !w.mayHaveReceived(t.leader, e, &term{number: w.MaxTerm}) {
		f.Rule, f.ByAbsence = spec.EntryOrigin, true
		f.Message = sprintf("server %s sent entry %s in a request of term %d; no leader had brought it that entry, so it wrote the entry itself after it had stepped down",
			w.name(t.leader), e, t.number)
		f.Allowed = sprintf("rejecting commands once it is in term %d", e.term)
		f.Help = "check the role and read the term of a new entry together"
	}
	w.because(f, successor.ledAt, successor.leader, spec.Nil, "acts as leader of term %d", e.term)
}

// reportSuccessorsCommit reports a commit index that had no majority in the term of its request.
func (w *Checker) reportSuccessorsCommit(c *claim) {
	t, k := c.term, c.commit
	f := w.reportDeposed(t, &c.at, sprintf("commit index %d", k.index), "its successor committed that, and no majority had acknowledged it in the old term")
	// If a successor has another entry there, no missing acknowledgement can make the request right.
	own := w.leadersEntry(t, k.index).term
	f.ByAbsence = !slices.ContainsFunc(w.terms[w.below(t.number+1):], func(u *term) bool {
		if u.leader == spec.Nil {
			return false
		}
		other := w.leadersEntry(u, k.index).term
		return other > t.number || own != 0 && other != 0 && other != own
	})
	for _, a := range k.acknowledgements {
		if a.index != everything {
			w.because(f, a.at, a.follower, t.leader, "acknowledges up to %d", a.index)
		}
	}
	w.because(f, k.learntAt, t.leader, spec.Nil, "takes part in a later term, in which %d is committed", k.index)
}
