package recording

import (
	"fmt"

	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// Among states, a vote or a copy counts once its server shows it. If each answer also has a line when it arrives, a server must not
// win or commit before those of a majority have. That prevents a pass, and is no violation, since a state owes no line for an answer.

// arrivals are the answers that have said yes to a server in the term of its last election.
type arrivals struct {
	term      uint64
	inherited uint64 // where its log ended then; it must count the copies of a later entry
	granted   spec.Set
	match     map[spec.ID]uint64
	hasWon    bool

	lacking majority // of its last win or commit, until its next answer arrives; otherwise zero
}

// majority is what a win or a commit needs.
type majority struct {
	of    spec.MessageType
	index uint64   // of a commit
	line  spec.Ref // of that step

	logEnd uint64 // on that line; an answer about a later entry has not been there
}

func (m majority) about() string { return fmt.Sprint("answers for line ", m.line) }

func (a *arrivals) isOf(term uint64) bool { return a.term == term && term != 0 }

func (r *stateReader) beginArrivals() {
	if now := &r.a.After; r.a.Kind == spec.Timeout {
		r.s.arrivals = arrivals{term: now.CurrentTerm, inherited: now.LastIndex, match: map[spec.ID]uint64{}}
	}
}

// followArrival counts the answer m, if a message is one. It takes the answer out of the line unless its send must have had a line too.
func (r *stateReader) followArrival(m *spec.Message, line spec.Ref) {
	if m.Type != spec.RequestVoteResponse && m.Type != spec.AppendEntriesResponse {
		return
	}
	got := &r.s.arrivals
	if m.Success && got.isOf(m.Term) {
		got.add(m)
	}
	mayBeOnlyRefusal := !m.Success && !conventions.NamesActions(&r.g.Recording) // beside mere states, those are often the only answers
	if r.a.After == r.s.State && !mayBeOnlyRefusal {                            // a program that logs this one logs all
		r.g.logsArrivals[m.Type] = true
	}
	mayBeLate := got.lacking.of != spec.RequestVoteResponse || !r.g.winsInTime // a handler may write its line as it returns
	mayBeLate = mayBeLate && m.Match <= got.lacking.logEnd
	if got.lacking.line != 0 && mayBeLate && !r.lacksArrivals(got.lacking) {
		conventions.Settle(&r.g.Recording, got.lacking.about())
	}
	got.lacking = majority{}

	if m.Success && r.isUnstored(m) {
		r.raise("unstored answer", line, fmt.Sprintf(`an answer of %s arrives before its "stored" has that vote or entry; if the write has ended, write that state before the answer leaves`,
			r.g.NameOf(m.From)))
	}
	mayAnswerSnapshot := m.Type == spec.AppendEntriesResponse && m.Match <= min(r.s.CommitIndex, r.g.server(m.From).longestLog)
	if !m.Success || mayAnswerSnapshot || !r.g.logsArrivals[m.Type] {
		*m = spec.Message{}
	}
}

// isUnstored reports whether the last state of its sender shows a disk without what an answer promises. What is committed needs no further copy.
func (r *stateReader) isUnstored(m *spec.Message) bool {
	sender := r.currentState(m.From, spec.HasTerm)
	if sender == nil || sender.disk == nil || sender.CurrentTerm != m.Term {
		return false
	}
	if m.Type == spec.RequestVoteResponse {
		return !(&effect{term: m.Term, vote: m.To}).isIn(sender.disk)
	}
	return m.Match > max(r.s.CommitIndex, sender.CommitIndex) && !(&effect{reaches: m.Match}).isIn(sender.disk)
}

func (a *arrivals) add(m *spec.Message) {
	switch {
	case m.Type == spec.RequestVoteResponse:
		a.granted.Add(m.From)
	case m.Has&spec.MsgMatch == 0:
		a.match[m.From] = spec.Any
	default:
		a.match[m.From] = max(a.match[m.From], m.Match)
	}
}

// countArrivals doubts a win or a commit for which too few answers have arrived.
func (r *stateReader) countArrivals(rec *ingest.Record) {
	got, now := &r.s.arrivals, &r.a.After
	switch {
	case now.Role != spec.Leader, !got.isOf(now.CurrentTerm), r.g.hasObservers:
	case r.a.Kind == spec.BecomeLeader && got.hasWon: // it resumes its term after a restart
	case r.a.Kind == spec.BecomeLeader:
		got.hasWon = true
		r.g.winsInTime = r.g.winsInTime || got.granted.Len() > 0 && !r.lacksArrivals(majority{of: spec.RequestVoteResponse})
		r.requireArrivals(majority{spec.RequestVoteResponse, 0, rec.Ref, now.LastIndex}, "wins term", now.CurrentTerm)
	case now.CommitIndex > r.g.highestCommit && !r.g.Conventions.Holds(conventions.CommitQuorum):
		r.requireArrivals(majority{spec.AppendEntriesResponse, max(now.CommitIndex, got.inherited+1), rec.Ref, now.LastIndex}, "commits entry", r.numbers[keyCommit])
	}
	r.g.highestCommit = max(r.g.highestCommit, now.CommitIndex)
}

// mostDoubts limits the doubts about majorities. One is enough to prevent a pass, but a late answer may still settle it.
const mostDoubts = 64

func (r *stateReader) requireArrivals(needed majority, step string, number uint64) {
	got := &r.s.arrivals
	if !r.g.logsArrivals[needed.of] || !r.lacksArrivals(needed) || len(conventions.OpenDoubts(&r.g.Recording)) >= mostDoubts {
		return
	}
	if got.lacking.line != 0 { // one answer may commit several entries, each on a line of its own
		needed.line = got.lacking.line
	}
	got.lacking = needed
	r.raise(needed.about(), needed.line, fmt.Sprintf("%s %s %d before the answers of a majority have arrived; if a line is written late, write it before its effect",
		r.g.NameOf(r.a.Server), step, number))
}

func (r *stateReader) lacksArrivals(needed majority) bool {
	got := &r.s.arrivals
	return r.lacksMajority(func(id spec.ID) bool {
		if needed.of == spec.RequestVoteResponse {
			return id == r.a.Server || got.granted.Has(id)
		}
		return id == r.a.Server || got.match[id] >= needed.index
	})
}
