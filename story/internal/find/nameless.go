package find

import (
	"slices"

	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// A log that starts late may never name its server, while the others know that server only by its id or its address:
//
//	n3.log  14:03:58.747  received terminated signal, shutting down
//	n1.log  14:03:58.749  lost the connection with peer 5783384be9eeae8f
//
// If the others begin to miss exactly one member without a log just as such a log shuts down, the two are one server.

// identifyNamelessLogs makes each such member an earlier name of the server of that log.
func (q *analysis) identifyNamelessLogs(w *record.Watch) {
	if q.skewed {
		return
	}
	type pair struct{ log, member string }
	isWriter, firstMissed := map[string]bool{}, map[string]instant{}
	mentions, ended := map[pair]bool{}, map[string]instant{}
	for _, log := range w.Logs() {
		isWriter[w.NameOfLog(log)] = true
	}
	for _, o := range w.Observations() {
		writer, peer := w.NameOfLog(o.Log), w.Label(o.Peer)
		if o.Kind != record.NamedError { // that may be about its own port
			mentions[pair{writer, peer}] = true
		}
		if o.Kind == record.LostPeer && firstMissed[peer] == 0 && w.Knows(o.Peer) {
			firstMissed[peer] = timeOf(o.Place)
		}
		if (o.Kind == record.ShutDown || o.Kind == record.Died) && !o.Log.HasStepped() {
			ended[writer] = timeOf(o.Place)
		}
	}
	var matches []pair
	for log, end := range ended {
		for member, since := range firstMissed {
			mayBeIt := member != "" && !isWriter[member] && !mentions[pair{log, member}]
			isKnown := firstMissed[log] != 0 // the others miss it under the name of its log
			if mayBeIt && !isKnown && since.distanceTo(end) <= limit.ClockSlack {
				matches = append(matches, pair{log, member})
			}
		}
	}
	for _, match := range matches {
		competes := func(other pair) bool {
			return other != match && (other.log == match.log || other.member == match.member)
		}
		if !slices.ContainsFunc(matches, competes) {
			q.formerIDs[match.member] = formerID{server: match.log, until: forever}
		}
	}
}
