package replay

import (
	"fmt"

	"github.com/tracecheck/tracecheck/spec"
)

// This file keeps the recent states that the lines under each server name have shown. mixture.go uses them to notice lines that
// jump back and forth between two servers of one name.

// shownState is a server's state as its own lines show it.
type shownState struct {
	ref         spec.Ref // the last line that showed it there
	term        uint64
	log, commit uint64  // the index of its last entry, and its commit index
	vote        string  // a name, because groups that share a trail have different ids; empty for no vote
	group       uint32  // the group that showed the vote
	voteID      spec.ID // the id of the vote in that group
	leads       bool
	has         spec.StateFields // which of these are known
	shown       spec.StateFields // which of these the last line showed
	ended       bool             // the server started again from here
}

// trackedFields lists the fields of a state.
const trackedFields = spec.HasTerm | spec.HasVote | spec.HasRole | spec.HasLastIndex | spec.HasCommit

// with returns the state after a line that claims c. A new term resets the vote and the role.
func (p shownState) with(g *spec.Group, c *spec.State) shownState {
	if c.Has&spec.HasTerm != 0 && c.CurrentTerm != p.term {
		p.term = c.CurrentTerm
		p.vote = ""
		p.leads = false
		p.has &^= spec.HasVote | spec.HasRole
	}
	if c.Has&spec.HasVote != 0 {
		p.vote = voteOf(g, c)
		p.group = g.Index
		p.voteID = c.VotedFor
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
	p.has |= c.Has & trackedFields
	return p
}

// same reports whether p and q agree in the term and the shown fields.
func (p *shownState) same(q *shownState, shown spec.StateFields) bool {
	return p.term == q.term && shown&trackedFields&^p.has == 0 &&
		(shown&spec.HasLastIndex == 0 || p.log == q.log) &&
		(shown&spec.HasCommit == 0 || p.commit == q.commit) &&
		(shown&spec.HasVote == 0 || p.vote == q.vote) &&
		(shown&spec.HasRole == 0 || p.leads == q.leads)
}

// changedElectionState reports whether the server has changed its term or its vote, or stopped leading.
func (p *shownState) changedElectionState(was *shownState) bool {
	otherTerm := was.has&spec.HasTerm != 0 && p.term != was.term
	otherVote := was.vote != "" && p.vote != was.vote
	steppedDown := was.leads && !p.leads
	return otherTerm || otherVote || steppedDown
}

// hasLost reports whether a server has lost more than a crash can take: committed entries, or its whole log and with
// it entries or a term.
func (p *shownState) hasLost(was *shownState) bool {
	lostCommitted := p.log < was.commit && p.log < was.log
	lostAll := p.log == 0 && (was.log > 0 || p.term < was.term)
	return p.has&spec.HasLastIndex != 0 && (lostCommitted || lostAll)
}

func (p *shownState) String() string {
	return fmt.Sprintf("term %d, log %d, commit %d", p.term, p.log, p.commit)
}

// trail is the recent history of states under one server name.
type trail struct {
	at         shownState   // the current state
	steady     *writer      // the writer whose next line may take the fast path; nil if none may
	left       []shownState // the latest states that the lines jumped away from
	last       int          // the index of the latest of them
	rises      int          // how often a term or a commit index has risen
	isStarting bool         // the server has just started, and may have lost some of what it had

	beginning beginning

	message         uint64 // the fingerprint of the last message that it sent or received
	messageRepeated bool   // that message came more than once

	campaign candidacy // its last one
}

// candidacy is a line in which a server becomes a candidate or a pre-candidate.
type candidacy struct {
	kind  spec.Kind
	term  uint64
	lines int // how often it came; 0 if the server has not campaigned
}

// maxLeftStates is how many states are remembered under one name. If twenty clusters take
// turns line by line, a third of the returns are noticed. That is plenty.
const maxLeftStates = 8

// tryAdvance is the fast path. It reports whether c shows the same state or only a higher last or commit index, and
// records those. A leader whose commit index rises may have jumped to an earlier state, so it takes the slow path.
func (t *trail) tryAdvance(c *spec.State) bool {
	p := &t.at
	switch {
	case c.Has&trackedFields&^p.has != 0, // it shows a field for the first time
		c.Has&spec.HasTerm != 0 && c.CurrentTerm != p.term,
		c.Has&spec.HasVote != 0 && c.VotedFor != p.voteID,
		c.Has&spec.HasRole != 0 && (c.Role == spec.Leader) != p.leads,
		c.Has&spec.HasLastIndex != 0 && c.LastIndex < p.log,
		c.Has&spec.HasCommit != 0 && c.CommitIndex < p.commit:
		return false
	}
	if c.Has&spec.HasCommit != 0 && c.CommitIndex > p.commit {
		if p.leads && len(t.left) > 0 {
			return false
		}
		p.commit = c.CommitIndex
		t.rises++
	}
	if c.Has&spec.HasLastIndex != 0 {
		p.log = c.LastIndex
	}
	return true
}

// leave remembers a state that the lines jump away from.
func (t *trail) leave(p shownState) {
	if len(t.left) < maxLeftStates {
		t.last = len(t.left)
		t.left = append(t.left, p)
		return
	}
	t.last = (t.last + 1) % maxLeftStates
	t.left[t.last] = p
}

// voteOf returns the vote that c claims, as a state holds it.
func voteOf(g *spec.Group, c *spec.State) string {
	if c.VotedFor == spec.Nil {
		return ""
	}
	return g.NameOf(c.VotedFor)
}
