package hunt

import "github.com/tracecheck/tracecheck/cmd/tracecheck/internal/script"

// This file has the probabilities of a random walk, the kind of run that chooses every step at random (walk.go). They were tuned on Rafts
// with planted bugs. `make hunt-yield` measures the effect of a change.

// odds are those that each walk draws for itself, because no one mixture of faults suits all bugs. 0 turns a fault off.
type odds struct {
	fault        float64 // of a fault in any step
	reaction     float64 // of a fault right after a rare event
	anotherFault float64 // of a further fault right after one

	call         float64 // of a client's call, when no message is in flight
	earlyTimeout float64 // that a server times out ahead of its turn, when no message is in flight
	read         float64 // that a follower is asked for a key that was just written. 0 also turns off the reads at new leaders
	change       float64 // that a call is a change of the voters
	transfer     float64 // that a call is a transfer of the leadership

	crashInOverwrite float64 // that a server is killed while it replaces entries, or just after it has relied on its term or its vote
	crashUnsynced    float64 // that a server is killed if it speaks before it has synced

	loss      float64 // that a message is lost
	duplicate float64 // that a lost or delivered message arrives later
	late      float64 // that a server gets old messages when it has changed
	reorder   float64 // that a message overtakes others; at a tenth of that, a client or a timer acts before the messages arrive
}

// The shares of the walks that have some kind of fault at all.
const (
	walksWithChanges       = 0.7
	walksWithTransfers     = 0.35
	walksWithKills         = 0.7
	walksWithUnsyncedKills = 0.5
	walksWithReads         = 0.6 // a Raft that reads through its log never shows a leader without an entry of its own in those
)

// The odds that are the same in every walk.
const (
	oddsToPickLeader      = 0.4 // as the target of a fault or a call
	oddsToSkipFault       = 0.7 // that a fault is skipped while a server is isolated
	oddsToContinueBurst   = 0.9
	oddsOfNewReaction     = 0.3 // that an event gets other faults than it got the last time
	oddsToReadAtOldLeader = 0.6 // when another server has answered a client
	oddsToSwapSides       = 0.3 // when the majority has elected a leader

	oddsOfCompanyPerServer  = 0.12 // that a server is not cut off alone
	oddsOfLearnersAsCompany = 0.5  // that it is cut off with all servers that do not vote
	oddsOfNoInput           = 0.15 // that it does not even hear its own side
	oddsOfFrozenTimers      = 0.6  // while it is cut off
	oddsToShrinkToOwnSide   = 0.6  // that a leader which is cut off tries to make its side the voters

	oddsOfPlainReconnect  = 0.25 // that an isolated server gets neither a read nor old messages first
	oddsOfEchoAtReconnect = 0.3  // see [walker.echo]
	oddsOfReverseOrder    = 0.3  // of those old messages
	oddsOfReadInBetween   = 0.3  // after each of them

	oddsOfEcho         = 0.5 // after a read at a deposed leader
	oddsToHoldReadOpen = 0.7 // see [walker.holdReadOpen]

	oddsToIsolateInTransfer = 0.5
	oddsOfOneLateKind       = 0.6  // see [walker.deliverLate]
	oddsThatLastWordsArrive = 0.7  // before their sender is killed
	oddsToExposeAfterKill   = 0.4  // see [walker.exposeState]
	oddsToKillOthers        = 0.25 // together with one server
)

func (r *run) drawOdds() (o odds) {
	o.fault = r.between(0.01, 0.1) / float64(len(r.names))
	o.reaction = r.between(0.03, 0.5)
	o.anotherFault = r.between(0.15, 0.6)
	o.call = r.between(0.3, 0.9)
	o.earlyTimeout = r.between(0.01, 0.3)
	if r.mayCommand(script.SetVoters) && r.happens(walksWithChanges) {
		o.change = r.between(0.1, 0.6)
		o.reaction /= 2 // a leader takes no change before it has committed an entry
	}
	if r.mayCommand(script.Transfer) && r.happens(walksWithTransfers) {
		o.transfer = r.between(0.05, 0.3)
	}
	if r.PowerLoss && r.happens(walksWithUnsyncedKills) {
		o.crashUnsynced = r.between(0.3, 1)
	}
	if !r.Ordered {
		o.loss = r.between(0.001, 0.2)
		o.duplicate = r.between(0.002, 0.1)
	}
	if r.happens(walksWithReads) {
		o.read = r.between(0.1, 0.6)
	}
	o.late = r.between(0.05, 0.8)
	o.reorder = r.between(0.02, 1)
	return o
}
