package hunt

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/internal/prose"
)

// This file has the faults of a random walk (walk.go): partitions, forced timeouts, late messages and kills. The walker picks them at
// random, or right after a rare event (reactions.go). Their probabilities are in odds.go.

// injector causes one kind of fault at a server. Some choose their server themselves, and ignore the name.
type injector func(w *walker, name string)

func (w *walker) partition(fault string, links ...rule) {
	w.reconnectIsolated()
	w.impose(fault, links...)
	w.healAt = len(w.steps) + int(w.between(8, 80))*len(w.names)
}

func (w *walker) endPartition() {
	w.reconnectIsolated()
	w.heal()
}

// reconnectIsolated ends the isolation of a server. Its state is now as stale as it will get, so it usually gets a client's read first,
// and then a few of the messages that it has missed. If it still acts as leader, it gets old acknowledgements instead. Sometimes it
// gets a stretch of its old input in place of either.
func (w *walker) reconnectIsolated() {
	name := w.isolated
	if w.isolated = ""; name == "" {
		return
	}
	for _, s := range w.servers {
		s.frozen = false
	}
	if w.happens(oddsOfPlainReconnect) {
		return
	}
	w.call(name, read, w.lastKey)
	if !w.Ordered && w.happens(oddsOfEchoAtReconnect) {
		w.echo(name)
		return
	}
	held := slices.DeleteFunc(slices.Clone(w.lost), func(m *message) bool { return m.to != name || m.number < w.heldFrom })
	if w.isLeading(name) { // a message of a later term would make it step down
		held = w.lateFor(name, 0, func(m *message) bool { return m.is(ack, heartbeatAck) && m.agrees })
	}
	held = held[:min(len(held), 1+w.rand.IntN(2*len(w.names)))]
	if w.happens(oddsOfReverseOrder) {
		slices.Reverse(held)
	}
	for _, m := range held {
		if w.perform(m.delivery(), m) && w.happens(oddsOfReadInBetween) {
			w.call(name, read, w.lastKey)
		}
	}
}

func (w *walker) isolate(name string) { w.cutOff(name) }

// cutOff parts a server from the rest, alone or with others, and returns its side.
func (w *walker) cutOff(name string) (side []string) {
	side = []string{name}
	if w.happens(oddsOfCompanyPerServer * float64(len(w.names))) {
		side = append(side, w.besides(name)[:int(w.between(1, float64(len(w.names))/2))]...)
	}
	if voters := w.servers[name].voters; slices.Contains(voters, name) && len(voters) < len(w.names) && w.happens(oddsOfLearnersAsCompany) {
		side = append(w.besides(voters...), name) // the voters need none of them, but it may count them
	}
	fault, links := cutOffText(side), []rule{apart(side...)}
	if w.happens(oddsOfNoInput) {
		fault, links = fmt.Sprintf("%s, and let %s receive nothing", fault, name), append(links, func(m *message) bool { return m.to != name })
	}
	w.partition(fault, links...)
	w.isolated, w.heldFrom = name, w.count
	if w.happens(oddsOfFrozenTimers) {
		for _, member := range side {
			w.servers[member].frozen = true
		}
	}
	if len(w.inFlight) > 0 {
		w.heldFrom = w.inFlight[0].number
	}
	return side
}

// swapSides lets a new leader reach only the server that was cut off. So two minorities get different entries, as in Figure 8 of the
// Raft paper.
func (w *walker) swapSides(leader string) {
	side := []string{leader, w.isolated}
	w.partition(cutOffText(side), apart(side...))
	w.isolated = leader
	w.call(leader, write, w.newKey())
	w.forceTimeout(w.besides(side...)[0])
}

// isolateReceiver cuts off the receiver of the newest message, so that it arrives when the others have gone on.
func (w *walker) isolateReceiver(string) {
	if w.collect(); len(w.inFlight) == 0 {
		return
	}
	name := w.inFlight[len(w.inFlight)-1].to
	w.writes = max(w.writes, 1)
	if w.isolate(name); w.happens(w.odds.crashInOverwrite / 2) {
		w.restart(name)
	}
}

func (w *walker) transferLeadership(name string) {
	if w.transfer(w.leaderOr(name)); w.happens(oddsToIsolateInTransfer) {
		w.isolateReceiver(name)
	}
}

// favourStaleServer lets another server campaign. It prefers the one whose log is of the oldest term, and among those the longest.
func (w *walker) favourStaleServer(name string) {
	w.favourCandidate(slices.MinFunc(w.besides(name, w.leader), func(a, b string) int {
		return cmp.Or(cmp.Compare(w.logs[a].term, w.logs[b].term), cmp.Compare(w.logs[b].index, w.logs[a].index))
	}))
}

func (w *walker) cutRandomLinks(string) { w.partition(w.randomLinks()) }

// timeOutOthers lets some other servers time out. A voter may ignore candidates until it has timed out itself.
func (w *walker) timeOutOthers(name string) {
	for _, other := range w.besides(name)[:1+w.rand.IntN(len(w.names)/2+1)] {
		w.forceTimeout(other)
	}
}

// deposeLeader cuts a leader off while it takes requests, and lets the others elect one that takes fewer.
func (w *walker) deposeLeader(name string) {
	name = w.leaderOr(name)
	side := w.cutOff(name)
	if w.isLeading(name) {
		if w.odds.change > 0 && len(side) >= minVoters && w.happens(oddsToShrinkToOwnSide) {
			w.setVoters(name, side)
		} else if w.happens(w.odds.change) {
			w.changeAtLeader(name)
		}
		writes := int(w.between(1, firstBurst)) - 1
		for range writes {
			w.call(name, write, w.newKey())
		}
		w.writes = 1 + w.rand.IntN(writes+1)
		w.healAt += (writes + 2*w.writes) * len(w.names)
	}
	for _, other := range w.besides(side...)[:1+w.rand.IntN(len(w.names)-len(side))] {
		w.forceTimeout(other)
	}
}

// favourCandidate lets only one server campaign, among a bare majority. Whatever is wrong with its state then reaches the others.
func (w *walker) favourCandidate(name string) {
	side := append(w.besides(name, w.leader)[:len(w.names)/2], name)
	w.partition(fmt.Sprintf("cut %s off, and let only %s campaign", prose.List(side), name), apart(side...), onlyCandidate(name))
	w.forceTimeout(name)
}

func (w *walker) changeAtLeader(name string) { w.changeVoters(w.leaderOr(name)) }

// sendCalls reads the last written key at a server, and makes one more call.
func (w *walker) sendCalls(name string) {
	w.call(name, read, w.lastKey)
	w.callAny(name)
}

func (w *walker) startBurst(string) { w.writes = int(w.between(4, float64(w.burst()))) }

// kill restarts a server. What it has sent may arrive first.
func (w *walker) kill(name string) {
	if w.happens(oddsThatLastWordsArrive) {
		for i := 0; i < len(w.inFlight); i++ {
			if m := w.inFlight[i]; m.from == name && w.isConnected(m) {
				w.deliverNow(take(&w.inFlight, i))
				i--
			}
		}
	}
	if w.restart(name); w.happens(oddsToExposeAfterKill) && !w.servers[name].life.damaged {
		w.exposeState(name)
	}
}

// exposeState makes a restarted server show what it has kept, before a leader can repair it: its vote to earlier candidates, and
// its term and its log in a campaign.
func (w *walker) exposeState(name string) {
	w.repeatVoteRequests(name)
	pick(w.run, []injector{(*walker).forceTimeout, (*walker).forceTimeout, (*walker).favourCandidate, (*walker).deliverLate})(w, name)
}

// repeatVoteRequests lets the candidates of a server's term ask it again, which shows whether it still knows its vote.
func (w *walker) repeatVoteRequests(name string) {
	w.deliverAll(w.lateFor(name, 0, func(m *message) bool { return m.is(ask) && m.term == w.servers[name].term }))
}

// killMany is rare, because a start costs as much as many steps.
func (w *walker) killMany(name string) {
	if w.kill(name); w.happens(oddsToKillOthers) {
		w.restart(w.besides(name)[w.rand.IntN(len(w.names)/2+1):]...)
	}
}
