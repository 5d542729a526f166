package roster

import (
	"cmp"

	"github.com/tracecheck/tracecheck/spec"
)

// The next file of a log with several servers may go on with their run, or hold another one. Only their terms and commit
// indexes tell which.

// replica is a server of one group.
type replica struct{ group, server string }

// progress is the term and the commit index of a replica at its first and its last step in a log. A commit index is 0 until a
// step shows a higher one.
type progress struct {
	firstTerm, lastTerm     uint64
	firstCommit, lastCommit uint64
}

// seeProgress takes a step.
func (s *survey) seeProgress(a *spec.Action, g *spec.Group) {
	term := cmp.Or(TermOf(a), a.Message.Term)
	if showsTerm := term > 0 || (a.Before.Has|a.After.Has)&spec.HasTerm != 0 || StartsInEpochZero(a); showsTerm {
		commit := max(a.Before.CommitIndex, a.After.CommitIndex)
		s.addProgress(replica{g.BaseName(), g.NameOf(a.Server)}, progress{term, term, commit, commit})
	}
}

func (s *survey) addProgress(who replica, later progress) {
	if p := s.progress[who]; p != nil {
		p.lastTerm = later.lastTerm
		p.firstCommit, p.lastCommit = cmp.Or(p.firstCommit, later.firstCommit), cmp.Or(later.lastCommit, p.lastCommit)
	} else if len(s.progress) < maxWriters*maxGroups {
		s.progress[who] = new(later)
	}
}

// goesOnFrom reports whether a replica begins where an earlier log has left it, and not where every run begins.
func (p *progress) goesOnFrom(earlier *progress) bool {
	switch {
	case p.firstTerm < earlier.lastTerm, p.firstCommit > 0 && p.firstCommit < earlier.lastCommit:
		return false
	case earlier.lastTerm == 0: // that log ends before anything has happened
		return true
	}
	commitsMore := earlier.firstCommit > 0 && p.firstCommit > earlier.firstCommit
	return p.firstTerm > min(earlier.firstTerm, founding) || commitsMore
}
