package roster

import (
	"bytes"
	"slices"
	"time"

	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
)

// The followers of some systems log no term and no leader. What is left to compare their clocks by are exchanges: messages
// about which both servers write a line at once.
//
//	n2  10:00:33.773  entering candidate state
//	n3  10:00:13.785  rejecting pre-vote request since we have a leader: from=n2
//
// Nothing in these lines says that they are about the same request. So an offset counts only if several pairs agree on it
// closely. One pair can do no more than make equal clocks likely.

// exchanged is the precision of exchanges.
var exchanged = precision{spread: 100 * time.Millisecond, apart: time.Second, moments: 2, sharp: true}

// gossip begins the messages that all members of a Serf pool print alike, such as "EventMemberFailed: n1 10.0.0.1".
var gossip = []byte("EventMember")

// exchange notes one end of an exchange.
func (e *events) exchange(what eventKey, at ingest.Stamp, r role) {
	if at.Time == 0 || len(e.exchanges) == maxEvents {
		return
	}
	if n := len(e.exchanges); n > 0 && e.exchanges[n-1].what == what && at.Time-e.exchanges[n-1].time.Time < int64(exchanged.spread) {
		return // a campaign has several lines
	}
	e.exchanges = append(e.exchanges, event{what: what, time: at, role: r})
}

// seeExchange takes a line. peer is the other server that it names, or empty.
func (e *events) seeExchange(line []byte, a *spec.Action, peer string, at ingest.Stamp) {
	m := &a.Message
	isRejection := a.Kind == spec.Receive && m.Type == spec.AppendEntriesResponse && m.Has&spec.MsgSuccess != 0 && !m.Success
	switch kind := a.Note.Kind; {
	case kind == spec.Campaigns && peer == "", kind == spec.AsksFirst:
		e.exchange(eventKey{kind: asksForVotes}, at, causes)
	case kind == spec.LacksEntry:
		e.exchange(eventKey{kind: catchesUp}, at, causes)
	case peer != "" && (kind == spec.Refuses || kind == spec.LogIsOlder || kind == spec.HearsLeader):
		e.exchange(eventKey{kind: asksForVotes, server: peer}, at, learns)
	case peer != "" && isRejection:
		e.exchange(eventKey{kind: catchesUp, server: peer}, at, learns)
	}
	if i := bytes.Index(line, gossip); i >= 0 {
		message, _, _ := bytes.Cut(line[i:], []byte(`"`)) // it may stand in JSON
		e.exchange(eventKey{kind: gossips, number: hashOf(bytes.TrimSpace(message))}, at, learns)
	}
}

// byExchanges estimates the offset from the exchanges, together with the few other differences that are as sharp.
func (l pair) byExchanges(sharp []difference) estimate {
	p := exchanged
	zero, best, second := p.candidates(slices.SortedFunc(slices.Values(slices.Concat(sharp, l.exchanges)), bySize))
	zero = densest(p.windows(zero.list)) // a second is long enough for campaigns to coincide by chance
	switch {
	case l.shows(p, best, zero, second):
		return best.estimate(p, second)
	case zero.moments >= p.moments && zero.moments >= best.moments:
		return estimate{error: max(zero.error(0, p), best.outweighs(zero)), moments: zero.moments}
	}
	return estimate{disputed: best.moments >= p.moments && best.moments > zero.moments}
}

// byOneExchange is the last resort. The clocks seem equal if the two lines of an exchange coincide. But they may be about
// different messages, so the error has no bound, and these clocks prove nothing.
func (l pair) byOneExchange() estimate {
	if !l.hasCoincidence() {
		return estimate{}
	}
	return estimate{error: unbounded, moments: 1}
}

// unbounded is an error that is longer than any log.
const unbounded = int64(10 * 365 * 24 * time.Hour)

// hasCoincidence reports whether the two lines of some exchange have the same time.
func (l pair) hasCoincidence() bool {
	return slices.ContainsFunc(l.exchanges, func(d difference) bool { return abs(d.size) <= int64(exchanged.spread)+d.grain })
}

// hasStray reports whether a log has a reply to a server, at a time at which that server's own log goes on without such a
// request. own and requests are the exchanges of the two.
func hasStray(own, requests map[eventKey][]event, asker *Server) bool {
	from, to := asker.sum.first.Time, asker.sum.last
	if seen := &asker.sum.events; len(seen.list) == maxEvents || len(seen.exchanges) == maxEvents || !asker.sum.first.HasYear() {
		return false
	}
	for what, replies := range own {
		asked := slices.DeleteFunc(slices.Clone(requests[what]), func(e event) bool { return e.role != causes })
		if len(asked) == 0 { // the key is about another server, or this one does not log its requests
			continue
		}
		for _, reply := range replies {
			at := reply.time.Time
			isNear := func(request event) bool { return abs(at-request.time.Time) <= longestElection }
			if from <= at && at <= to && !slices.ContainsFunc(asked, isNear) {
				return true
			}
		}
	}
	return false
}
