package plain

import (
	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/spec"
)

// hashicorp/raft gives a server the role Candidate before its pre-vote, and before it raises its term. Until then, the specification
// calls it a follower.

// renameEarlyCandidate reads a server as a follower if it calls itself a candidate before it raises its term.
func (d *decoder) renameEarlyCandidate() {
	l, s := d.l, d.s
	if l.role == spec.UnknownRole {
		return
	}
	mayStillBeCandidate := s.role >= spec.Candidate || s.early.Role == spec.Candidate && s.early.Has != 0 // no line has shown it step down
	switch next := l.recordedTerm() + 1; {
	case l.role == spec.Follower && l.pre && l.event.Step == names.Timeout && d.actionsPrecede(): // its next line may show that role
		s.timeouts.earlyCandidateOf = next
	case l.role != spec.Candidate, mayStillBeCandidate:
		s.timeouts.earlyCandidateOf = 0
	case l.event.Step != names.Timeout:
		mustShowFollower := l.stepsDown() && d.c.showsAfter&spec.HasRole != 0 && !d.actionsPrecede()
		if s.timeouts.earlyCandidateOf == next && !mustShowFollower {
			l.role = spec.Follower
		}
	case s.hasAnnounced(next - 1): // that election has made it one
	case l.pre, next == s.term+1 && d.isAction() && (d.use.announces == spec.Holds && !l.isAfterStep || d.lacksOwnVote()):
		s.timeouts.earlyCandidateOf, l.role = next, spec.Follower
	}
}

// lacksOwnVote reports whether a Timeout shows no vote for its server, in a program with unmarked pre-votes whose elections do.
func (d *decoder) lacksOwnVote() bool {
	signs := &d.heads.signs
	return signs.hasOwnVote && signs.showPreVotes() && d.l.has(names.Vote) && d.named(names.Vote) != d.s
}
