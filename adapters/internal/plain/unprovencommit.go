package plain

import (
	"fmt"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// Until a handler shows the log after its write, the machine lets a yes without an index stand for any entry. This file keeps a commit
// that needs such a yes, since the follower's next step shows what it has written.

// unprovenCommit is the latest such commit.
type unprovenCommit struct {
	index   uint64
	mayHold spec.Set // the servers that had the entry then, or may have had it
	awaited spec.Set // those of them whose next step decides that
}

const unproven = "unproven commit"

// followUnprovenCommit takes a whole state, which follows the state was of its server.
func (d *decoder) followUnprovenCommit(was recordedState) {
	s, e, u := d.s, &d.l.event, &d.c.unproven
	d.noteBlindYes(s, s.writes.term, s.writes.reach == spec.Any)
	voters := d.c.ConfigOf(d.c.Voters)
	knowsVoters := voters != nil && d.holds(conventions.FixedVoters) && d.c.changeLabel == ""
	beginsStep := e.Receives || e.Step == names.Timeout || e.Step == names.Restart // another line may be part of the step that writes
	switch {
	case !d.c.WholeRun || !d.c.Counted || !knowsVoters:
		*u = unprovenCommit{}
	case was.leads && s.recorded.leads && s.recorded.commit > max(was.commit, s.inherited):
		d.noteUnprovenCommit(voters)
	case !u.awaited.Has(s.id):
	case s.end >= u.index, s.end < was.end, was.isOutdated, !d.showsLogEnd(), d.endOnLine() >= u.index: // a bare end may be the server's own
		u.awaited.Remove(s.id)
	case beginsStep:
		u.awaited.Remove(s.id)
		if u.mayHold.Remove(s.id); !voters.Quorum(u.mayHold) {
			d.refute(unproven, "still lacks that entry, so its yes was not for it")
		}
	}
}

func (d *decoder) noteUnprovenCommit(voters *spec.Config) {
	leader := d.s
	u := unprovenCommit{index: leader.recorded.commit}
	shown, counted := spec.SetOf(leader.id), spec.SetOf(leader.id) // the second by the machine
	for _, s := range d.c.servers {
		var acknowledged uint64
		if s.writes.term == leader.term {
			acknowledged = s.writes.reach
		}
		hidesAnswer := max(s.writes.unansweredIn, s.writes.arrivedIn) >= leader.term // its own lines may lack a yes
		switch {
		case s.end >= u.index, s.recorded.isOutdated, s.hasCompacted, // the last two hide where its log ends
			acknowledged >= u.index && acknowledged != spec.Any: // earlylog.go follows that yes
			shown.Add(s.id)
		case acknowledged == spec.Any, hidesAnswer:
			u.awaited.Add(s.id)
		default:
			continue
		}
		u.mayHold.Add(s.id)
		if shown.Has(s.id) || s.writes.blindYesIn == leader.term {
			counted.Add(s.id)
		}
	}
	showsWrites := conventions.LogsFollowWrites(&d.c.Recording)
	if voters.Quorum(shown) || !voters.Quorum(u.mayHold) || showsWrites && !voters.Quorum(counted) { // the machine can tell
		return
	}
	why := fmt.Sprintf("leader %s committed %d in term %d; no majority has that entry", d.c.NameOf(leader.id), d.l.number[d.l.keyOfCommit()], leader.term)
	if showsWrites {
		d.raise(unproven, why+`, unless an earlier yes was for it; log "matchIndex"`)
		return
	}
	d.c.unproven = u
	d.addExcuse(unproven, conventions.UnprovenCommit, why)
}

// noteBlindYes takes a yes of s in a term, once its line has shown what it can about the habit of the handlers.
func (d *decoder) noteBlindYes(s *server, term uint64, lacksIndex bool) {
	if lacksIndex && !conventions.LogsFollowWrites(&d.c.Recording) {
		s.writes.blindYesIn = term
	}
}
