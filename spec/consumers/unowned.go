package consumers

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// A stable consumer group has an owner for every partition of its topics. But a topic may get more partitions at any time,
// and the group hears of that a little later. So a partition counts only if it is known to be older than the assignment.
//
// Some clients first join without any metadata, and mend that empty assignment within milliseconds. So an assignment counts only
// if it lasts.

// These are in milliseconds.
const (
	lasting = 60_000 // longer than the default session timeout, for which a group waits if such a client dies at once
	mending = 1_000  // a copy that ends this soon after an assignment may lack the one that mends it
)

// unowned is a partition that an assignment leaves out.
type unowned struct {
	partition string
	epoch     int32
	at, since int64 // the offset and the time of the assignment
}

// endsAssignment reports a partition that a group has left out for long, now that it has another assignment, or none.
func (c *Coordinator) endsAssignment(name string, g *group) {
	if u := g.unowned; u != nil && u.since > 0 && c.Now-u.since > lasting {
		c.reportUnowned(name, u)
	}
	g.unowned = nil
}

// judgeLastAssignment reports a partition that a group still leaves out at the end.
func (c *Coordinator) judgeLastAssignment(name string, g *group) {
	u := g.unowned
	if u == nil {
		return
	}
	// The sign of life comes from another log, and so may be a little older.
	if isNew := c.Until > 0 && max(c.Until-u.since, u.since-c.Until) < mending; !isNew {
		c.reportUnowned(name, u)
	}
	g.unowned = nil
}

func (c *Coordinator) reportUnowned(name string, u *unowned) {
	topic, _ := split(u.partition)
	c.breach(everyOwned, u.at, "consumer group %s is stable in epoch %d and subscribes to %s, but no member owns %s: nobody reads its records",
		name, u.epoch, topic, u.partition)
}

// Subscribes records the topics of a member, under the new protocol. strict means that its assignor leaves no partition out.
func (c *Coordinator) Subscribes(name, id string, topics []string, strict bool) {
	g := c.group(name)
	if g.subscriptions == nil {
		g.subscriptions = map[string]subscription{}
	}
	g.subscriptions[id] = subscription{topics, strict}
}

// Settles records that a member has all that it is to get in its epoch, and nothing that it must give up. Call it after
// [Coordinator.Member].
func (c *Coordinator) Settles(name, id string) { c.group(name).members[id].settled = true }

// Assigned checks that the last generation of a classic consumer group leaves no partition out. A cooperative assignor
// takes a partition from its owner in one generation, and hands it on in the next.
func (c *Coordinator) Assigned(at int64, name string, cooperative bool) {
	g := c.group(name)
	inTransit := g.owned
	if !cooperative {
		inTransit = nil
	}
	if !cooperative || g.owned != nil { // otherwise the generation before is not known
		c.allOwned(at, name, g, inTransit)
	}
	g.remember()
}

// subscription is what a member wants to consume.
type subscription struct {
	topics []string
	strict bool
}

// isStable reports whether every member of a group of the new protocol has reached the group's epoch and its assignment.
func (g *group) isStable() bool {
	for id, s := range g.subscriptions {
		if m := g.members[id]; m == nil || !m.settled || m.epoch != g.epoch || !s.strict {
			return false
		}
	}
	return g.known && len(g.members) == len(g.subscriptions)
}

// remember notes which partitions the members own now, and so which exist.
func (g *group) remember() {
	g.owned = map[string]bool{}
	if g.partitions == nil {
		g.partitions = map[string]int{}
	}
	for _, m := range g.members {
		for _, p := range m.owns {
			topic, n := split(p)
			g.owned[p], g.partitions[topic] = true, max(g.partitions[topic], n+1)
		}
	}
}

// allOwned looks for a partition of a subscribed topic that no member owns, other than those in transit.
func (c *Coordinator) allOwned(at int64, name string, g *group, inTransit map[string]bool) {
	subscribed, owned, assigned := map[string]bool{}, map[string]bool{}, map[string]int{}
	for _, s := range g.subscriptions {
		for _, topic := range s.topics {
			subscribed[topic] = true
		}
	}
	for _, m := range g.members {
		for _, p := range m.owns {
			topic, n := split(p)
			if !subscribed[topic] { // a pattern has matched it, or it is an id whose name is not known
				return
			}
			owned[p], assigned[topic] = true, max(assigned[topic], n+1)
		}
	}
	for _, topic := range slices.Sorted(maps.Keys(subscribed)) {
		for n := range max(assigned[topic], c.knownPartitions(g, topic, assigned[topic] > 0)) {
			if p := topic + "-" + strconv.Itoa(n); !owned[p] && !inTransit[p] {
				g.unowned = cmp.Or(g.unowned, &unowned{p, g.epoch, at, c.Now})
				return
			}
		}
	}
	if c.endsAssignment(name, g); len(owned) > 0 {
		c.tallies[everyOwned].Verified++
	}
}

// knownPartitions returns how many partitions a topic had before the present assignment, at least. exists says that the
// assignment has one of them.
func (c *Coordinator) knownPartitions(g *group, topic string, exists bool) (n int) {
	if !c.Kept(topic + "-0") {
		return 0
	}
	if exists && c.CreatedWith != nil {
		n = c.CreatedWith(topic)
	}
	return max(n, g.partitions[topic])
}

// split takes "orders-3" apart.
func split(partition string) (topic string, number int) {
	at := strings.LastIndex(partition, "-")
	number, _ = strconv.Atoi(partition[at+1:])
	return partition[:max(at, 0)], number
}
