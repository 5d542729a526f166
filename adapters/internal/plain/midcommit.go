package plain

import (
	"fmt"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// A handler that logs its request at its end has logged the commit before. This file tells that from a commit that no leader has allowed.

// followEarlyCommit allows that a follower commits or applies entries before the line of the request that lets it, unless that action has
// followed such a line elsewhere. The machine then infers the request, and its line must follow. c is the state on the current one.
func (d *decoder) followEarlyCommit(c spec.State) {
	s, u, index := d.s, d.use, c.CommitIndex
	if step := d.l.event.Step; step == names.AdvanceCommit || step == names.Apply {
		index = max(index, d.position(names.Index))
	} else if step != names.Persist {
		return
	}
	if index <= s.commit || !d.holds(conventions.Requests) || !d.isAction() || !d.c.isReadFromStart {
		return
	}
	defaultTerm(&c, s.term)
	switch leader := d.leaderOf(c.CurrentTerm); {
	case leader == nil, u.commitsFirst == spec.Fails, index > d.shared().committed:
	case index <= s.told.allowed:
		u.commitsFirst = spec.Fails
	case d.showsLogEnd() && d.takesEntriesUnasked(c):
		d.awaitCommit(index)
	case index <= s.told.commit && u.commitsFirst == spec.Unknown: // it may have taken leaderCommit beyond the entries of that request
	default:
		u.commitsFirst = spec.Holds
		needsEntries := index > max(s.end, s.writes.reach) || index > leader.inherited && !s.hasFrom(c.CurrentTerm, index)
		if needsEntries || d.holds(conventions.CommitRequests) {
			d.awaitCommit(index)
		}
	}
}

// told is what the lines of its requests have told a follower.
type told struct {
	commit  uint64 // the highest leaderCommit
	allowed uint64 // likewise, as far as its request has reached
	awaited uint64 // the index that it has committed before such a line
}

func (d *decoder) awaitCommit(index uint64) {
	d.hidesRequests()
	d.s.told.awaited = index
	d.raise(d.ownAction("early commit"), fmt.Sprintf("%s commits entry %d, and neither an earlier request nor its next one lets it", d.c.NameOf(d.s.id), index))
}

// noteTold takes a request that the current server has not refused.
func (d *decoder) noteTold(m spec.Message) {
	t, allowed := &d.s.told, m.Commit
	if m.Type == spec.AppendEntriesRequest {
		allowed = min(allowed, m.LogIndex+m.Entries)
	}
	if t.awaited != 0 && allowed >= t.awaited {
		conventions.Settle(&d.c.Recording, d.ownAction("early commit"))
	}
	*t = told{commit: max(t.commit, m.Commit), allowed: max(t.allowed, allowed)}
}
