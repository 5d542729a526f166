package plain

import (
	"fmt"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// This file looks for double votes, and for majorities that are too small. Where the line may have a harmless meaning, it marks the step
// as a guess or asks the user (doubts.go), and reports no violation itself.

// doubtVote makes a second vote in one term likely if the first may have been none, or if both may be for one server.
func (d *decoder) doubtVote(candidate spec.ID, term uint64) {
	s := d.s
	first := s.vote
	if first == spec.Nil && s.stood == term {
		first = s.id
	}
	if term != s.term || first == spec.Nil || first == candidate {
		return
	}
	if first == s.id {
		d.guess(s.stoodGuesses...)
	}
	if name, other := d.c.NameOf(candidate), d.c.NameOf(first); d.mayBeOneServer(name, other) {
		d.guess(otherServer(name, other))
	}
}

// rememberVote notes the vote of the current server in its term.
func (d *decoder) rememberVote(candidate spec.ID) {
	s := d.s
	if s.vote == candidate {
		return
	}
	if s.owesResignIn < s.term { // a vote in a later term is too late for that
		s.owesResignIn = 0
	}
	s.vote, s.voted = candidate, s.term
	if candidate != s.id {
		d.learn(conventions.Votes, true)
		d.noteBacking(d.c.serverOf(candidate), s.term)
		d.testVoteAfterTimeout()
	}
	d.testOwnVote(s, s.term, s.vote)
	d.testVoteAfterRestart()
	d.testVote(s.id, s.term, candidate, false)
}

// testVote asks about two votes of one server in a term, if the rules cannot compare them. They cannot if either is known
// only from a receipt whose term may be the receiver's.
func (d *decoder) testVote(voter spec.ID, term uint64, candidate spec.ID, isReceipt bool) {
	own := subject{kind: voteOf, server: voter, term: term}
	received := subject{kind: receiptOf, server: voter, term: term}
	earlier, found := d.recall(received)
	if !isReceipt {
		d.show(own, uint64(candidate))
	} else {
		if !found {
			earlier, found = d.recall(own)
		}
		d.show(received, uint64(candidate))
	}
	first := spec.ID(earlier.value)
	if !found || first == candidate || d.mayBeOneServer(d.c.NameOf(first), d.c.NameOf(candidate)) {
		return
	}
	title := earlier.title
	if isReceipt {
		title = d.l.title
	}
	d.ask(title, fmt.Sprintf("%s seems to vote for both %s and %s in term %d. If %q may be logged for an answer of an earlier term, map it to ignore. "+
		"If its term is that of the answer", d.c.NameOf(voter), d.c.NameOf(first), d.c.NameOf(candidate), term, title),
		fmt.Sprintf("keys: {%q: replyTerm}", keyInEvent("term", title)))
}

// testVotes asks about the line of a new leader that itself counts too few votes.
func (d *decoder) testVotes() {
	winsNow := d.s.role == spec.Candidate || d.l.event.Step == names.BecomeLeader // otherwise the count may have been reset
	if winsNow && d.l.has(names.Tally) {
		d.testMajority(names.Tally, d.countOf(names.Tally, gjson.Result.Bool), "becomes leader", "votes")
	}
}

// testCopies asks about the line of a leader that commits, and itself counts too few copies. c is the state on it.
func (d *decoder) testCopies(c *spec.State) {
	l, s := d.l, d.s
	commitsNow := l.event.Step == names.AdvanceCommit || s.commitTerm == s.term // otherwise it may have inherited the index
	if c.CommitIndex <= s.commit || s.role != spec.Leader || c.CurrentTerm > s.term || !commitsNow {
		return
	}
	commit := l.number[l.first(names.NewCommit, names.Commit, names.Index)]
	switch {
	case l.has(names.Matches):
		d.testMajority(names.Matches, d.countOf(names.Matches, func(match gjson.Result) bool { return match.Int() >= int64(commit) }), "commits", "copies")
	case l.has(names.Tally) && l.event.Step == names.AdvanceCommit && !l.isState():
		d.testMajority(names.Tally, d.countOf(names.Tally, gjson.Result.Bool), "commits", "copies")
	}
}

// countOf counts the servers under a key, including the current one. The key has their number, a list of their names, or a
// value for each, of which counts says whether it counts.
func (d *decoder) countOf(k names.Key, counts func(gjson.Result) bool) int {
	all, own := gjson.Parse(d.l.text(k)), d.c.NameOf(d.s.id)
	if all.Type != gjson.JSON {
		return int(all.Int())
	}
	n := 1
	for name, v := range all.ForEach {
		isName := all.IsArray() && k == names.Tally && !v.IsBool()
		switch {
		case isName && v.String() != own, !isName && name.Str != own && counts(v):
			n++
		}
	}
	return n
}

func (d *decoder) testMajority(k names.Key, count int, does, what string) {
	voters := d.shared().acting.Len()
	if config := d.c.ConfigOf(d.c.Voters); config != nil {
		voters = config.Quorums[0].Len()
	}
	if count == 0 || 2*count > voters || !d.holds(conventions.FixedVoters) { // 0 is padding, or a counter that was reset
		return
	}
	path := d.l.paths[k]
	d.ask(path, fmt.Sprintf("%s %s with %d of %d %s, as %q shows, and that is no majority. If the key counts something else",
		d.c.NameOf(d.s.id), does, count, voters, what, path), fmt.Sprintf("keys: {%q: ignore}", path))
}
