package plain

import (
	"fmt"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// A leader counts copies to find its commit index. The machine allows a count that has had no line, or that a late answer has lowered.
// This file doubts the commits that need one of those, if the lines speak against it.

// testCommitter doubts a commit of a leader that has resigned or restarted. The machine would assume that it has counted before that.
// It may read back an earlier index, but not under an action that only leaders take in a log with their requests.
func (d *decoder) testCommitter(c spec.State) {
	s := d.s
	hasRestarted := s.role == spec.Follower && s.commit == 0 && s.led == c.CurrentTerm && s.led != 0
	readBack := d.shared().committed
	if d.c.hasSent(spec.AppendEntriesRequest) && !d.use.ofFollowers {
		readBack = 0
	}
	readsBack := c.CommitIndex <= max(readBack, min(s.loadedCommit, s.highestCommit))
	hasResigned := s.resignedIn != 0 && s.resignedIn == c.CurrentTerm && s.role == spec.Follower
	countsAfterRestart := hasRestarted && !readsBack
	countsAfterResign := hasResigned && c.CommitIndex > max(d.shared().committed, d.c.sentCommit)
	if d.isAction() && (countsAfterRestart || countsAfterResign) {
		d.raise("late commit", fmt.Sprintf("%s advances its commit index in term %d, which it no longer leads", d.c.NameOf(s.id), s.led))
	}
}

// testFormerCount doubts a former leader that is the first to commit an index, on the line of a request that does not allow it. The machine would
// assume that it has counted while it led, but an earlier line of this term has shown less.
func (d *decoder) testFormerCount(index uint64) {
	l, s := d.l, d.s
	if index <= d.shared().committed || s.led == 0 || s.led >= s.term || s.told.shownIn != s.term {
		return
	}
	isUntold := l.event.Receives && l.has(names.LeaderCommit) && index > max(d.position(names.LeaderCommit), s.told.allowed)
	if isUntold && d.isAction() && d.knowsOrder() && d.holds(conventions.CommitRequests) {
		d.raise("late commit", fmt.Sprintf("%s commits entry %d, which no leader has told it, and it no longer leads term %d", d.c.NameOf(s.id), index, s.led))
	}
}

// testRecount doubts a leader that lowers its commit index, if no answer has shown its matchIndex. The machine would take any of them for a late one.
func (d *decoder) testRecount(c *spec.State) {
	s := d.s
	falls := has(c, spec.HasCommit) && c.CommitIndex < s.commit && s.commitTerm == c.CurrentTerm && s.leads(c.CurrentTerm)
	if falls && d.isAction() && !d.holds(conventions.Acks) && !d.allowsFallingCommits() {
		d.raise("falling commit", fmt.Sprintf(`the commit index of leader %s falls, and no line shows a late answer; log "matchIndex", or allow it with commitMayFall`,
			d.c.NameOf(s.id)))
	}
}
