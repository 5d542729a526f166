package kraftcheck

import (
	"cmp"
	"math"
	"slices"
)

// outlook is what the later lines of a controller say about its present state.
type outlook struct {
	maxEpoch      uint64 // of its last record; a later one would contradict a request that it sends or grants
	votersOffset  uint64 // of the last record of voters that it logs before its next transition
	grantsPreVote bool   // before its next transition, so it has not fetched yet
	restarts      bool   // its next transition is a start
	version       int    // of its running process; 0 if no line shows it
}

// outlooks returns, for each event, the outlook of its server after it.
func outlooks(events []Event) []outlook {
	after, ahead := make([]outlook, len(events)), map[int]outlook{}
	requested := lastEpochsOfRequests(events)
	for n, e := range slices.Backward(events) {
		o, isKnown := ahead[e.Server]
		if !isKnown {
			o = outlook{maxEpoch: math.MaxUint64, votersOffset: e.VotersOffset}
		}
		o.version = cmp.Or(e.Version, o.version)
		after[n] = o
		if e.To != nil {
			o.votersOffset, o.grantsPreVote, o.restarts = e.VotersOffset, false, e.Action == "Start"
		}
		if e.Action == "Start" {
			o.version = 0
		}
		if r := e.Request; r != nil {
			o.maxEpoch, o.grantsPreVote = min(o.maxEpoch, r.LastEpoch), o.grantsPreVote || r.PreVote
		}
		if last, isShown := requested[n]; isShown {
			o.maxEpoch = last
		}
		ahead[e.Server] = o
	}
	return after
}

// lastEpochsOfRequests returns the epoch of a candidate's last record, by the event at which it stood. Only its voters log that.
func lastEpochsOfRequests(events []Event) map[int]uint64 {
	lastEpochs, sentAt := map[int]uint64{}, map[Request]int{}
	for n, e := range events {
		if e.To != nil && (e.To.Role == "Candidate" || e.To.Role == "Prospective") {
			sentAt[Request{Candidate: e.Server, Epoch: e.To.Epoch, PreVote: e.To.Role == "Prospective"}] = n
		}
		if r := e.Request; r != nil {
			if at, isSent := sentAt[Request{Candidate: r.Candidate, Epoch: r.Epoch, PreVote: r.PreVote}]; isSent {
				lastEpochs[at] = max(lastEpochs[at], r.LastEpoch) // an earlier request of that epoch may arrive late
			}
		}
	}
	return lastEpochs
}
