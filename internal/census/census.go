package census

import (
	"fmt"
	"maps"
	"slices"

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
	Steps   []string // what to copy and where to look; each without a final period

	cluster Cluster
	table   Table
}

// Take returns the census of a cluster whose quorum has a leader, so that an unfenced broker runs. For any other, pass the result to
// [OfDisks] or [WithoutQuorum].
func Take(cluster Cluster) *Census {
	t := newTally(cluster, nil)
	c := t.conclude()
	c.Steps = append(c.Steps, whereToLook(sorted(t.lagging), c.FailedDirectory)...)
	return c
}

// OfDisks returns c for a metadata log at rest, which does not show who runs, with what the replicas hold. Both may be nil.
func OfDisks(c *Census, disks Disks) *Census {
	if c == nil || c.Partitions == 0 {
		return c
	}
	c = newTally(c.cluster, disks).conclude()
	if voters := c.cluster.unreadVoters; voters != nil && c.Steps != nil {
		c.Steps = append(c.Steps, "add the metadata "+prose.Choose(len(voters), "log of node ", "logs of nodes ")+prose.List(voters)+
			": without those of a majority of the voters, the ISR and the ELR may be out of date")
	}
	c.cluster = Cluster{} // or every report would keep its whole metadata in memory
	return c
}

// MayBeOld tells [OfDisks] that the log of c need not have all committed records, since those of some voters were not read. c may be nil.
func MayBeOld(c *Census, unreadVoters []string) {
	if c != nil {
		c.cluster.unreadVoters = unreadVoters
	}
}

// WithoutQuorum returns c for answers that no leader confirms. Any partition is then in doubt, even if they show none. c may be nil.
func WithoutQuorum(c *Census) *Census {
	if c == nil || c.table.rows != nil {
		return c
	}
	unconfirmed := *c
	unconfirmed.Steps = []string{OnlyDisksTell}
	return &unconfirmed
}

// TableOf returns the partitions in doubt. c may be nil.
func TableOf(c *Census) Table {
	if c == nil {
		return Table{}
	}
	return c.table
}

// A tally takes the partitions of a cluster, and makes its census.
type tally struct {
	brokers map[int32]*Broker
	census  Census
	outages map[string]*stranded // by their cause
	survey  *survey

	failed  map[int32]bool // the brokers with a log directory that is offline
	lagging map[int32]bool // those with a replica that is out of sync, or cannot lead
}

func newTally(cluster Cluster, disks Disks) *tally {
	t := &tally{
		brokers: cluster.Brokers, census: Census{Partitions: cluster.Count, cluster: cluster}, survey: newSurvey(cluster, disks),
		outages: map[string]*stranded{}, failed: map[int32]bool{}, lagging: map[int32]bool{},
	}
	for p := range cluster.Partitions {
		t.add(p)
	}
	return t
}

// add keeps nothing of p.
func (t *tally) add(p *Partitions) {
	mark(t.failed, p.Failed)
	t.survey.add(p, p.Leader == NoLeader || p.isUnderReplicated())
	if p.Leader == NoLeader {
		t.census.Offline.merge(p.Some)
		t.addOutage(p, t.causeOf(p))
		mark(t.lagging, without(p.Replicas, t.running(p)))
		return
	}
	if p.isBelowMinimum() {
		t.census.BelowMinimum.merge(p.Some)
	}
	if p.isUnderReplicated() {
		t.census.UnderReplicated.merge(p.Some)
		mark(t.lagging, without(p.Replicas, slices.Concat(p.Isr, p.Adding)))
	}
}

// running returns the replicas that the controller would accept as leaders (ReplicationControlManager.LeaderAcceptor).
func (t *tally) running(p *Partitions) []int32 {
	return lists.Filter(without(p.Replicas, p.Failed), func(id int32) bool { return t.brokers[id].isActive() })
}

func (t *tally) conclude() *Census {
	c := t.census
	c.Brokers = len(t.brokers)
	for _, id := range sorted(t.brokers) {
		switch b := t.brokers[id]; {
		case b.IsFenced:
			c.Fenced = append(c.Fenced, id)
		case b.HasFailedDirectory || t.failed[id]:
			c.FailedDirectory = append(c.FailedDirectory, id)
		}
	}
	for _, group := range t.sortedOutages() {
		c.Outages = append(c.Outages, Outage{Partitions: group.Count, Text: t.tell(group)})
	}
	c.table = t.survey.table()
	c.Steps = Steps(c.table)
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
