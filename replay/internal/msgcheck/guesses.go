package msgcheck

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// If a trace does not name the type of a request, the adapter guesses it from the keys. But a program's own message, such as a ping,
// may have keys like those of a Raft request. This file remembers the guessed lines, and makes each finding that cites one inconclusive.

// maxGuessed is how many lines with a guessed kind of message are remembered. After that, every finding is in doubt.
const maxGuessed = 1 << 20

// noteGuess records that the type of the current line's request is a guess.
func (w *Checker) noteGuess(m *spec.Message) {
	if t := w.find(m.Term); t != nil && t.leader != m.From { // it may as well be a reply, which counts towards a majority
		t.mayHideReplies = true
	}
	if w.guessed == nil {
		w.guessed = make(map[spec.Ref]bool)
	}
	if len(w.guessed) < maxGuessed {
		w.guessed[w.at.ref] = true
	}
}

// doubtKinds makes the findings inconclusive that rest on such a line.
func (w *Checker) doubtKinds(found []Finding) {
	isGuessed := func(e spec.Evidence) bool { return w.guessed[e.Ref] }
	for i, f := range found {
		t := w.find(f.Term)
		mayLackReply := f.ByAbsence && t != nil && t.mayHideReplies
		if mayLackReply || w.guessed[f.Ref] || slices.ContainsFunc(f.Why, isGuessed) || len(w.guessed) == maxGuessed {
			found[i].Unless = `a message is not the request that its name or its keys suggest; name its kind in the header, ` +
				`as in "kinds":{"AppendEntriesResponse":"stored","other":"status"}, or on its line, as in "call":"Heartbeat"`
		}
	}
}
