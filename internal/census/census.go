package census

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/lists"
	"github.com/tracecheck/tracecheck/internal/prose"
)

// Census is the state of a cluster's partitions and brokers. A nil Census stands for evidence that does not show them.
type Census struct {
	Brokers, Partitions int

	Offline         Some // without a leader
	UnderReplicated Some // with a leader, and with fewer replicas in sync than their replication factor
	BelowMinimum    Some // with a leader, and with fewer replicas in sync than a min.insync.replicas that the evidence shows

	Fenced          []int32 // brokers
	FailedDirectory []int32 // brokers that are not fenced, and have a log directory that is offline

	Outages []Outage // why partitions are offline. Those that no returning broker helps come first, and then the largest groups
	Steps   []string // one plan for all of the above, in the order in which it is safe; each without a final period

	cluster Cluster
	risks   []*risk // those that the plan meets
}

// Take returns the census of a cluster whose quorum has a leader, so that an unfenced broker runs. For any other, pass the result to
// [OfDisks] or [WithoutQuorum].
func Take(cluster Cluster) *Census { return take(cluster, nil) }

func take(cluster Cluster, disks Disks) *Census {
	t := &tally{
		brokers: cluster.Brokers, census: Census{Partitions: cluster.Count, cluster: cluster},
		outages: map[string]*stranded{}, plan: newPlan(cluster, disks),
	}
	for p := range cluster.Partitions {
		t.add(p)
	}
	return t.conclude()
}

// A tally takes the partitions of a cluster, and makes its census.
type tally struct {
	brokers map[int32]*Broker
	census  Census
	outages map[string]*stranded // by their cause
	plan    plan
}

// add keeps nothing of p.
func (t *tally) add(p *Partitions) {
	mark(t.plan.failed, p.Failed)
	mark(t.plan.holders, p.Holders)
	if p.Leader == NoLeader {
		t.census.Offline.merge(p.Some)
		c := t.causeOf(p)
		t.addOutage(p, c)
		t.plan.addOffline(p, c)
		return
	}
	t.plan.addServed(p)
	if p.isBelowMinimum() {
		t.census.BelowMinimum.merge(p.Some)
	}
	if p.isUnderReplicated() {
		t.census.UnderReplicated.merge(p.Some)
		t.plan.addLagging(p)
	}
}

func (t *tally) conclude() *Census {
	c := t.census
	c.Brokers = len(t.brokers)
	for _, id := range sorted(t.brokers) {
		switch b := t.brokers[id]; {
		case b.IsFenced:
			c.Fenced = append(c.Fenced, id)
		case b.HasFailedDirectory || t.plan.failed[id]:
			c.FailedDirectory = append(c.FailedDirectory, id)
			t.plan.failed[id], t.plan.starts[id] = true, true
		}
	}
	groups := t.sortedOutages()
	for _, group := range groups {
		c.Outages = append(c.Outages, Outage{Partitions: group.Count, Text: t.tell(group)})
	}
	c.risks = t.plan.sortedRisks()
	c.Steps = t.plan.steps(groups, c.risks)
	return &c
}

// Scope says how many partitions a broker's answer covers. The result begins with a space, and is empty for other evidence.
func Scope(c *Census) string {
	if c == nil || !c.cluster.IsBrokersView {
		return ""
	}
	return " This user sees " + prose.Plural(c.Partitions, "partition") + "; an ACL may hide others."
}

// IsImpaired reports whether clients suffer, or would with the next failure. A fenced broker alone impairs nothing: one that was retired
// stays fenced until somebody unregisters it.
func (c *Census) IsImpaired() bool {
	return c != nil && c.Offline.Count+c.UnderReplicated.Count+c.BelowMinimum.Count+len(c.FailedDirectory) > 0
}

// IsDown reports whether there are partitions, and none has a leader.
func (c *Census) IsDown() bool {
	return c != nil && c.Partitions > 0 && c.Offline.Count == c.Partitions
}

// Counts returns a clause for each count that is not 0, the worst first.
func (c *Census) Counts() []string {
	if c == nil {
		return nil
	}
	return slices.Concat(
		c.countPartitions(c.Offline, "offline"),
		c.countPartitions(c.BelowMinimum, "below min.insync.replicas"),
		c.countBrokers(c.FailedDirectory, "has a failed log directory", "have a failed log directory"),
		c.countPartitions(c.UnderReplicated, "under-replicated"),
		c.countBrokers(c.Fenced, "is fenced", "are fenced"),
	)
}

func (c *Census) countPartitions(some Some, state string) []string {
	if some.Count == 0 {
		return nil
	}
	return count(some.Count, prose.Plural(c.Partitions, "partition"), prose.Choose(some.Count, "is ", "are ")+state, some.Names[0].String())
}

func (c *Census) countBrokers(ids []int32, one, several string) []string {
	if ids == nil {
		return nil
	}
	return count(len(ids), prose.Plural(c.Brokers, "broker"), prose.Choose(len(ids), one, several), brokersNamed(ids[:1]))
}

func count(n int, total, predicate, first string) []string {
	return []string{fmt.Sprintf("%s of %s %s (%s%s)", prose.Thousands(n), total, predicate, prose.Choose(n, "", "such as "), first)}
}

// Causes returns the texts of the first few outages, and one for all others.
func (c *Census) Causes() (texts []string) {
	const most = 5
	if c == nil {
		return nil
	}
	rest := c.Offline.Count
	for _, o := range c.Outages[:min(most, len(c.Outages))] {
		texts, rest = append(texts, o.Text), rest-o.Partitions
	}
	if rest > 0 {
		texts = append(texts, fmt.Sprintf("other causes keep %s offline; `kafka-topics --describe --unavailable-partitions` lists all", prose.Plural(rest, "more partition")))
	}
	return texts
}

func sorted[V any](brokers map[int32]V) []int32 { return slices.Sorted(maps.Keys(brokers)) }

func mark(set map[int32]bool, brokers []int32) {
	for _, id := range brokers {
		set[id] = true
	}
}

// byBroker has some partitions for each broker.
type byBroker map[int32]Some

func (b byBroker) add(some Some, brokers ...int32) {
	for _, id := range brokers {
		all := b[id]
		all.merge(some)
		b[id] = all
	}
}

// tell returns a clause for each broker. The format takes its id and its partitions.
func (b byBroker) tell(format string) string {
	return strings.Join(lists.Map(sorted(b), func(id int32) string { return fmt.Sprintf(format, id, b[id].list()) }), "; ")
}

// brokersNamed returns "broker 2", or "brokers 2 and 3".
func brokersNamed(ids []int32) string {
	return prose.Choose(len(ids), "broker ", "brokers ") + prose.List(lists.Map(ids, func(id int32) string { return fmt.Sprint(id) }))
}

// list names the partitions: "orders-0, orders-1 and 12 more".
func (s Some) list() string {
	names := lists.Map(s.Names, Name.String)
	if more := s.Count - len(names); more > 0 {
		names = append(names, prose.Thousands(more)+" more")
	}
	return prose.List(names)
}

func (s Some) choose(one, several string) string { return prose.Choose(s.Count, one, several) }
