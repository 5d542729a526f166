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

// removedBefore reports whether a server was no member when it started. If the clocks disagree, any removal may have come
// before the start.
func (q *analysis) removedBefore(s *server, start *event) bool {
	changes := s.members.between(start.proof.Time-int64(joining), start.Time)
	if q.skewed {
		changes = s.members
	}
	return slices.ContainsFunc(changes, (*event).removes)
}

// retiredBefore reports whether an id that its server no longer has may have been removed before a start. A line that only
// replays the removal does not say when that was.
func (q *analysis) retiredBefore(former *server, start *event) bool {
	k := slices.IndexFunc(former.members, (*event).removes)
	return k >= 0 && (q.skewed || former.members[k].Time <= start.Time || former.members[k].replayed())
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
