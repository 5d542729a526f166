package find

import (
	"slices"

	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// This file tells a server that has lost its data from one that is replaced, and so is meant to start empty.

// joinsAnew reports whether an incarnation that finds no data is that of a new member. had shows that the server had data
// in one of the earlier ones.
func (q *analysis) joinsAnew(s *server, had *event, l *incarnation, earlier []*incarnation) bool {
	if l.isTakenForOldMember() {
		return false
	}
	if q.removedBefore(s, l.start) && !s.isRemovedAfterContact(l) || q.newMember(s, had, l.find(record.FoundNoData)) {
		return true
	}
	former := q.lastMember(earlier)
	isReplaced := former != nil && former != s && q.retiredBefore(former, l.start)
	return isReplaced || q.mayBeReplacedUnseen(had, l)
}

// mayBeReplacedUnseen reports whether a server starts in its old group under a new id, and no other log would show the removal of
// the old one. Its own log shows that only once it has caught up.
func (q *analysis) mayBeReplacedUnseen(had *event, l *incarnation) bool {
	before, now := had.Observation.By, l.find(record.FoundNoData).Observation.By
	if now.Group != before.Group {
		return false
	}
	isWitness := func(s *server) bool { return s != l.start.by && s.runsAt(l.start.at(), l.start.at()) }
	return had.by == l.start.by && q.label(before) != q.label(now) && !slices.ContainsFunc(q.servers, isWitness)
}

// isTakenForOldMember reports whether a leader expects an incarnation to have entries that it had acknowledged. It expects none
// of a new member, so this needs no other log.
func (l *incarnation) isTakenForOldMember() bool { return l.find(record.LogLost) != nil }

// removedBefore reports whether a server may have been no member when it started.
func (q *analysis) removedBefore(s *server, start *event) bool {
	return slices.ContainsFunc(s.members, func(e *event) bool {
		justBefore := timeOf(start.Proof).minus(limit.Joining) <= e.at() && e.at() <= start.at()
		return e.removes() && (justBefore || q.unordered(e, start))
	})
}

// isRemovedAfterContact reports whether a leader sends entries to an incarnation, and only later removes its server for good.
// Nobody replicates to a server that is no member, so this order needs no clocks that were compared.
func (s *server) isRemovedAfterContact(l *incarnation) bool {
	k := slices.IndexFunc(l.events, func(e *event) bool { return e.Note.Kind == spec.LacksEntry })
	first := slices.IndexFunc(s.members, (*event).removes)
	if k < 0 || first < 0 || s.members[first].at() <= l.events[k].at() {
		return false
	}
	return !slices.ContainsFunc(s.members[first:], func(e *event) bool { return e.Kind == record.Added })
}

// otherMemberRemoved returns a member that was removed just before a start and that the lines know only by its id, or "". It is a guess
// that this is not the server that starts: logs that begin late often lack the line that ties an id to its server.
func (q *analysis) otherMemberRemoved(start *event) string {
	for _, member := range q.servers {
		if member.log != nil || len(member.own) > 0 || !q.removedBefore(member, start) {
			continue
		}
		if called := member.members[0].Observation.Peer; called.ID == spec.Nil || called.Group.NameOf(called.ID) == member.name {
			return member.name
		}
	}
	return ""
}

// stillMember returns the guess that a server had not been removed before a start, unless another one still counts on it then.
// The removal may be older than the logs, or stand in one that is not among them.
func (q *analysis) stillMember(s *server, start *event) assume.List {
	from, to := min(timeOf(start.Proof), start.at()).minus(limit.ClockSlack), start.at().plus(limit.Joining)
	if k := slices.IndexFunc(s.members.between(start.at(), to), func(e *event) bool { return e.Kind == record.Added && !e.replayed() }); k >= 0 {
		to = s.members.between(start.at(), to)[k].at() - 1
	}
	vouches := func(e *event) bool { return e.countsOnPeer() && q.showsChanges(e.by, start) }
	if slices.ContainsFunc(slices.Concat(s.lost.between(from, to), s.reached.between(from, to), s.errors.between(from, to)), vouches) {
		return nil
	}
	return assume.List{{Kind: assume.StillMember}}
}

// showsChanges reports whether the logs would show a change of members around a start, given that of a witness. In some systems
// only the leader logs one.
func (q *analysis) showsChanges(witness *server, start *event) bool {
	leads := slices.ContainsFunc(witness.leaderships, func(o *leadership) bool { return o.heldAt(start.at()) })
	return leads || !slices.ContainsFunc(q.servers, func(s *server) bool { return s.log == nil && len(s.own) == 0 })
}

// countsOnPeer reports whether a line about a peer takes it for a member. A server that was removed may still ask for votes.
func (e *event) countsOnPeer() bool {
	return !slices.Contains([]spec.NoteKind{spec.Refuses, spec.LogIsOlder, spec.HearsLeader}, e.Note.Kind)
}

// unordered reports whether the times of two lines do not say which came first.
func (q *analysis) unordered(a, b *event) bool { return q.skewed || !q.compared(a.by, b.by) }

// retiredBefore reports whether an id that its server no longer has may have been removed before a start. A line that only
// replays the removal does not say when that was.
func (q *analysis) retiredBefore(former *server, start *event) bool {
	k := slices.IndexFunc(former.members, (*event).removes)
	return k >= 0 && (q.unordered(former.members[k], start) || former.members[k].at() <= start.at() || former.members[k].replayed())
}

// replacedAfter reports whether a server was removed after a line of its own, and then added again under any id.
func (q *analysis) replacedAfter(s *server, line *event) bool {
	var changes events
	for _, member := range q.servers {
		if q.hasRunAs(s, member.name) || member == q.memberOf(line) {
			changes = append(changes, member.members.after(line.at())...)
		}
	}
	changes.sort()
	changes = slices.DeleteFunc(changes, (*event).replayed)
	k := slices.IndexFunc(changes, (*event).removes)
	return k >= 0 && slices.ContainsFunc(changes[k:], func(e *event) bool { return e.Kind == record.Added })
}

func (e *event) removes() bool { return e.Kind == record.Removed }

// memberOf returns the member as which a server has written a line, or nil if the line does not say. That is another server
// than e.by if the log goes on under a new id.
func (q *analysis) memberOf(e *event) *server { return q.named[q.label(e.Observation.By)] }

// lastMember returns the member as which a server has last run in some incarnations, or nil.
func (q *analysis) lastMember(incarnations []*incarnation) *server {
	for _, l := range slices.Backward(incarnations) {
		for _, e := range slices.Backward(l.events) {
			if member := q.memberOf(e); member != nil {
				return member
			}
		}
	}
	return nil
}
