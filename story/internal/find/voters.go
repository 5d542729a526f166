package find

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/internal/health"
)

// This file lists the members of the cluster at the end of the logs. conditions.go says how each stands, and package health computes
// from that list how many more may fail.
//
// The hard part is to count each server once. Some members have no log, and are known only because others name them. Some logs never
// name their server, because they start late or are empty. We pair the two off, and only the logs that are left over are further members.

// listMembers fills in s.Members, and says how complete that list is. last is nil if the logs give no single line of leaders.
func (q *analysis) listMembers(s *State, members []*server, last *leadership) {
	var named, nameless []*server
	for _, m := range slices.Concat(members, q.onlyNamed) {
		if q.mayBeNamedOtherwise(m) {
			nameless = append(nameless, m)
		} else {
			named = append(named, m)
		}
	}
	writers := q.namelessWriters(s, nameless)
	withoutLog := count(named, func(m *server) bool { return m.log == nil })
	lacksLog := withoutLog > len(writers)
	for _, m := range named {
		member := q.memberAtEnd(s, m)
		if lacksLog && m.log == nil && member.Condition == health.Stores {
			member.Condition = health.Unseen
		}
		s.Members = append(s.Members, member)
	}

	pairs := min(len(writers), withoutLog+count(q.servers, q.isRemovedWithoutLog))
	paired, leftOver := writers[:pairs], writers[pairs:]
	for _, writer := range paired {
		if s.leadsOrIsInTrouble(writer) { // its log knows more than its peers have said
			q.replaceMemberWithoutLog(s, writer)
		}
	}
	s.Members = append(s.Members, leftOver...)

	if last != nil {
		s.Voters = last.voters()
	}
	if q.mayList(members) && q.seemsWhole(s, lacksLog) {
		s.List = health.Presumed
	}
	s.Expected = q.expectedVoters(cmp.Or(s.Voters, len(s.Members)))
}

// mayBeNamedOtherwise reports whether the writer of a log may be a member that the other logs know under another name.
func (q *analysis) mayBeNamedOtherwise(writer *server) bool {
	mayBeIt := func(member *server) bool { return member.log == nil && !writer.complainsOf(member) }
	return writer.isNameless() && slices.ContainsFunc(slices.Concat(q.servers, q.onlyNamed), mayBeIt)
}

// isNameless reports whether a server has a log, and no line of Raft in another one is known to be about it.
func (s *server) isNameless() bool {
	isOfRaft := func(e *event) bool { return e.Group != nil }
	isMentioned := len(s.members) > 0 || len(s.reached) > 0 || s.lost.any(isOfRaft)
	return s.log != nil && !s.hasID && !isMentioned
}

func (s *server) complainsOf(other *server) bool {
	return other.lost.any(func(e *event) bool { return e.by == s })
}

// namelessWriters returns a member for each empty log, and for each of some others. Those that end first come first, so that they
// are paired with the members that are gone.
func (q *analysis) namelessWriters(s *State, nameless []*server) (writers []health.Member) {
	for _, path := range q.emptyLogs() {
		writers = append(writers, health.Member{Name: path, Condition: q.conditionWithoutLog(s)})
	}
	slices.SortStableFunc(nameless, func(a, b *server) int { return cmp.Compare(timeOf(a.log.Last), timeOf(b.log.Last)) })
	for _, m := range nameless {
		writers = append(writers, q.memberAtEnd(s, m))
	}
	return writers
}

// emptyLogs returns the empty files that are named like the logs.
func (q *analysis) emptyLogs() (paths []string) {
	for _, a := range q.basis.List.Of(assume.WroteNothing) {
		paths = append(paths, a.A.Logs...)
	}
	return paths
}

// isRemovedWithoutLog reports whether a former member may be the writer of a nameless log.
func (q *analysis) isRemovedWithoutLog(m *server) bool {
	return m.log == nil && m.removedAt(q.end) && q.formerIDs[m.name].server == ""
}

func (s *State) leadsOrIsInTrouble(m health.Member) bool {
	return m.Name == s.Leader || m.Condition != health.Stores && m.Condition != health.Unseen
}

// replaceMemberWithoutLog puts the writer of a nameless log in the place of a member that it may be: both are away, or neither is.
func (q *analysis) replaceMemberWithoutLog(s *State, writer health.Member) {
	isAway := writer.Condition == health.Absent
	mayBeIt := func(m health.Member) bool {
		hasLog := q.named[m.Name] != nil && q.named[m.Name].log != nil
		return !hasLog && (m.Condition == health.Absent) == isAway
	}
	if k := slices.IndexFunc(s.Members, mayBeIt); k >= 0 {
		s.Members[k] = writer
	} else if !isAway { // otherwise it is the one that was removed
		s.Members = append(s.Members, writer)
	}
}

// mayList reports whether the logs would name every member, and each only once.
func (q *analysis) mayList(members []*server) bool {
	mayMiscount := func(a assume.Assumption) bool { return a.Kind == assume.OneServer || a.Kind == assume.OtherCluster }
	if q.untested || slices.ContainsFunc(q.basis.List.Guesses(), mayMiscount) {
		return false
	}
	mayBeVoter := func(m *server) bool { return !slices.Contains(members, m) && !m.removedAt(q.end) }
	return !q.hasObservers() || q.onlyNamed == nil && !slices.ContainsFunc(q.servers, mayBeVoter)
}

// hasObservers reports whether servers may follow the group without a vote, as Kafka's brokers do.
func (q *analysis) hasObservers() bool { return q.group != nil && q.group.Protocol != nil }

// seemsWhole reports whether nothing suggests a further voter. Two logs are more likely a part of a cluster than all of it. The log of
// a server that is away is often missing.
func (q *analysis) seemsWhole(s *State, lacksLog bool) bool {
	n := len(s.Members)
	switch {
	case s.Voters > 0:
		return s.Voters <= n
	case lacksLog:
		isUnseen := func(m health.Member) bool { return m.Condition == health.Unseen }
		return n >= 3 && n%2 == 1 && !slices.ContainsFunc(s.Members, isUnseen)
	}
	hasLostThird := n == 2 && q.expectedVoters(n) > 0
	return n >= 3 || s.OnlyLeader || hasLostThird
}

// expectedVoters returns one more than there are if the last change has removed a member and left an even number, as autopilot does
// with a server that is down. Otherwise it returns 0.
func (q *analysis) expectedVoters(voters int) int {
	var changes events
	for _, s := range q.servers {
		changes = append(changes, s.members...)
	}
	changes.sort()
	if last := changes.latest(); last != nil && last.removes() && voters%2 == 0 {
		return voters + 1
	}
	return 0
}

func count(servers []*server, is func(*server) bool) (n int) {
	for _, s := range servers {
		if is(s) {
			n++
		}
	}
	return n
}
