package msgcheck

import (
	"cmp"

	"github.com/tracecheck/tracecheck/spec"
)

// A recording may have the states of the servers beside their calls. This file is what the two tell each other.

// Agreement is a reply that binds its sender: it grants a vote, or accepts a leader's log up to an entry.
type Agreement struct {
	From, To    spec.ID
	Term        uint64
	IsVote      bool
	Match       uint64 // as the paper counts
	IsHeartbeat bool   // the request had no entries

	MayBePreVote bool // no call so far is marked as one
	IsRequest    bool // it is no reply, but the first request with which From claims to lead the term

	Ref  spec.Ref
	Line []byte // valid until the next line is read
}

// agrees notes an agreement on the current line, if there are states to compare it with.
func (w *Checker) agrees(a Agreement) {
	if w.group.OfStates && !w.guessed[w.at.ref] && !w.impliesYes && !w.ranksLeaders {
		a.Ref, a.Line = w.at.ref, w.at.text
		w.agreements = append(w.agreements, a)
	}
}

// accepts notes that a follower has accepted the log of its leader up to an index.
func (w *Checker) accepts(t *term, follower spec.ID, index int64, isHeartbeat bool) {
	if index > w.counting.empty() {
		w.agrees(Agreement{From: follower, To: t.leader, Term: t.number, Match: uint64(index - w.counting.empty()), IsHeartbeat: isHeartbeat})
	}
}

// Agreements returns those that it has not returned before. The next line reuses the slice.
func (w *Checker) Agreements() []Agreement {
	all := w.agreements
	w.agreements = w.agreements[:0]
	return all
}

// VotersChange says that a state has other voters than the header.
func (w *Checker) VotersChange(at spec.Ref) { w.changes, w.changesAt = true, cmp.Or(w.changesAt, at) }

// HasMessages reports whether any line was a message.
func (w *Checker) HasMessages() bool { return w.named.Len() > 0 }

// isApart reports whether each server has its own file.
func (w *Checker) isApart() bool {
	if w.group.Recording.HasCalls {
		return w.group.Recording.CallsApart
	}
	return w.group.Apart
}
