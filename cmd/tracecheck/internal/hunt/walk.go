package hunt

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/script"
)

// This file has the random walk, one of the ways to drive a run. Each turn delivers or loses a message, makes a client's call, or lets
// time pass, and sometimes injects a fault. injectors.go has the faults, odds.go the probabilities, reactions.go the faults that
// follow a rare event, and reads.go the reads that may be stale.

// walker chooses each step of a run at random. It needs the virtual clock, because it does not wait for timers.
type walker struct {
	*run
	inFlight []*message // oldest first
	lost     []*message // they may still arrive, or arrive again
	isolated string     // the server that the current network partition cuts off; empty if there is none
	heldFrom int        // the number of the oldest message that was in flight when it began
	healAt   int        // the step at which the network becomes whole
	writes   int        // how many more the current burst has

	injectors []injector // those of this walk; a frequent one is listed several times
	odds      odds
	reactions
	readers
}

// A walk has about stepsPerServer steps for each server. A restart costs as much time as restartSteps of them.
const stepsPerServer, restartSteps = 400, 20

func (r *run) walk() {
	w := newWalker(r)
	r.note("walk at random")
	for turns := 0; turns+restartSteps*r.kills < stepsPerServer*len(r.names) && !r.stopped; turns++ {
		r.elapsed += latency
		if len(r.steps) >= w.healAt {
			w.endPartition()
		}
		if !w.skipsFault() && r.happens(w.odds.fault) {
			w.injectFaults(w.anyServer(), w.drawFaults())
		}
		w.stepAndReact()
	}
	r.outbox = w.inFlight
	r.finish()
}

func newWalker(r *run) *walker {
	w := &walker{run: r, reactions: newReactions(), odds: r.drawOdds()}
	w.askedIn = map[string]uint64{}
	o := &w.odds
	// Each walk leaves out some faults altogether, and favours others.
	offer := func(possible bool, injectors ...injector) {
		for _, s := range injectors {
			if possible {
				w.injectors = append(w.injectors, slices.Repeat([]injector{s}, pick(r, []int{0, 0, 1, 2, 4}))...)
			}
		}
	}
	w.injectors = []injector{(*walker).isolate, (*walker).deposeLeader}
	offer(true, (*walker).isolateReceiver, (*walker).favourStaleServer, (*walker).cutRandomLinks, (*walker).timeOutOthers)
	offer(true, (*walker).deposeLeader, (*walker).favourCandidate, (*walker).sendCalls, (*walker).deliverLate)
	offer(mayCompact(r), (*walker).startBurst)
	kills := r.Durable && r.happens(walksWithKills)
	if kills {
		o.crashInOverwrite = r.between(0.2, 0.9)
	}
	offer(kills, (*walker).kill, (*walker).killMany)
	offer(kills && r.PowerLoss, (*walker).cutPower, (*walker).cutPower)
	offer(r.mayCommand(script.Transfer), (*walker).transferLeadership)
	offer(o.change > 0, (*walker).changeAtLeader, (*walker).changeAtLeader)
	return w
}

// anyServer prefers the leader.
func (w *walker) anyServer() string {
	if w.leader != "" && w.happens(oddsToPickLeader) {
		return w.leader
	}
	return pick(w.run, w.names)
}

// isLeading reports whether a server has last acted as a leader, perhaps of an old term.
func (w *walker) isLeading(name string) bool { return name != "" && w.servers[name].life.leads }

func (w *walker) leaderOr(name string) string {
	if w.isLeading(name) {
		return name
	}
	return cmp.Or(w.leader, name)
}

// skipsFault reports whether to skip a fault. While a server is cut off, most are skipped, so that the others get ahead of it.
func (w *walker) skipsFault() bool { return w.isolated != "" && w.happens(oddsToSkipFault) }

func (w *walker) drawFaults() (drawn []injector) {
	for drawn == nil || w.happens(w.odds.anotherFault) {
		drawn = append(drawn, pick(w.run, w.injectors))
	}
	return drawn
}

func (w *walker) injectFaults(name string, faults []injector) {
	for _, inject := range faults {
		inject(w, name)
		w.collect()
	}
}

// collect puts new messages in flight.
func (w *walker) collect() { w.inFlight, w.outbox = append(w.inFlight, w.outbox...), nil }

// step does what a cluster does between faults, and returns the server.
func (w *walker) step() (name string) {
	if len(w.lost) > 0 && w.happens(w.odds.duplicate) {
		return w.deliverNow(take(&w.lost, w.recentPosition(len(w.lost))))
	}
	// Clients and timers seldom come while messages are in flight.
	for len(w.inFlight) > 0 && !w.happens(w.odds.reorder/10) {
		m := w.nextInFlight()
		if m.from == m.to || w.isConnected(m) && !w.happens(w.odds.loss) {
			return w.deliverNow(m)
		}
		w.lost = append(w.lost, m)
	}
	leaderIsReachable := w.leader != w.isolated
	switch name = w.anyServer(); {
	case w.writes > 0 && leaderIsReachable && w.isLeading(w.leader) && w.happens(oddsToContinueBurst):
		name = w.leader
		for range 1 + w.rand.IntN(4) {
			w.call(name, write, w.newKey())
			w.writes--
		}
		if w.happens(w.odds.change) {
			w.changeAtLeader(name)
		}
	case leaderIsReachable && w.isLeading(w.leaderOr(name)) && w.happens(w.odds.call):
		if w.happens(w.odds.change) {
			name = w.leaderOr(name)
			change := (*walker).changeAtLeader
			pick(w.run, []injector{change, change, change, (*walker).deposeLeader})(w, name)
		} else if w.isolated == "" && w.happens(w.odds.transfer) {
			w.transferLeadership(name)
		} else {
			w.callAny(name)
		}
	case w.happens(w.odds.earlyTimeout):
		w.forceTimeout(name)
	default:
		if name = w.passTime(); !w.isLeading(w.leader) {
			w.healAt -= 5 * len(w.names) // elections that nobody can win show little
		}
	}
	return name
}

func (w *walker) isConnected(m *message) bool { return w.passes == nil || w.passes(m) }

// settle delivers the messages in flight that can arrive, and those that follow from them, up to some number for each server.
func (w *walker) settle(perServer int) {
	for range perServer * len(w.names) {
		if w.collect(); len(w.inFlight) == 0 {
			return
		}
		if m := take(&w.inFlight, 0); w.isConnected(m) {
			w.perform(m.delivery(), m)
		}
	}
}

// recentPosition returns a position in a list, more often one near its end.
func (w *walker) recentPosition(length int) int {
	return max(length-int(w.between(1, float64(length+1))), 0)
}

func take(from *[]*message, i int) *message {
	m := (*from)[i]
	*from = slices.Delete(*from, i, i+1)
	return m
}

func (w *walker) nextInFlight() *message {
	i := 0
	if w.happens(w.odds.reorder) {
		i = w.rand.IntN(len(w.inFlight))
	}
	if chosen := w.inFlight[i]; w.Ordered {
		i = slices.IndexFunc(w.inFlight, func(m *message) bool { return m.link() == chosen.link() })
	}
	return take(&w.inFlight, i)
}

// deliverNow delivers a message, and may keep it to deliver it again.
func (w *walker) deliverNow(m *message) (receiver string) {
	w.received = m
	w.cutPowerInSnapshot(m)
	if w.perform(m.delivery(), m) && (w.happens(w.odds.duplicate) || m.is(snapshot, vote)) {
		w.lost = append(w.lost, m)
	}
	return m.to
}

// passTime gives ticks in their order, until a server sends something.
func (w *walker) passTime() (name string) {
	end := w.now() + w.timeouts(1)
	isQuiet := func() bool { return len(w.outbox) == 0 && w.now() < end && !w.stopped }
	for name == "" || isQuiet() {
		name = w.nextDue().name
		w.advance(end)
	}
	return name
}

// forceTimeout lets a server time out, unless it wants no tick.
func (w *walker) forceTimeout(name string) {
	if w.servers[name].life.wake < w.now()+w.timeouts(patience) {
		w.perform(script.Step{Do: script.TimeOut, Server: name}, nil)
	}
}
