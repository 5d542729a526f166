package hunt

import (
	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/power"
	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/script"
)

// reactions let a walk cause a fault at a server just when that has done something rare, such as winning an election or replacing
// entries. Such moments are dangerous, and too short to be hit by chance.
type reactions struct {
	received    *message          // in the current step; nil if that is no delivery
	logs        map[string]tail   // by server
	votedIn     map[string]uint64 // by server: the highest term in which it has campaigned or granted a vote
	followedIn  map[string]uint64 // by server: the highest term in which it has accepted a request of a leader
	hasLed      map[*life]bool
	seen        map[eventKind]int
	usualFaults map[eventKind][]injector // what this walk did the last time, since many bugs need the same fault several times
}

// tail is how far a server has sent or accepted entries, and under the leader of which term.
type tail struct {
	index int64
	term  uint64
}

// overlaps reports whether a request of a later leader begins before the end of the log, so that it may replace entries.
func (t tail) overlaps(m *message) bool { return m.term > t.term && m.index < t.index }

// eventKind is what a step has in common with similar ones. The walk counts them to see which are rare.
type eventKind struct {
	got, sent string // the kinds of messages
	agrees    bool

	leads, reconfigures, answers bool   // it has begun to lead, has begun to use other voters, or has answered a client
	grows, overlaps              bool   // it has got new entries, or a new leader's entries where it had some
	shortens                     bool   // those end before its own did
	refusesRival                 bool   // it has refused a candidate in a term in which it has voted
	follows, hasVoted            bool   // it has accepted its first request of a term's leader, and had voted in that term
	hasLedBefore                 bool   // it begins to lead, or its entries overlap, and it has led before in this life
	unsynced                     string // see [power.Disk.Unsynced]
}

// changesServer reports whether old messages mean something else after the step; see late.go.
func (h eventKind) changesServer() bool {
	campaigns, installs := h.sent == ask.String(), h.got == snapshot.String()
	return campaigns || h.leads || h.overlaps || installs
}

func newReactions() reactions {
	return reactions{
		logs: map[string]tail{}, votedIn: map[string]uint64{}, followedIn: map[string]uint64{}, hasLed: map[*life]bool{},
		seen: map[eventKind]int{}, usualFaults: map[eventKind][]injector{},
	}
}

// stepAndReact takes an ordinary step. The rarer such a step has been, the likelier a fault follows.
func (w *walker) stepAndReact() {
	const rareShare, firstSteps = 0.007, 120 // at the start everything is new, but not rare
	for _, name := range w.names {
		if l := w.servers[name].life; l.damaged {
			l.damaged = false
			w.exposeState(name)
		}
	}
	w.collect()
	name, h := w.observeStep()
	if w.collect(); h == (eventKind{}) {
		return
	}
	w.readWhereStale(name, h)
	w.seen[h]++
	rarity := min(rareShare*float64(len(w.steps)+firstSteps)/float64(w.seen[h]), 1)
	// With three servers, the new leader and the isolated server would be a majority.
	maySwapSides := w.isolated != "" && w.isolated != name && len(w.names) > 3
	switch {
	case h.unsynced != "" && w.happens(w.odds.crashUnsynced*rarity/float64(1+w.losses)):
		w.kill(name)
	case h.leads && h.hasLedBefore && w.happens(w.odds.late):
		w.misleadLeader(name)
	case h.leads && maySwapSides && w.happens(oddsToSwapSides):
		w.swapSides(name)
	case h.follows && !h.hasVoted && w.happens(w.odds.crashInOverwrite):
		w.restart(name)
		w.forceTimeout(name) // before a vote or an entry can store its term
	case h.follows && h.hasVoted && w.happens(w.odds.late):
		w.repeatVoteRequests(name)
	case h.refusesRival && w.happens(w.odds.crashInOverwrite*rarity):
		w.restart(name)
		w.repeatVoteRequests(name)
	case h.shortens && w.happens(w.odds.crashInOverwrite):
		w.kill(name)
		w.servers[name].life.damaged = true
	case h.overlaps && h.hasLedBefore && w.happens(w.odds.reaction):
		w.favourStaleServer(name)
	case h.changesServer() && w.happens(w.odds.late*rarity):
		w.deliverLate(name)
	case !w.skipsFault() && w.happens(w.odds.reaction*rarity*rarity):
		if w.usualFaults[h] == nil || w.happens(oddsOfNewReaction) {
			w.usualFaults[h] = w.drawFaults()
		}
		w.injectFaults(name, w.usualFaults[h])
	}
}

// cutPowerInSnapshot may let a server lose power while it installs a snapshot, which takes several file operations.
func (w *walker) cutPowerInSnapshot(m *message) {
	const operations = 8
	odds := w.odds.crashInOverwrite
	if !w.logs[m.to].overlaps(m) {
		odds /= 8 // a snapshot that replaces no entries is less dangerous
	}
	if m.is(snapshot) && w.happens(odds) {
		w.perform(script.Step{Do: script.CutPower, Server: m.to, Seed: w.newSeed(), Cut: &power.Cut{Later: 1 + w.rand.IntN(operations)}}, nil)
	}
}

// observeStep takes one step, and returns its server and its kind. The kind is zero if nothing of note has followed.
func (w *walker) observeStep() (name string, h eventKind) {
	leaders, reconfigured, operations := w.leaders, w.reconfigured, w.operations
	w.received = nil
	name = w.step()
	h = eventKind{leads: w.leaders > leaders, reconfigures: w.reconfigured > reconfigured, answers: w.operations > operations}
	if len(w.outbox) > 0 {
		w.observeSend(name, pick(w.run, w.outbox), &h)
	}
	l := w.servers[name].life
	h.hasLedBefore = w.hasLed[l] && (h.leads || h.overlaps)
	w.hasLed[l] = w.hasLed[l] || l.leads
	if w.odds.crashUnsynced > 0 && h != (eventKind{}) && !w.stopped {
		h.unsynced = l.Disk().Unsynced()
	}
	return name, h
}

// observeSend adds to the kind of a step what one of the messages that the server has sent shows of its log.
func (w *walker) observeSend(name string, m *message, h *eventKind) {
	h.sent, h.agrees = m.name.Kind, m.agrees
	switch {
	case m.is(ask, vote) && m.agrees:
		w.votedIn[name] = max(w.votedIn[name], m.term)
	case m.is(vote):
		h.refusesRival = w.votedIn[name] == m.term
	case m.is(ack) && m.agrees && m.term > w.followedIn[name]:
		w.followedIn[name] = m.term
		h.follows, h.hasVoted = true, w.votedIn[name] == m.term
	}
	if accepts := m.is(ack, installed) && m.agrees; accepts && w.received != nil {
		m = w.received // the request says which entries the server has taken
	}
	bringsEntries := m.is(replicate) && m.entries > 0 || m.is(snapshot)
	if !bringsEntries {
		return
	}
	had, isReceived := w.logs[name], m == w.received
	h.grows, h.overlaps = m.end() > had.index, had.overlaps(m)
	h.shortens = isReceived && h.overlaps && m.end() < had.index
	if h.grows || h.overlaps {
		w.logs[name] = tail{m.end(), m.term}
	}
	if isReceived && m.is(snapshot) {
		h.got = m.name.Kind // some Rafts answer it like entries
	}
}
