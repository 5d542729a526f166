package plain

import (
	"cmp"
	"fmt"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// Many programs log each request except their heartbeats. A request without entries does not rule that out, since etcd-io/raft sends
// both. This file finds the commit index that only such a heartbeat explains. The machine then infers what each follower was told.

// hiddenCommit is the first commit index that we have explained so.
type hiddenCommit struct {
	server   spec.ID
	index    uint64
	isUntold bool // its next request has not brought that index either
}

// followHiddenHeartbeat takes an index that the current server has committed.
func (d *decoder) followHiddenHeartbeat(index uint64) {
	s, e := d.s, &d.l.event
	if index <= max(s.commit, s.told.allowed) || !d.holds(conventions.CommitRequests) && s.told.awaited == 0 {
		return
	}
	isRequest := e.Step == names.AppendEntries && !e.Response // that line shows what its server is told
	if isRequest && index > s.told.awaited || e.Step == names.Restart {
		return
	}
	switch isExplained := d.hasHiddenHeartbeat(index); {
	case isExplained != spec.Holds && index > s.told.awaited && d.mayBeRelayed(index):
		d.doubtRelayedCommit(index)
	case isExplained == spec.Fails:
		return
	case s.role == spec.Leader: // the machine has already limited what it knew at its win
		if e.Step == names.Apply && index <= s.inherited {
			d.guess(conventions.CommitRequests.Guess())
		}
		return
	case isExplained == spec.Unknown && index <= s.told.awaited: // its next request decides
		return
	case isExplained == spec.Unknown:
		d.doubtHiddenCommit(hiddenCommit{server: s.id, index: index})
	case !isRequest: // otherwise it is as likely that this request has had too much effect
		conventions.Settle(&d.c.Recording, d.earlyCommit())
		d.c.hiddenCommit = cmp.Or(d.c.hiddenCommit, hiddenCommit{server: s.id, index: index})
	}
	d.learn(conventions.CommitRequests, false)
}

const hiddenHeartbeat = "hidden heartbeat"

func (d *decoder) doubtHiddenCommit(c hiddenCommit) {
	d.raise(hiddenHeartbeat, fmt.Sprintf("%s commits entry %d, and no request on its lines lets it; log each heartbeat", d.c.NameOf(c.server), c.index))
}

// hasHiddenHeartbeat says whether a heartbeat without a line explains that index.
func (d *decoder) hasHiddenHeartbeat(index uint64) spec.Truth {
	s, t, step := d.s, d.s.told, d.l.event.Step
	follows := s.role < spec.Candidate && d.leaderOf(s.term) != nil
	mayBeEarlier := t.shownIn <= t.matchedIn && !d.l.has(names.Commit) // it may have got one before it left that leader
	wasReachable := follows || mayBeEarlier
	isMatched := index <= t.matched
	mayChangeCommit := step == names.AdvanceCommit || step == names.Apply || index <= t.awaited || d.isRecorded()
	leader := d.leaderOf(t.matchedIn)
	leaderLacksIt := leader != nil && leader.leads(t.matchedIn) && leader.commit < index
	switch {
	case d.c.showsHeartbeats, index > d.shared().committed, !d.c.WholeRun, !d.c.isReadFromStart:
		return spec.Fails
	case !follows && t.shownIn == s.term: // it had less when it entered this term
		return spec.Fails
	case isMatched && mayChangeCommit && !leaderLacksIt && wasReachable: // the entry is committed, and the server has it
		return spec.Holds
	case isMatched && (mayChangeCommit || !d.c.showsEmptyRequests): // the step on this line may as well have changed the index
		return spec.Unknown
	case index <= t.commit: // to take leaderCommit beyond the entries of its request is a common fault
		return spec.Fails
	case d.c.showsEmptyRequests: // one of those would have matched the entry, and its commit would have had a line
		return spec.Fails
	}
	return spec.Unknown
}

// noteHeartbeat takes a request that has arrived. A heartbeat with a line ends the excuse, unless the next request to that server brings its index.
func (d *decoder) noteHeartbeat(x *exchange) {
	m, hidden := &d.s.request, &d.c.hiddenCommit
	isEmpty := x.request == spec.AppendEntriesRequest && d.l.event.Receives && m.Has&spec.MsgEntries != 0 && m.Entries == 0
	d.c.showsEmptyRequests = d.c.showsEmptyRequests || isEmpty
	d.c.showsHeartbeats = d.c.showsHeartbeats || x.request == spec.HeartbeatRequest
	if hidden.server == d.s.id && !hidden.isUntold && x.keyOfAsker() == names.Leader {
		if hidden.isUntold = hidden.index > d.s.told.allowed; !hidden.isUntold {
			*hidden = hiddenCommit{}
			conventions.Settle(&d.c.Recording, hiddenHeartbeat)
		}
	}
	if x.request == spec.HeartbeatRequest && hidden.index != 0 {
		d.doubtHiddenCommit(*hidden)
	}
}
