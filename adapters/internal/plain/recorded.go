package plain

import (
	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/spec"
)

// Under our header, a line with a server's whole state promises what a recording of states does: the server has had all those values
// at one time, and has stored them. An action beside them must not hide that. It leaves open only whether that time precedes the step.

// isRecorded reports whether the current line names an action, and has such a state.
func (d *decoder) isRecorded() bool {
	l := d.l
	isWhole := l.paths[names.Log] != "" && l.has(names.Commit) && l.role != spec.UnknownRole
	return isWhole && d.headers != nil && l.namesAction() && !d.c.Epochs
}

// takeStateBefore takes the state c that a server has left by the step on its line. Other programs may pick each value at another time.
func (d *decoder) takeStateBefore(c spec.State) {
	if d.isRecorded() {
		d.step(spec.Observe, c)
	} else {
		d.rememberEnd(c)
	}
}

// storeRecordedVote adds that the last term and vote of a server are on its disk, before it restarts.
func (d *decoder) storeRecordedVote() {
	if s := d.s; d.isRecorded() && s.vote != spec.Nil {
		d.storeVote(spec.State{Has: spec.HasTerm | spec.HasVote, CurrentTerm: s.term, VotedFor: s.vote})
	}
}

// showsNewGrant reports whether the line grants a vote, and its state c has a vote for another that no earlier line has cast.
func (d *decoder) showsNewGrant(c spec.State) bool {
	l, s := d.l, d.s
	grants := l.event.Step == names.RequestVote && !l.event.Response && l.result == spec.Holds
	return grants && c.VotedFor != spec.Nil && c.VotedFor != s.id && c.VotedFor != s.vote && c.CurrentTerm < d.messageTerm()
}
