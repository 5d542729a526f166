package find

import (
	"slices"

	"github.com/tracecheck/tracecheck/internal/health"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

func (q *analysis) memberAtEnd(s *State, m *server) health.Member {
	is := func(c health.Condition, why string, at record.Place) health.Member {
		if c == health.Absent && len(m.lost) == 0 && q.basis.Under(at.Ref, s.Elected.Ref).MayInvent() != nil {
			c = health.Unseen // nobody misses it, so that line may be from another cluster
		}
		return health.Member{Name: m.name, Condition: c, Why: why, Line: at.Ref}
	}
	if k := slices.IndexFunc(s.Away, func(a Absence) bool { return a.Server == m.name }); k >= 0 {
		return is(health.Absent, string(s.Away[k].Kind), s.Away[k].Since)
	}
	switch now, unwritten := q.standingOf(m), q.failsToWrite(m); {
	case s.Stranded != nil && slices.Contains(s.Stranded.Lost, m.name):
		return is(health.Silent, "", s.Stranded.Since)
	case (now.Stance == Ended || now.Stance == Idle) && m.answer(timeOf(now.Since).plus(limit.Settling)) == nil: // its start may not be logged
		return is(health.Absent, string(now.Stance), now.Since)
	case unwritten != nil:
		return is(health.Full, unwritten.Complaint.Text, unwritten.Place)
	case now.Stance == Seeking && (s.Leader == "" || isAmong(s.Adrift, m)):
		return is(health.Adrift, "", now.Since)
	case s.Leaderless.Known() && m.log != nil && q.isUnheard(m):
		return is(health.Silent, "", m.log.Last)
	case m.name != s.Leader && q.isUnheard(m):
		return is(health.Unseen, "", record.Place{})
	case m.log == nil:
		return is(q.conditionWithoutLog(s), "", record.Place{})
	}
	return is(health.Stores, "", m.log.Last)
}

// isUnheard reports whether a server was recently missed or replaced as leader, and has neither answered nor written since.
func (q *analysis) isUnheard(s *server) bool {
	isSilentSince := func(t instant, lag limit.Span) bool {
		hasWritten := s.log != nil && timeOf(s.log.Last) >= t.minus(limit.ClockSlack)
		return !q.skewed && q.end.since(t) <= limit.Joining && !hasWritten && s.answer(t.minus(lag)) == nil
	}
	isReplaced := func(o *leadership) bool { return o.next != nil && o.left == nil && isSilentSince(o.next.from.at(), 0) }
	missed := slices.DeleteFunc(slices.Clone(s.lost), func(e *event) bool { return e.by.aloneAt(q.end) }).until()
	return isSilentSince(missed, limit.Quiet) || slices.ContainsFunc(s.leaderships, isReplaced) // a complaint may be about an old request
}

// conditionWithoutLog returns the condition of a member that has no log, and of which nobody complains. It counts as working if its
// leader would have logged that it cannot reach it.
func (q *analysis) conditionWithoutLog(s *State) health.Condition {
	if leader := q.named[s.Leader]; q.system.MissesFollowers() && (q.emptyLogs() == nil || leader != nil && leader.log != nil) {
		return health.Stores
	}
	return health.Unseen
}

// failsToWrite returns a server's complaint that it cannot write to its disk, if that goes on to the end; or nil. A leader tries
// again and again, so the complaint ends with its cause.
func (q *analysis) failsToWrite(s *server) *record.Moment {
	for _, m := range q.complaints {
		c := m.Complaint
		replicates := func(e *event) bool { return e.Note.Kind == spec.Replicates }
		goesOn := q.end.since(timeOf(c.Until)) <= limit.Backoff && !slices.ContainsFunc(s.reached.after(timeOf(c.Until)+1), replicates)
		if s.log != nil && record.WriterOf(c) == s.log && record.FailsToWrite(&c.Note) && goesOn {
			return m
		}
	}
	return nil
}
