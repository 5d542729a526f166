package hunt

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/internal/stall"
)

// This file tests liveness. Once all faults have ended, the cluster must accept a write, and every voter must catch up. If it does
// not, the run records why in its trace, and stops.

// recover heals everything, and waits until a write succeeds and all members have caught up. A cluster that cannot do that ends
// the run.
func (r *run) recover() {
	r.doing = "healing"
	r.heal()
	if r.awaitRestart(r.names...); r.stopped {
		return
	}
	r.healedAt, r.lastError = len(r.steps), ""
	var applied int64
	for _, s := range r.servers {
		s.replica = replica{heardAt: s.heardAt, requestedAt: s.requestedAt}
		applied = max(applied, s.life.applied)
	}
	r.keepBusy()
	if r.awaitWrite() {
		r.awaitVoters(goal{r.logEnd, applied})
	}
	r.busy = false
}

// recoveryPatience is long, because a leader may back off for many seconds from a follower that was gone.
func (r *run) recoveryPatience() time.Duration { return max(r.timeouts(30), 15*time.Second) }

func (r *run) awaitWrite() bool {
	healed, patience := r.lastID, r.recoveryPatience()
	hasWritten := func() bool { return r.lastWrite > healed }
	if r.until(patience/2, hasWritten) {
		return true
	}
	halfway := r.count
	if r.until(patience/2, hasWritten) || r.stopped {
		return !r.stopped
	}
	answer := "No write got an answer"
	if r.lastError != "" {
		answer = "The last error that a client got was " + r.lastError
	}
	seen, lookAt := r.stallSince(halfway).explain()
	if silent := slices.DeleteFunc(slices.Clone(r.voters()), func(name string) bool { return !r.isSilent(r.servers[name]) }); len(silent) > 0 {
		seen += ". Nothing comes from " + prose.List(silent)
	}
	r.stalled = true
	r.giveUp("no progress after healing: no write succeeded in %v. %s. %s. Look at %s", patience.Round(time.Second), seen, answer, lookAt)
	return false
}

func (r *run) isSilent(s *server) bool { return r.now()-s.heardAt > r.recoveryPatience()/2 }

// goal is how far each member must come.
type goal struct{ matched, applied int64 }

// approach is how near a member has come to the goal. Each new value counts as progress, and restarts the wait for that member.
type approach struct {
	member                   *server
	matched, applied, probed int64
}

func (r *run) hasReached(s *server, g goal) bool {
	hasApplied := s.life.applied >= g.applied
	if s.name == r.leader {
		return hasApplied || !r.leadersShowApplied
	}
	return s.answers > 0 && s.matched >= g.matched && (hasApplied || !r.followersShowApplied)
}

// awaitVoters waits until every voter has reached the goal. It keeps waiting for one that makes any progress, since a leader may
// move nextIndex back by only one entry in each heartbeat.
func (r *run) awaitVoters(g goal) {
	if !r.acknowledges {
		r.cannotRead("a write has succeeded, but no message was recognised as the reply to an AppendEntries")
	}
	began, patience := r.now(), r.recoveryPatience()
	done, since := map[*server]bool{}, map[approach]time.Duration{}
	lagging := func() (behind []*server) {
		for _, name := range r.voters() {
			s := r.servers[name]
			if r.hasReached(s, g) {
				done[s], s.excused = true, false
			}
			if !done[s] {
				behind = append(behind, s)
			}
		}
		return behind
	}
	for !r.until(r.timeouts(1), func() bool { return len(lagging()) == 0 }) && !r.stopped {
		for _, s := range lagging() {
			at := approach{s, min(s.matched, g.matched), min(s.life.applied, g.applied), s.probed}
			since[at] = cmp.Or(since[at], r.now())
			progress := r.progressOf(s, g, r.now()-began)
			way, overdue := howStuck(progress), r.now() >= since[at]+patience
			if r.hides(way.rule) && (overdue || s.excused || way == repeatsSnapshot) {
				done[s], s.excused = true, true
			} else if overdue {
				r.record.event(map[string]any{"stuck": s.name, "how": way.how, "why": r.whyStuck(s, progress, r.now()-began)})
				r.stalled, r.stopped = true, true
				return
			}
		}
	}
}

// stuck is a way in which a member does not catch up, as a trace names it, with the rule that reports it.
type stuck struct{ how, rule string }

var (
	staysSilent     = stuck{"silent", "member-silent"}
	staysBehind     = stuck{"behind", "member-behind"}
	repeatsSnapshot = stuck{"snapshot", "snapshot-repeated"}
)

// progressOf describes a member that has not reached the goal.
func (r *run) progressOf(s *server, g goal, waited time.Duration) *stall.Progress {
	const often = 5
	p := &stall.Progress{Newest: g.matched, Offered: s.offered, Matched: s.matched, Committed: g.applied, Applied: s.life.applied, Snapshot: s.snapshotAt}
	p.Overdue[stall.SendsNothing] = r.isSilent(s)
	p.Overdue[stall.RepeatsSnapshot] = s.snapshotsRun >= often
	p.Overdue[stall.DoesNotApply] = true // if nothing else keeps it from the goal
	if s.name != r.leader {
		p.Overdue[stall.Unasked] = min(r.now()-s.requestedAt, waited) > r.recoveryPatience()/2
		p.Overdue[stall.Rejects] = s.answers == 0
		p.Overdue[stall.Lags] = s.matched < g.matched
	}
	return p
}

func howStuck(p *stall.Progress) stuck {
	switch {
	case p.Overdue[stall.SendsNothing]:
		return staysSilent
	case p.Overdue[stall.RepeatsSnapshot]:
		return repeatsSnapshot
	}
	return staysBehind
}

func (r *run) whyStuck(s *server, p *stall.Progress, waited time.Duration) string {
	d, _ := p.Diagnose()
	return fmt.Sprintf("server %s %s, although the network has been whole for %v, and %s leads term %d", s.name, d.Seen, waited.Round(time.Second), r.leader, r.term)
}

// finish ends a run with a healed cluster, and reads all that was ever written.
func (r *run) finish() {
	const tries = 5
	r.due, r.unread = 0, r.tried
	for range tries {
		r.recover()
		r.sleep(0.3) // until the last calls are answered
		if r.readBack() {
			return
		}
	}
	r.giveUp("key %d could not be read back from a healed cluster, in %d tries. The last error was: %s",
		slices.Index(r.unread[:], true), tries, cmp.Or(r.lastError, "no answer"))
}
