package find

import (
	"slices"

	"github.com/tracecheck/tracecheck/internal/health"
	"github.com/tracecheck/tracecheck/internal/lists"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// This file finds the network links that are still broken when the logs end, for package health. A server misses a peer if it logs that
// it cannot reach it. A link counts as cut if such lines are recent, have lasted for a while, and no contact or restart has followed.
// etcd logs no contact if its streams survive the cut, so a vote over the link counts too, and so does the end of its probes' complaints.

// listCuts adds the links that are broken at the end to s.Cuts. In most systems only a leader or a candidate talks to its peers,
// so their logs say nothing of the link between two followers.
func (q *analysis) listCuts(s *State) {
	if !q.system.MissesPeers() || q.skewed {
		return
	}
	for _, by := range q.servers {
		contacts := slices.DeleteFunc(slices.Clone(by.timed), func(e *event) bool { return e.Note.Kind != spec.CannotReach && e.Kind != record.ReachedPeer })
		for _, ofLink := range lists.GroupBy(contacts, func(e *event) string { return q.peerOf(e.Observation) }) {
			if peer := q.peerOf(ofLink[0].Observation); peer != "" && q.isCutAtEnd(by, ofLink) {
				s.Cuts = append(s.Cuts, health.Cut{From: by.name, To: peer})
			}
		}
	}
	logs := count(q.servers, (*server).isLogged) + len(q.emptyLogs())
	s.SeesLinks = logs >= len(s.Members)-1 // each link is seen from either end
}

// isCutAtEnd takes the lines in which a server has reached or missed one peer, and reports whether it still misses it.
func (q *analysis) isCutAtEnd(by *server, lines events) bool {
	reached := events(slices.DeleteFunc(slices.Clone(lines), func(e *event) bool { return e.Kind != record.ReachedPeer }))
	since := max(by.starts.until(), reached.until())
	if peer := lines[0].peer; peer != nil {
		if peer.removedAt(q.end) {
			return false
		}
		since = max(since, peer.starts.until())
	}
	missed := lines.after(since + 1)
	if len(missed) == 0 {
		return false
	}
	last := missed.until()
	if peer := lines[0].peer; peer != nil && max(q.lastAnswer(by, peer), q.lastAnswer(peer, by)) > last {
		return false
	}
	isRecent := q.end.since(last) <= missed.longestPause()
	lasts := last.since(missed[0].at()) >= limit.Settling
	// A time-out has lasted for seconds by itself. Soon after a contact, it may be that of an older connection.
	timesOut := last.since(since) > limit.Settling && slices.ContainsFunc(missed, func(e *event) bool { return e.Note.Cause == spec.TimedOut })
	return isRecent && (lasts || timesOut)
}

// longestPause returns how soon the next complaint about a link would follow these, if it were still cut.
func (all events) longestPause() limit.Span {
	if slices.ContainsFunc(all, func(e *event) bool { return e.Note.Repeats }) {
		return limit.Retrying
	}
	return limit.Probing
}

// lastAnswer returns when a server last got a vote, or the refusal of one, from a peer. It is 0 if its log shows none.
func (q *analysis) lastAnswer(by, peer *server) (t instant) {
	if by.log == nil {
		return 0
	}
	for from, line := range by.log.Answers {
		if q.label(from) == peer.name {
			t = max(t, timeOf(line))
		}
	}
	return t
}

// beginsWithTimeOut reports whether the first line of the logs comes with the time-out of a link that has carried nothing for seconds.
func (q *analysis) beginsWithTimeOut(first record.Place) bool {
	isTimeOut := func(e *event) bool { return e.Note.Kind == spec.CannotReach && e.Note.Cause == spec.TimedOut }
	hasOne := func(s *server) bool {
		return slices.ContainsFunc(s.timed.between(timeOf(first), timeOf(first).plus(limit.Waking)), isTimeOut)
	}
	return q.system.MissesPeers() && slices.ContainsFunc(q.servers, hasOne)
}
