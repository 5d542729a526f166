package find

import (
	"slices"

	"github.com/tracecheck/tracecheck/internal/health"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// This file gives each member its condition at the end of the logs. The latest evidence decides, whichever log has it.

// memberAtEnd returns how a member stands. The first case that applies wins.
func (q *analysis) memberAtEnd(s *State, m *server) health.Member {
	slowWrite := q.lastingSlowness(m)
	is := func(c health.Condition, why string, at record.Place) health.Member {
		if c == health.Absent && len(m.lost) == 0 && q.basis.Under(at.Ref, s.Elected.Ref).MayInvent() != nil {
			c = health.Unseen // nobody misses it, so that line may be from another cluster
		}
		return health.Member{Name: m.name, Address: q.addressOf[m.name], Condition: c, Why: why, HasSlowDisk: slowWrite != nil, Line: at.Ref}
	}
	if k := slices.IndexFunc(s.Away, func(a Absence) bool { return a.Server == m.name }); k >= 0 {
		return is(health.Absent, string(s.Away[k].Kind), s.Away[k].Since)
	}
	now, unwritten, crashes := q.standingOf(m), q.failsToWrite(m), q.crashLoop(m)
	switch {
	case q.mayBeBackUnseen(m):
		return is(health.Unseen, "", m.log.Last)
	case s.Stranded != nil && slices.Contains(s.Stranded.Lost, m.name):
		return is(health.Silent, "", s.Stranded.Since)
	case (now.Stance == Ended || now.Stance == Idle) && m.answer(timeOf(now.Since).plus(limit.Settling)) == nil: // its start may not be logged
		return is(health.Absent, string(now.Stance), now.Since)
	case unwritten != nil:
		return is(health.Full, unwritten.Complaint.Text, unwritten.Place)
	case now.Stance == Seeking && (s.Leader == "" || isAmong(s.Adrift, m)):
		return is(health.Adrift, "", now.Since)
	case crashes != nil:
		s.Crashes[m.name] = len(crashes)
		return is(health.Crashing, "", crashes[len(crashes)-1].From)
	case slowWrite != nil:
		s.DiskWaits[m.name] = slowWrite.took()
		return is(health.Slow, "", slowWrite.Last)
	case s.Leaderless.Known() && m.log != nil && q.isUnheard(m):
		return is(health.Silent, "", m.log.Last)
	case m.name != s.Leader && q.isUnheard(m):
		return is(health.Unseen, "", record.Place{})
	case m.back != nil && s.Leader == "":
		return is(health.Unseen, "", m.log.Last)
	case !m.isLogged():
		return is(q.conditionWithoutLog(s), "", record.Place{})
	}
	return is(health.Stores, "", m.log.Last)
}

// isUnheard reports whether a server was recently missed or replaced as leader, and has neither answered nor written since.
func (q *analysis) isUnheard(s *server) bool {
	isSilentSince := func(t instant, lag limit.Span) bool {
		isRecent := !q.skewed && q.end.since(t) <= limit.Joining
		hasWritten := s.log != nil && timeOf(s.log.Last) >= t.minus(limit.ClockSlack)
		return isRecent && !hasWritten && s.answer(t.minus(lag)) == nil
	}
	isReplaced := func(o *leadership) bool { return o.next != nil && o.left == nil && isSilentSince(o.next.from.at(), 0) }
	missed := s.lost.where(func(e *event) bool { return !e.by.aloneAt(q.end) && !e.by.isEndingAt(e.at()) }).until()
	return isSilentSince(missed, limit.Quiet) || slices.ContainsFunc(s.leaderships, isReplaced) // a complaint may be about an old request
}

// isEndingAt reports whether a server shuts down at some time. It then loses all its peers, which says nothing about them.
func (s *server) isEndingAt(t instant) bool {
	i := s.absentDuring(t)
	return i != nil && i.Kind == Shutdown
}

// conditionWithoutLog returns the condition of a member that has no log, and of which nobody complains. It counts as working if its
// leader would have logged that it cannot reach it.
func (q *analysis) conditionWithoutLog(s *State) health.Condition {
	leader := q.named[s.Leader]
	hasLeadersLog := leader != nil && leader.log != nil
	if q.system.MissesFollowers() && (q.emptyLogs() == nil || hasLeadersLog) {
		return health.Stores
	}
	return health.Unseen
}

// failsToWrite returns a server's complaint that it cannot write to its disk, if that goes on to the end; or nil. A leader tries
// again and again, so the complaint ends with its cause.
func (q *analysis) failsToWrite(s *server) *record.Moment {
	replicates := func(e *event) bool { return e.Note.Kind == spec.Replicates }
	for _, m := range q.complaints {
		c := m.Complaint
		if s.log == nil || record.WriterOf(c) != s.log || !record.FailsToWrite(&c.Note) {
			continue
		}
		if last := timeOf(c.Until); q.end.since(last) <= limit.Backoff && !s.reached.after(last+1).any(replicates) {
			return m
		}
	}
	return nil
}

// lastingSlowness returns the last line in which a server has waited for its disk for longer than an election timeout, if it has done
// so for a while and up to the end; or nil. Such a server acknowledges too late to keep a leader in office. One slow write is no more
// than a hiccup.
func (q *analysis) lastingSlowness(s *server) *event {
	slow := s.timed.after(s.starts.until()).where(func(e *event) bool { return e.Kind == record.DiskWasSlow && e.took() >= limit.SlowWrite })
	last := slow.latest()
	if last == nil || q.end.since(last.until()) > limit.Quiet+last.took() {
		return nil
	}
	began := last.at().minus(last.took())
	for _, e := range slices.Backward(slow) {
		if began.since(e.until()) > limit.Quiet {
			break
		}
		began = e.at().minus(e.took())
	}
	if last.until().since(began) < limit.Settling {
		return nil
	}
	return last
}

// CrashLoop is the number of crashes at which a server counts as crashing repeatedly.
const CrashLoop = 3

// crashLoop returns the recent crashes of a server that is likely to crash again, or nil. The loop is over once the server has run
// for clearly longer than between its last crashes, or has started with other data.
func (q *analysis) crashLoop(s *server) []*Incident {
	since := max(q.end.minus(limit.Looping), s.timed.where(func(e *event) bool { return e.Kind == record.FoundNoData }).until())
	for _, i := range q.incidents {
		if i.Server == s.name && (i.Kind.Accident() || i.Kind == Suspected) {
			since = max(since, timeOf(i.From))
		}
	}
	crashes := slices.DeleteFunc(slices.Clone(s.absences), func(i *Incident) bool {
		return i.Kind != Down || timeOf(i.From) < since
	})
	if len(crashes) < CrashLoop {
		return nil
	}
	var longestRun limit.Span
	last := crashes[len(crashes)-CrashLoop:]
	for k, crash := range last[1:] {
		longestRun = max(longestRun, timeOf(crash.From).since(timeOf(last[k].To)))
	}
	if q.end.since(s.starts.until()) > longestRun*3/2+limit.Overlooked {
		return nil
	}
	return crashes
}
