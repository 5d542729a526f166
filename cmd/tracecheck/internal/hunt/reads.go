package hunt

import "slices"

// A bug in reads shows only if a client asks a server for a key that it lacks, and the server then believes that it may answer. This file
// has the parts of a random walk (walk.go) that bring both about. They read the last written key at the servers that may not have it,
// give a deposed leader its old confirmations again, and keep a reader behind while the others hold elections.

// readers is what a walk remembers of those reads.
type readers struct {
	lastWriteRead int               // the latest [clients.lastWrite] that reads have followed
	askedIn       map[string]uint64 // by server: the term of the cluster when the server was last asked as one of an earlier term
}

// readWhereStale follows a step of a server with reads.
func (w *walker) readWhereStale(name string, h eventKind) {
	if h.answers && name != w.isolated && w.isLeading(w.isolated) && w.happens(oddsToReadAtOldLeader) {
		w.readAtDeposedLeader(w.isolated)
	}
	if w.odds.read == 0 {
		return
	}
	if h.leads { // it may not know yet what its predecessor has committed
		w.call(name, read, w.lastKey)
	}
	if w.lastWrite > w.lastWriteRead {
		w.lastWriteRead = w.lastWrite
		for _, other := range w.besides(name, w.leader) {
			w.readAfterWrite(other)
		}
	}
}

// readAfterWrite may read at a server that has not confirmed the last write. One of an earlier term is asked at least once.
func (w *walker) readAfterWrite(name string) {
	isBehind := w.servers[name].term < w.term
	isFirst := isBehind && w.askedIn[name] < w.term
	if !isFirst && !w.happens(w.odds.read) {
		return
	}
	if isBehind {
		w.askedIn[name] = w.term
	}
	if w.isLeading(name) {
		w.readAtDeposedLeader(name)
		return
	}
	c := w.call(name, read, w.lastKey)
	mayAskDeposedLeader := isFirst && w.isLeading(w.isolated) && w.isolated != w.leader
	if mayAskDeposedLeader && !w.Ordered && w.happens(oddsToHoldReadOpen) {
		w.holdReadOpen(c)
	}
}

// readAtDeposedLeader reads at a server that still acts as leader, and gives it a reason to believe that it is.
func (w *walker) readAtDeposedLeader(name string) {
	c := w.call(name, read, w.lastKey)
	if !c.done && !w.Ordered && w.happens(oddsOfEcho) {
		w.echo(name)
	}
	w.forceTimeout(name) // its next heartbeat may confirm the read
}

// echo gives a server a stretch of the input of its term again, in the old order. So a request comes with the answers that once
// followed it. Each kind of message is equally likely to begin the stretch, so that rare kinds get their turn.
func (w *walker) echo(name string) {
	const longestPerServer = 8
	term := w.servers[name].term
	input := w.since(0, func(m *message) bool { return m.to == name && m.term <= term && w.mayArrive(m) })
	first := slices.IndexFunc(input, func(m *message) bool { return m.term == term })
	if first < 0 {
		return
	}
	input = input[first:]

	var kinds []string
	positions := map[string][]int{}
	for i, m := range input {
		if positions[m.name.Kind] == nil {
			kinds = append(kinds, m.name.Kind)
		}
		positions[m.name.Kind] = append(positions[m.name.Kind], i)
	}
	input = input[pick(w.run, positions[pick(w.run, kinds)]):]
	w.deliverAll(input[:min(len(input), longestPerServer*len(w.names))])
}

// messagesPerRound limits how many messages each server gets between two heartbeats of [walker.settleUntil].
const messagesPerRound = 20

// holdReadOpen keeps a follower behind while its read waits, perhaps at the deposed leader. That leader catches up, and is elected
// again. A read that has survived those elections with its old state now comes due.
func (w *walker) holdReadOpen(c *call) {
	deposed := w.isolated
	withoutEntries := func(m *message) bool { return m.to != c.Server || m.entries == 0 && !m.is(snapshot) }
	w.settle(messagesPerRound)
	if c.done {
		return
	}
	w.partition("hold back entries from "+c.Server+", whose read is open", withoutEntries)
	w.settleUntil(func() bool { return c.done || !w.isLeading(deposed) && w.servers[deposed].matched >= w.logEnd })
	if c.done {
		return
	}
	w.partition("let only "+deposed+" campaign", withoutEntries, onlyCandidate(deposed))
	for _, other := range w.besides(deposed, w.leader) { // a voter may ignore candidates until it has timed out itself
		w.forceTimeout(other)
	}
	w.forceTimeout(deposed)
	w.settleUntil(func() bool { return c.done })
}

// settleUntil lets the leader send a few rounds of heartbeats without any fault, or fewer if a condition holds.
func (w *walker) settleUntil(holds func() bool) {
	const rounds = 3
	for range rounds {
		if w.settle(messagesPerRound); holds() {
			return
		}
		w.forceTimeout(w.leader)
	}
	w.settle(messagesPerRound)
}
