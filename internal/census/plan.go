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
	brokers map[int32]*Broker

	starts  map[int32]bool // the brokers to start, or to restart with a repaired directory
	failed  map[int32]bool // those with a log directory that is offline
	lagging map[int32]bool // those that are missing from the ISR of a partition with a leader
	holders map[int32]bool // see [Tally.Protect]
	revives map[int32]int  // how many offline partitions have all their records on each

	hasSpares       bool // an offline partition has a stale replica, which an unclean election could elect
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

func newPlan(brokers map[int32]*Broker) plan {
	return plan{
		brokers: brokers, risks: map[string]*risk{}, revives: map[int32]int{},
		starts: map[int32]bool{}, failed: map[int32]bool{}, lagging: map[int32]bool{}, holders: map[int32]bool{},
	}
}

// running returns the replicas that the controller would accept as leaders (ReplicationControlManager.LeaderAcceptor), in their order.
func (l *plan) running(p *Partitions) []int32 {
	return lists.Filter(without(p.Replicas, p.Failed), func(id int32) bool { return l.brokers[id].isActive() })
}

// addLagging takes partitions that have a leader, and are under-replicated.
func (l *plan) addLagging(p *Partitions) {
	for _, id := range without(p.Replicas, slices.Concat(p.Isr, p.Adding)) {
		l.lagging[id] = true
	}
	if len(p.Isr) == 1 {
		l.addRisk(p, risk{complete: slices.Clone(p.Isr), isServed: true})
	}
}

func (l *plan) addOffline(p *Partitions, c cause) {
	running, complete := l.running(p), l.completeReplicas(p)
	for _, id := range without(p.Replicas, running) {
		l.starts[id] = true
	}
	for _, id := range complete {
		l.revives[id] += p.Count
	}
	l.isHistoryUnread = l.isHistoryUnread || p.History == nil || p.History.Since.Order == 0
	stale := without(p.Replicas, complete)
	switch {
	case len(stale) == 0:
	case c.need == cleanElection: // the plan begins with these elections
		for _, id := range c.awaited {
			l.addRisk(p, risk{complete: []int32{id}, isServed: true})
		}
	case c.leadsNow:
		l.addRisk(p, risk{complete: complete, isServed: true})
	default:
		l.hasSpares = l.hasSpares || c.need == aBroker
		slices.Sort(stale)
		l.addRisk(p, risk{complete: complete, waiting: without(stale, running), running: lists.Filter(stale, among(running))})
	}
}

// completeReplicas returns the replicas of an offline partition that have all its records, as far as anybody can know. One that has
// crashed may have lost the end of its log, so it counts only if none has shut down cleanly.
func (l *plan) completeReplicas(p *Partitions) []int32 {
	awaited := p.awaited()
	flushed := lists.Filter(awaited, func(id int32) bool { return l.brokers[id] != nil && l.brokers[id].LeftCleanly })
	switch {
	case len(flushed) > 0:
		return flushed
	case len(awaited) > 0:
		return awaited
	}
	return without([]int32{p.lastLeader()}, []int32{NoLeader})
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
