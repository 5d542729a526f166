package recording

import (
	"fmt"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/internal/entry"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// Where two copies of an entry are neither equal nor surely different, this file puts a question into the report, so that the run does not pass.

// compareCopy compares an entry with the first copy of it.
func (r *stateReader) compareCopy(e *spec.Entry, c *entry.Contents) {
	found := r.g.copies.Compare(e, c, r.s.ledTerm >= e.Term)
	for _, doubt := range found.Doubts {
		r.ask(doubt.Advice, doubt.Sentence(r.programIndex(e.Index), e.Term))
	}
	if found.First != found.Other {
		conventions.NoteCommands(&r.g.Recording, e.Index, found.First, found.Other)
	}
}

// compareCommitted compares the entries without a term that a state newly commits. Before that, nothing says which are copies.
func (r *stateReader) compareCommitted() {
	list := r.s.log.entries
	last := min(r.a.After.CommitIndex, list[0].Index+uint64(len(list))-1)
	for index := max(r.s.CommitIndex, list[0].Index-1); index < last; index++ {
		if e := r.s.log.at(index + 1); e.Term == 0 && !r.g.copies.Commit(e, r.a.After.CurrentTerm) { // compareCopy has seen any other
			r.askAboutCommitted(&e)
		}
	}
}

// replacesCommitted reports whether an entry without a term takes the place of a committed one. Only a leader from before the
// commit may still cause that, on a server that does not know of it.
func (r *stateReader) replacesCommitted(e *spec.Entry) bool {
	old := r.s.log.at(e.Index)
	if old.Index == 0 || old.Term != 0 || old.Hash == e.Hash {
		return false
	}
	return r.g.copies.WasCommitted(old, r.a.After.CurrentTerm) || e.Index <= r.s.CommitIndex
}

func (r *stateReader) askAboutCommitted(e *spec.Entry) {
	r.ask("copies", fmt.Sprintf("entry %d differs from its committed copy, and their terms could not be read; expected %s",
		r.programIndex(e.Index), wantedEntry))
}

// ask adds a question about the log that leaves the state usable. One of each kind is enough for a line.
func (r *stateReader) ask(about, text string) {
	if n := len(r.questions.List); n == 0 || r.questions.List[n-1].About != about {
		r.questions.List = append(r.questions.List, adapters.Mistake{Rule: adapters.UnknownValue, About: about, Word: `"` + r.paths[keyLog] + `"`, Text: text})
	}
}
