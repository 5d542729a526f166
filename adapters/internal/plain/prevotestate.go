package plain

import (
	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/spec"
)

// Neither a pre-vote nor a handover changes a variable, but a whole state counts beside any event. Programs differ in the term and the
// role that they show on such a line.

// renameEarlyCandidate reads a server as a follower if it calls itself a candidate before it raises its term, as in hashicorp/raft.
func (d *decoder) renameEarlyCandidate() {
	l, s := d.l, d.s
	switch next := l.recordedTerm() + 1; {
	case l.role == spec.UnknownRole:
	case l.role != spec.Candidate, s.role >= spec.Candidate, s.early.Role == spec.Candidate && s.early.Has != 0: // no line has shown it step down
		s.timeouts.earlyCandidateOf = 0
	case l.event.Step != names.Timeout:
		mustShowFollower := l.stepsDown() && d.c.showsAfter&spec.HasRole != 0 && !d.actionsPrecede()
		if s.timeouts.earlyCandidateOf == next && !mustShowFollower {
			l.role = spec.Follower
		}
	case s.hasAnnounced(next - 1): // that election has made it one
	case l.pre, d.use.announces == spec.Holds && next == s.term+1 && d.isAction() && !l.isAfterStep():
		s.timeouts.earlyCandidateOf, l.role = next, spec.Follower
	}
}

// observePreVote reads that state c.
func (d *decoder) observePreVote(c spec.State) {
	s := d.s
	votesForOther := c.VotedFor != spec.Nil && c.VotedFor != s.vote && c.VotedFor != s.id
	campaigns := c.Role >= spec.Candidate && d.l.event.IsMessage() // its handler has begun the election
	switch {
	case c.CurrentTerm > s.term && !votesForOther && !campaigns: // that may be the term which it asks about
		return
	case c.CurrentTerm != s.term, c.Role == spec.Leader && s.led != s.term:
	case c.Role == spec.PreCandidate && d.c.hasSecondTimeouts && s.role != spec.Leader: // the next Timeout will end that role
	case c.Role < spec.Candidate: // a pre-candidate neither leads nor campaigns
		setRole(&c, spec.Follower)
		s.owesResign = s.owesResign || s.role == spec.Leader
	default: // it may call itself a candidate already, or have logged its Resign before this step
		forget(&c, spec.HasRole)
	}
	d.step(spec.Observe, c)
}
