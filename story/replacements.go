package story

import "slices"

// This file tells a server that has lost its data from one that is replaced, and so is meant to start empty.

// joinsAnew reports whether an incarnation that finds no data is that of a new member. had shows that the server had data
// in one of the earlier ones.
func (q *analysis) joinsAnew(s *server, had *event, l *incarnation, earlier []*incarnation) bool {
	if q.removedBefore(s, l.start) || q.newMember(s, had, l.find(foundNoData)) {
		return true
	}
	former := q.lastMember(earlier)
	return former != nil && former != s && q.retiredBefore(former, l.start)
}

// removedBefore reports whether a server may have been no member when it started.
func (q *analysis) removedBefore(s *server, start *event) bool {
	return slices.ContainsFunc(s.members, func(e *event) bool {
		justBefore := start.proof.Time-int64(joining) <= e.Time && e.Time <= start.Time
		return e.removes() && (justBefore || q.unordered(e, start))
	})
}

// unordered reports whether the times of two lines do not say which came first.
func (q *analysis) unordered(a, b *event) bool { return q.skewed || !q.compared(a.by, b.by) }

// retiredBefore reports whether an id that its server no longer has may have been removed before a start. A line that only
// replays the removal does not say when that was.
func (q *analysis) retiredBefore(former *server, start *event) bool {
	k := slices.IndexFunc(former.members, (*event).removes)
	return k >= 0 && (q.unordered(former.members[k], start) || former.members[k].Time <= start.Time || former.members[k].replayed())
}

// replacedAfter reports whether a server was removed after a line of its own, and then added again under any id.
func (q *analysis) replacedAfter(s *server, line *event) bool {
	changes := slices.Clone(s.members.after(line.Time))
	if former := q.memberOf(line); former != nil && former != s {
		changes = append(changes, former.members.after(line.Time)...)
		changes.sort()
	}
	changes = slices.DeleteFunc(changes, (*event).replayed)
	k := slices.IndexFunc(changes, (*event).removes)
	return k >= 0 && slices.ContainsFunc(changes[k:], func(e *event) bool { return e.kind == added })
}

func (e *event) removes() bool { return e.kind == removed }

// memberOf returns the member as which a server has written a line, or nil if the line does not say. That is another server
// than e.by if the log goes on under a new id.
func (q *analysis) memberOf(e *event) *server { return q.named[q.label(e.observation.by)] }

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
