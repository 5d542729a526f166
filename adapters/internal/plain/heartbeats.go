package plain

import (
	"fmt"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// Many programs log each request except their heartbeats. A request without entries does not rule that out, since etcd-io/raft sends
// both. This file finds the commit index that only such a heartbeat explains. The machine then infers what each follower was told.

// followHiddenHeartbeat takes an index that the current server has committed.
func (d *decoder) followHiddenHeartbeat(index uint64) {
	s, e := d.s, d.l.event
	if index <= max(s.commit, s.told.allowed) || !d.holds(conventions.CommitRequests) && s.told.awaited == 0 {
		return
	}
	isRequest := e.Step == names.AppendEntries && !e.Response // that line shows what its server is told
	if isRequest && index > s.told.awaited || e.Step == names.Restart {
		return
	}
	if s.role == spec.Leader { // the machine has already limited what it knew at its win
		if e.Step == names.Apply && index <= s.inherited && d.hasHiddenHeartbeat(index) == spec.Holds {
			d.guess(conventions.CommitRequests.Guess())
		}
		return
	}
	switch d.hasHiddenHeartbeat(index) {
	case spec.Fails:
		return
	case spec.Unknown:
		d.raise("hidden heartbeat", fmt.Sprintf("%s commits entry %d, and no request on its lines lets it; log the heartbeats too", d.c.NameOf(s.id), index))
	case spec.Holds:
		if !isRequest { // otherwise it is as likely that this request has had too much effect
			conventions.Settle(&d.c.Recording, d.earlyCommit())
		}
	}
	d.learn(conventions.CommitRequests, false)
}

// hasHiddenHeartbeat says whether a heartbeat without a line explains that index.
func (d *decoder) hasHiddenHeartbeat(index uint64) spec.Truth {
	t, step := d.s.told, d.l.event.Step
	isMatched := index <= t.matched && (t.matchedIn == d.s.term || index > t.commit)
	mayChangeCommit := step == names.AdvanceCommit || step == names.Apply || index <= t.awaited || d.isRecorded()
	leader := d.leaderOf(t.matchedIn)
	leaderLacksIt := leader != nil && leader.leads(t.matchedIn) && leader.commit < index
	switch {
	case d.c.showsHeartbeats, index > d.shared().committed, !d.c.WholeRun, !d.c.isReadFromStart:
		return spec.Fails
	case isMatched && mayChangeCommit && !leaderLacksIt: // the entry is committed, and the server has it
		return spec.Holds
	case isMatched: // the step on this line may as well have changed the index, or only an earlier leader can have sent it
		return spec.Unknown
	case index <= t.commit: // to take leaderCommit beyond the entries of its request is a common fault
		return spec.Fails
	case d.c.showsEmptyRequests: // one of those would have matched the entry
		return spec.Fails
	}
	return spec.Unknown
}

// noteHeartbeat takes a request that has arrived.
func (d *decoder) noteHeartbeat(x exchange) {
	m := &d.s.request
	isEmpty := x.request == spec.AppendEntriesRequest && d.l.event.Receives && m.Has&spec.MsgEntries != 0 && m.Entries == 0
	d.c.showsEmptyRequests = d.c.showsEmptyRequests || isEmpty
	d.c.showsHeartbeats = d.c.showsHeartbeats || x.request == spec.HeartbeatRequest
}
