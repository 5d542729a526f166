package replay

import (
	"fmt"

	"github.com/tracecheck/tracecheck/spec"
)

// place is where a server is, as far as its lines have shown.
type place struct {
	ref         spec.Ref // the last line that showed it there
	term        uint64
	log, commit uint64 // the index of its last entry, and its commit index
	vote        spec.ID
	leads       bool
	has         spec.StateFields // which of these are known
	shown       spec.StateFields // which of these the last line showed
	ended       bool             // the server started again from here
}

// placed is what a line may show of a place.
const placed = spec.HasTerm | spec.HasVote | spec.HasRole | spec.HasLastIndex | spec.HasCommit

// with returns the place after a line that claims c. A vote and a role are those of one
// term.
func (p place) with(c *spec.State) place {
	if c.Has&spec.HasTerm != 0 && c.CurrentTerm != p.term {
		p.term, p.vote, p.leads = c.CurrentTerm, spec.Nil, false
		p.has &^= spec.HasVote | spec.HasRole
	}
	if c.Has&spec.HasVote != 0 {
		p.vote = c.VotedFor
	}
	if c.Has&spec.HasRole != 0 {
		p.leads = c.Role == spec.Leader
	}
	if c.Has&spec.HasLastIndex != 0 {
		p.log = c.LastIndex
	}
	if c.Has&spec.HasCommit != 0 {
		p.commit = c.CommitIndex
	}
	p.has |= c.Has & placed
	return p
}

// same reports whether two places are the same in what a line has shown of q.
func (p *place) same(q *place, shown spec.StateFields) bool {
	return p.term == q.term && shown&placed&^p.has == 0 &&
		(shown&spec.HasLastIndex == 0 || p.log == q.log) &&
		(shown&spec.HasCommit == 0 || p.commit == q.commit) &&
		(shown&spec.HasVote == 0 || p.vote == q.vote) &&
		(shown&spec.HasRole == 0 || p.leads == q.leads)
}

// standsElse reports whether a server has another standing than it had: another term,
// another vote in it, or it stops leading.
func (p *place) standsElse(was *place) bool {
	return was.has&spec.HasTerm != 0 && p.term != was.term ||
		was.vote != spec.Nil && p.vote != was.vote || was.leads && !p.leads
}

func (p *place) String() string {
	return fmt.Sprintf("term %d, log %d, commit %d", p.term, p.log, p.commit)
}

// trail is where the lines under one name have led.
type trail struct {
	at    place
	said  spec.State // what the last line claimed that was looked at, see [trail.saysAgain]
	left  []place    // the last places from which the lines leapt away
	last  int        // the index of the latest of them
	rose  int        // how often a term or a commit index has risen
	fresh bool       // the server has just started, and may have lost some of what it had

	beginning beginning

	message uint64 // the fingerprint of the last message that it sent or received
	again   bool   // that message came more than once
}

// mostLeft is how many places are remembered under one name. If twenty clusters take
// turns line by line, a third of the returns are noticed. That is plenty.
const mostLeft = 8

// stays reports whether a line that claims c shows nothing but the term in which the server was.
func (t *trail) stays(c *spec.State) bool {
	return c.Has&^spec.HasTerm == 0 && (c.Has == 0 || c.CurrentTerm == t.at.term && t.at.has&spec.HasTerm != 0)
}

// goesOn reports whether a line that claims c shows the server where it was, or further
// along its log, and notes how far. This is so for nearly every line. A leader that comes
// further may have leapt to a place that it had left, so that is looked at more closely.
func (t *trail) goesOn(c *spec.State) bool {
	p := &t.at
	if c.Has&placed&^p.has != 0 ||
		c.Has&spec.HasTerm != 0 && c.CurrentTerm != p.term ||
		c.Has&spec.HasVote != 0 && c.VotedFor != p.vote ||
		c.Has&spec.HasRole != 0 && (c.Role == spec.Leader) != p.leads ||
		c.Has&spec.HasLastIndex != 0 && c.LastIndex < p.log ||
		c.Has&spec.HasCommit != 0 && c.CommitIndex < p.commit {
		return false
	}
	if c.Has&spec.HasCommit != 0 && c.CommitIndex > p.commit {
		if p.leads && len(t.left) > 0 {
			return false
		}
		p.commit = c.CommitIndex
		t.rose++
	}
	if c.Has&spec.HasLastIndex != 0 {
		p.log = c.LastIndex
	}
	return true
}

// leave remembers a place from which the lines leap away.
func (t *trail) leave(p place) {
	if len(t.left) < mostLeft {
		t.last = len(t.left)
		t.left = append(t.left, p)
		return
	}
	t.last = (t.last + 1) % mostLeft
	t.left[t.last] = p
}
