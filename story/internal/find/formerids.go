package find

import (
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// This file joins the ids of a server that was replaced under its own name, and has kept its log. Each id is a member that is added and
// removed, but one server has led, crashed and answered under all of them.

// formerID is an id that was removed, and whose log goes on under another one.
type formerID struct {
	server string  // the name of that log's server
	until  instant // when it was removed or the server took the next id, whichever came first
}

// formerIDs returns them by their labels.
func formerIDs(w *record.Watch) map[string]formerID {
	removed := firstRemovals(w)
	all := make(map[string]formerID)
	if w.SharedLog() || len(removed) == 0 {
		return all
	}
	writers := make(map[*record.Process]string)
	for _, s := range w.Observations() {
		before, now := writers[s.Log], w.Label(s.By)
		if now == "" || now == before {
			continue
		}
		writers[s.Log] = now
		name := w.NameOfLog(s.Log)
		if at, isRemoved := removed[before]; isRemoved && record.BareName(before) == record.BareName(name) {
			all[before] = formerID{name, min(at.minus(limit.ClockSlack), timeOf(s.Place))}
		}
	}
	for _, p := range w.Logs() { // a log that starts late may have no line of Raft under the former id
		for label, at := range removed {
			if _, known := all[label]; !known && record.BareName(label) == w.NameOfLog(p) {
				all[label] = formerID{w.NameOfLog(p), at.minus(limit.ClockSlack)}
			}
		}
	}
	for _, p := range w.Logs() { // an id under which a log ends is still in use
		delete(all, w.NameOfLog(p))
	}
	return all
}

// firstRemovals returns when a line first removes each member.
func firstRemovals(w *record.Watch) map[string]instant {
	first := make(map[string]instant)
	for _, s := range w.Observations() {
		if s.Kind != record.Removed {
			continue
		}
		if member := w.Label(s.Peer); member != "" && (first[member] == 0 || timeOf(s.Place) < first[member]) {
			first[member] = timeOf(s.Place)
		}
	}
	return first
}

// peerOf returns the name of the server that a line is about. A change of members is about the id.
func (q *analysis) peerOf(s *record.Observation) string {
	label := q.label(s.Peer)
	former, isFormer := q.formerIDs[label]
	if !isFormer || timeOf(s.Place) >= former.until || s.Kind == record.Added || s.Kind == record.Removed {
		return label
	}
	return former.server
}

// hasRunAs reports whether a member is a server, under its last id or a former one.
func (q *analysis) hasRunAs(s *server, member string) bool {
	return member == s.name || q.formerIDs[member].server == s.name
}
