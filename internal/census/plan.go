package census

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/tracecheck/tracecheck/internal/lists"
)

// This file finds an order in which brokers can start without a loss of records. steps.go puts the plan into words.
//
// Whenever a broker is unfenced, the controller holds an election for every offline partition. If the topic allows unclean elections, and
// no replica with all records runs, it elects any replica that does. So a stale replica must wait for a complete one.

// A plan collects what the partitions demand of the brokers.
type plan struct {
	brokers       map[int32]*Broker
	disks         Disks // nil if the evidence comes from a running quorum
	isBrokersView bool

	starts   map[int32]bool // the brokers to start, or to restart with a repaired directory
	failed   map[int32]bool // those with a log directory that is offline
	lagging  map[int32]bool // those that are missing from the ISR of a partition with a leader
	holders  map[int32]bool // see [Partitions.Holders]
	reliedOn map[int32]bool // the leaders of partitions with a stopped replica that an unclean election could elect
	revives  map[int32]int  // how many offline partitions have all their records on each

	servedAlone byBroker // the partitions that are offline while it restarts
	atMinimum   byBroker // those that are then below their minimum ISR
	emptied     byBroker // those for which Kafka awaits it, although it has registered without their directory
	fallbacks   byBroker // those of which it is the last known leader, and would lead once the crashed eligible replicas register
	bestSpare   byBroker // those of which it has the longest log, apart from the replicas that Kafka awaits

	exposed   Some           // the partitions whose next leader may lack records
	exposedOn map[int32]bool // the brokers of their replicas

	hasSpares       bool // a partition that may wait for a broker has a replica on another one
	isHistoryUnread bool // there may have been an unclean election that the evidence does not show

	risks map[string]*risk // by their fields
}

// A risk is some partitions for which an unclean election is not ruled out, and would lose records.
type risk struct {
	Some
	unclean  Unclean
	complete []int32 // the replicas with all records; empty if nobody knows which
	waiting  []int32 // the stale replicas that cannot lead now, and must not start before a complete one
	running  []int32 // the stale replicas that could be elected now
	isServed bool    // the one complete replica runs, so only its restart is dangerous

	topics map[string]bool // of all the partitions, for [UncleanForTopic]
}

func newPlan(cluster Cluster, disks Disks) plan {
	return plan{
		brokers: cluster.Brokers, disks: disks, isBrokersView: cluster.IsBrokersView, risks: map[string]*risk{}, revives: map[int32]int{},
		starts: map[int32]bool{}, failed: map[int32]bool{}, lagging: map[int32]bool{}, holders: map[int32]bool{}, exposedOn: map[int32]bool{},
		reliedOn: map[int32]bool{}, servedAlone: byBroker{}, atMinimum: byBroker{}, emptied: byBroker{}, fallbacks: byBroker{}, bestSpare: byBroker{},
	}
}

// seesWhoRuns is false for disks: nobody fences the last brokers to stop, and a fenced one may be waiting for the quorum.
func (l *plan) seesWhoRuns() bool { return l.disks == nil }

// runs reports whether a broker is known to serve clients.
func (l *plan) runs(id int32) bool { return l.seesWhoRuns() && l.brokers[id].isActive() }

// running returns the replicas that the controller would accept as leaders (ReplicationControlManager.LeaderAcceptor), in their order.
func (l *plan) running(p *Partitions) []int32 {
	return lists.Filter(without(p.Replicas, p.Failed), func(id int32) bool { return l.brokers[id].isActive() })
}

// addServed takes partitions that have a leader.
func (l *plan) addServed(p *Partitions) {
	switch {
	case !l.seesWhoRuns():
		l.expose(p)
		l.hasSpares = l.hasSpares || len(p.Replicas) > 1
		if len(p.Isr) < len(p.Replicas) { // its leader may be stopped
			l.addStopped(p, slices.Sorted(slices.Values(p.Isr)))
		}
	case len(p.Isr) == 1:
		l.addServedAlone(p, p.Isr[0])
	case len(p.Isr) == min(p.MinIsr, len(p.Replicas)):
		l.atMinimum.add(p.Some, p.Isr...)
	}
}

// addServedAlone takes partitions whose only complete replica runs.
func (l *plan) addServedAlone(p *Partitions, leader int32) {
	l.servedAlone.add(p.Some, leader)
	if len(p.Replicas) > 1 {
		l.addRisk(p, risk{complete: []int32{leader}, isServed: true})
	}
}

// addLagging takes partitions that have a leader, and are under-replicated.
func (l *plan) addLagging(p *Partitions) {
	mark(l.lagging, without(p.Replicas, slices.Concat(p.Isr, p.Adding)))
	if p.Unclean != UncleanOff && len(l.running(p)) < len(p.Replicas) {
		l.reliedOn[p.Leader] = true
	}
}

func (l *plan) addOffline(p *Partitions, c cause) {
	mark(l.starts, without(p.Replicas, l.running(p)))
	mark(l.starts, c.emptied)
	l.emptied.add(p.Some, c.emptied...)
	l.isHistoryUnread = l.isHistoryUnread || p.History == nil || p.History.Since.Order == 0
	complete, isSure := l.completeReplicas(p, c)
	if mayLoseElr := !isSure && len(p.Elr) > 0; mayLoseElr && len(p.LastKnownElr) == 1 {
		l.fallbacks.add(p.Some, without(p.LastKnownElr, p.Elr)...)
	}
	if !isSure || !l.seesWhoRuns() || l.isImminent(p.Unclean, without(l.running(p), complete)) {
		l.expose(p)
	}
	switch {
	case c.need == cleanElection && l.seesWhoRuns(), c.leadsNow: // the plan begins with these elections
		for _, id := range complete {
			l.addServedAlone(p, id)
		}
	default:
		l.addStopped(p, complete)
	}
}

// addStopped takes partitions whose complete replicas may all be stopped.
func (l *plan) addStopped(p *Partitions, complete []int32) {
	l.addSpares(p)
	for _, id := range complete {
		l.revives[id] += p.Count
	}
	stale, running := without(p.Replicas, complete), l.running(p)
	if !l.seesWhoRuns() {
		mark(l.starts, p.Replicas)
		running = lists.Filter(stale, func(id int32) bool { return l.brokers[id].isActive() }) // a failed directory may be back
	}
	if len(stale) == 0 {
		return
	}
	slices.Sort(stale)
	l.addRisk(p, risk{complete: complete, waiting: without(stale, running), running: lists.Filter(stale, among(running))})
}

// isImminent reports whether Kafka may elect one of some stale replicas before any step prevents it. A running controller whose
// server.properties allowed that would have done so already.
func (l *plan) isImminent(unclean Unclean, unfenced []int32) bool {
	mayBeOn := unclean == UncleanUnknown && !l.seesWhoRuns()
	return len(unfenced) > 0 && (unclean.isOn() || mayBeOn)
}

// expose takes partitions whose next leader may make the other replicas truncate their logs.
func (l *plan) expose(p *Partitions) {
	if len(p.Replicas) > 1 {
		l.exposed.merge(p.Some)
		mark(l.exposedOn, p.Replicas)
	}
}

// addSpares notes which replica should lead if the data of the awaited ones is gone.
func (l *plan) addSpares(p *Partitions) {
	l.hasSpares = l.hasSpares || len(p.Replicas) > 1
	if spares := without(l.disks.longestFirst(p), p.awaited()); len(spares) > 0 {
		l.bestSpare.add(p.Some, spares[0])
	}
}

// completeReplicas returns the replicas of an offline partition that have all its records, as far as anybody can know. One that has
// crashed may have lost the end of its log, so it counts only if Kafka awaits no other, and isSure is then false.
func (l *plan) completeReplicas(p *Partitions, c cause) (complete []int32, isSure bool) {
	flushed := lists.Filter(without(c.awaited, c.emptied), func(id int32) bool { return l.brokers[id] != nil && l.brokers[id].LeftCleanly })
	switch {
	case c.need == uncleanElection:
		return without([]int32{c.longest}, []int32{NoLeader}), false
	case c.need == cleanElection:
		return c.awaited, !c.isLastKnown
	case len(flushed) > 0:
		return flushed, !c.isLastKnown
	case len(c.awaited) > 1: // only their registrations will show which of them have crashed
		return nil, false
	}
	return c.awaited, false
}

func (l *plan) addRisk(p *Partitions, r risk) {
	if r.unclean = p.Unclean; r.unclean == UncleanOff {
		return
	}
	key := fmt.Sprint(r.unclean, r.complete, r.waiting, r.running, r.isServed)
	if l.risks[key] == nil {
		l.risks[key] = &r
	}
	known := l.risks[key]
	if known.merge(p.Some); r.unclean == UncleanForTopic {
		known.topics = lists.With(known.topics, p.Names[0].Topic, true)
	}
}

// sortedRisks returns the risks that the plan meets. One of partitions that are served counts only if their broker is to restart.
func (l *plan) sortedRisks() []*risk {
	all := slices.SortedFunc(maps.Values(l.risks), func(a, b *risk) int { return a.Names[0].compare(b.Names[0]) })
	return lists.Filter(all, func(r *risk) bool { return !r.isServed || l.starts[r.complete[0]] })
}

// order returns the brokers to start. isSafe says that each stale replica follows a complete one. A start never makes another one
// unsafe, so taking any broker that need not wait finds a safe order if there is one.
func (l *plan) order(risks []*risk) (order []int32, isSafe bool) {
	isSafe = true
	for left := sorted(l.starts); len(left) > 0; left = without(left, order[len(order)-1:]) {
		endangered := map[int32]int{}
		for _, r := range risks {
			for _, id := range r.waiting {
				endangered[id] += r.Count
			}
		}
		next := slices.MinFunc(left, func(a, b int32) int {
			return cmp.Or(cmp.Compare(endangered[a], endangered[b]), cmp.Compare(l.revives[b], l.revives[a]))
		})
		order, isSafe = append(order, next), isSafe && endangered[next] == 0
		risks = lists.Filter(risks, func(r *risk) bool { return !slices.Contains(r.complete, next) })
	}
	return order, isSafe
}
