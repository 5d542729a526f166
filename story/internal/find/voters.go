package find

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/internal/health"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// This file lists the members of the cluster at the end of the logs, each with its condition, such as working, down or unknown. Package
// health computes from that list how many more may fail.
//
// The hard part is to count each server once. Some members are known only because others name them, and some logs never name their
// own server. Such a member and such a log may well be the same server.

// listMembers fills in s.Members, and says how complete that list is. last is nil if the logs give no single line of leaders.
//
// A log that starts late may never name its writer, and that of a quiet or dead server is empty. So a member that only the others
// name is taken for the writer of such a log, as far as there are any. Those that end first stand for the members that are gone.
func (q *analysis) listMembers(s *State, members []*server, last *leadership) {
	var named, nameless []*server
	for _, m := range slices.Concat(members, q.onlyNamed) {
		mayBeIt := func(other *server) bool { return other.log == nil && !m.complainsOf(other) }
		if m.isNameless() && slices.ContainsFunc(slices.Concat(q.servers, q.onlyNamed), mayBeIt) {
			nameless = append(nameless, m)
		} else {
			named = append(named, m)
		}
	}
	slices.SortStableFunc(nameless, func(a, b *server) int { return cmp.Compare(a.log.Last.Time, b.log.Last.Time) })
	var files []health.Member // one for each such log
	for _, path := range q.emptyLogs() {
		files = append(files, health.Member{Name: path, Condition: q.conditionWithoutLog(s)})
	}
	for _, m := range nameless {
		files = append(files, q.memberAtEnd(s, m))
	}
	unlogged := count(named, func(m *server) bool { return m.log == nil })
	lacksLog := unlogged > len(files)
	for _, m := range named {
		member := q.memberAtEnd(s, m)
		if lacksLog && m.log == nil && member.Condition == health.Stores {
			member.Condition = health.Unseen
		}
		s.Members = append(s.Members, member)
	}
	removed := count(q.servers, func(m *server) bool { return m.log == nil && m.removedAt(q.end) && q.formerIDs[m.name].server == "" })
	q.addFiles(s, files, unlogged+removed)
	if last != nil {
		s.Voters = last.voters()
	}
	if q.mayList(members) && q.seemsWhole(s, lacksLog) {
		s.List = health.Presumed
	}
	s.Expected = q.expectedVoters(cmp.Or(s.Voters, len(s.Members)))
}

// seemsWhole reports whether nothing suggests a further voter. Two logs are more likely a part of a cluster than all of it. The log of
// a server that is away is often missing.
func (q *analysis) seemsWhole(s *State, lacksLog bool) bool {
	n := len(s.Members)
	switch {
	case s.Voters > 0:
		return s.Voters <= n
	case lacksLog:
		return n >= 3 && n%2 == 1 && !slices.ContainsFunc(s.Members, func(m health.Member) bool { return m.Condition == health.Unseen })
	}
	return n >= 3 || s.OnlyLeader || n == 2 && q.expectedVoters(n) > 0
}

func (s *server) complainsOf(other *server) bool {
	return slices.ContainsFunc(other.lost, func(e *event) bool { return e.by == s })
}

// addFiles adds the writers of some logs, except for the first few, which are listed already under other names. One of those that
// leads or is in trouble takes the place of a member of which nothing is known.
func (q *analysis) addFiles(s *State, files []health.Member, listed int) {
	isLike := func(file health.Member) func(health.Member) bool {
		return func(m health.Member) bool {
			return (q.named[m.Name] == nil || q.named[m.Name].log == nil) && (m.Condition == health.Absent) == (file.Condition == health.Absent)
		}
	}
	for k, file := range files {
		isPlain := file.Name != s.Leader && (file.Condition == health.Stores || file.Condition == health.Unseen)
		switch same := slices.IndexFunc(s.Members, isLike(file)); {
		case k < listed && isPlain:
		case k < listed && same >= 0:
			s.Members[same] = file
		case k >= listed || file.Condition != health.Absent: // otherwise it is the one that was removed
			s.Members = append(s.Members, file)
		}
	}
}

func count(servers []*server, is func(*server) bool) (n int) {
	for _, s := range servers {
		if is(s) {
			n++
		}
	}
	return n
}

// isNameless reports whether a server has a log, and no line of Raft in another one is known to be about it.
func (s *server) isNameless() bool {
	isOfRaft := func(e *event) bool { return e.Group != nil }
	return s.log != nil && !s.hasID && len(s.members)+len(s.reached) == 0 && !slices.ContainsFunc(s.lost, isOfRaft)
}

// emptyLogs returns the empty files that are named like the logs.
func (q *analysis) emptyLogs() (paths []string) {
	for _, a := range q.basis.List.Of(assume.WroteNothing) {
		paths = append(paths, a.A.Logs...)
	}
	return paths
}

// mayList reports whether the logs would name every member, and each only once.
func (q *analysis) mayList(members []*server) bool {
	mayMiscount := func(a assume.Assumption) bool { return a.Kind == assume.OneServer || a.Kind == assume.OtherCluster }
	if q.untested || slices.ContainsFunc(q.basis.List.Guesses(), mayMiscount) {
		return false
	}
	isBeside := func(m *server) bool { return !slices.Contains(members, m) && !m.removedAt(q.end) }
	return !q.hasObservers() || q.onlyNamed == nil && !slices.ContainsFunc(q.servers, isBeside)
}

// hasObservers reports whether servers may follow the group without a vote, as Kafka's brokers do.
func (q *analysis) hasObservers() bool { return q.group != nil && q.group.Protocol != nil }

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
	case (now.Stance == Ended || now.Stance == Idle) && m.answer(now.Since.Time+int64(limit.Settling)) == nil: // its start may not be logged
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
	isSilentSince := func(t int64, lag limit.Span) bool {
		hasWritten := s.log != nil && s.log.Last.Time >= t-int64(limit.ClockSlack)
		return !q.skewed && limit.Span(q.end-t) <= limit.Joining && !hasWritten && s.answer(t-int64(lag)) == nil
	}
	isReplaced := func(o *leadership) bool { return o.next != nil && o.left == nil && isSilentSince(o.next.from.Time, 0) }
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
		goesOn := limit.Span(q.end-c.Until.Time) <= limit.Backoff && !slices.ContainsFunc(s.reached.after(c.Until.Time+1), replicates)
		if s.log != nil && record.WriterOf(c) == s.log && record.FailsToWrite(&c.Note) && goesOn {
			return m
		}
	}
	return nil
}

// expectedVoters returns one more than there are if the last change has removed a member and left an even number, as autopilot does
// with a server that is down. Otherwise it returns 0.
func (q *analysis) expectedVoters(voters int) int {
	var changes events
	for _, s := range q.servers {
		changes = append(changes, s.members...)
	}
	if changes.sort(); voters%2 == 0 && len(changes) > 0 && changes[len(changes)-1].removes() {
		return voters + 1
	}
	return 0
}
