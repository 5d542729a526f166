package plain

import "github.com/tracecheck/tracecheck/spec"

// Neither a pre-vote nor a handover changes a variable, but a whole state counts beside any event. Programs differ in the term and the
// role that they show on such a line.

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
	default: // it may call itself a candidate already, or have logged its Resign before this step
		forget(&c, spec.HasRole)
	}
	d.step(spec.Observe, c)
}
