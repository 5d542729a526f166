package census

import (
	"slices"

	"github.com/tracecheck/tracecheck/internal/lists"
	"github.com/tracecheck/tracecheck/internal/prose"
)

// This file has the part of the plan for a quorum that is not seen to run.
//
// A node that is both controller and broker cannot wait for its turn, because the quorum needs its vote. Nor does it help to start the
// last leader first: the new quorum fences its old registration, and may elect a stale replica meanwhile. So such nodes first start
// without their brokers.

// Disks returns the brokers whose copy of a partition was read, the longest log first.
type Disks func(Name) []int32

// longestFirst returns the replicas that were read. d may be nil.
func (d Disks) longestFirst(p *Partitions) []int32 {
	if d == nil {
		return nil
	}
	return lists.Filter(d(p.Names[0]), among(p.Replicas))
}

// OfDisks returns c with the plan for a metadata log at rest, which does not show who runs. c may be nil, but disks may not.
func OfDisks(c *Census, disks Disks) *Census {
	if c == nil || c.Partitions == 0 {
		return c
	}
	c = take(c.cluster, disks)
	switch {
	case c.cluster.unreadVoters == nil:
	case len(c.risks) > 0:
		unread := c.cluster.unreadVoters
		c.Steps = []string{orderMatters(c.risks) + ": this metadata may be old, because the logs of a majority of the voters were not read. " +
			"Add the metadata " + prose.Choose(len(unread), "log of node ", "logs of nodes ") + prose.List(unread)}
	case slices.Contains(c.Steps, anyOrder):
		c.Steps = nil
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

// MetadataFirst is the step before a plan whose metadata logs break a rule of the quorum.
const MetadataFirst = "start nothing until you have dealt with the findings above: a start may drop metadata, and the partitions of lost topics. " +
	"The further steps hold only after that"

// WithoutQuorum returns c without an order, for answers that no leader confirms. c may be nil.
func WithoutQuorum(c *Census) *Census {
	if c == nil {
		return nil
	}
	unconfirmed := *c
	unconfirmed.Steps = []string{orderMatters(c.risks)}
	return &unconfirmed
}

// OrderMatters is the step for evidence that does not show the partitions. It points to the plan.
func OrderMatters() string { return orderMatters(nil) }

func orderMatters(risks []*risk) string {
	return "start or restart no broker yet, nor a controller that is also a broker: the order of starts matters if a topic allows unclean elections. " +
		whoIsComplete(risks) + whoIsStale(risks) + ". Follow " + planOfDisks
}

// whoIsComplete returns a sentence that names the replicas that are not stale, or "".
func whoIsComplete(risks []*risk) string {
	complete := byBroker{}
	for _, r := range risks {
		complete.add(r.Some, r.complete...)
	}
	if len(complete) == 0 {
		return ""
	}
	return "By this metadata, " + complete.tell("broker %d has the latest log of %s") + ". "
}

// AroundQuorum adds what keeps the partitions safe to some steps that start controllers. All are whole sentences.
func AroundQuorum(steps []string) []string {
	before := "Keep the brokers stopped: the order of their starts matters if a topic allows unclean elections. " +
		"Copy their data too, since the quorum may then elect a stale replica at any moment. " + controllersOnly + "."
	after := "Start the brokers only by " + planOfDisks + "."
	return slices.Concat([]string{before}, steps, []string{after})
}

const (
	anyOrder = "unless a controller whose disk was not read has a later metadata log, all replicas are in sync, so stopped brokers may start in any order. " +
		"Run no broker with an empty disk until all partitions have a leader, and check again if one gets none. After a power failure, copy their data first"
	onlyByTheLatestLog = "if the quorum has a leader and a broker runs, check a controller's address and follow its plan instead, because disks do not show who runs. " +
		"Otherwise make sure that no controller has a later metadata log: these steps are safe only by the latest one"
	controllersOnly = "A node with both roles must start as a controller only: set process.roles=controller, and take the broker's listeners out of " +
		"listeners and advertised.listeners. To bring its broker back later, restart it with its old settings"
	planOfDisks = "the plan that `tracecheck check` prints for the data directories of all nodes"
)

// mayAwaitRestart reports whether a broker may run with a failed directory. The plan for disks cannot say what its restart interrupts.
func (l *plan) mayAwaitRestart(id int32) bool {
	return !l.seesWhoRuns() && l.needsRepair(id)
}

// holdBack returns the warning, which keeps stale replicas from leading as soon as the quorum is back.
func (l *plan) holdBack(risks []*risk) []string {
	if len(risks) == 0 {
		return nil
	}
	text := "the order of starts matters, " + becauseOf(risks...) + ". " + whoIsStale(risks)
	if ids := waitingIn(risks); len(ids) > 0 {
		text += ". Make sure that " + brokersNamed(ids) + prose.Choose(len(ids), " is", " are") + " stopped"
	}
	return []string{text}
}

// howToStartQuorum returns the steps after which the quorum has a leader.
func (l *plan) howToStartQuorum(risks []*risk) []string {
	start := "start the controllers that are stopped; if one has an old, damaged or empty disk, `tracecheck survivors` says how"
	if len(risks) == 0 && !slices.ContainsFunc(sorted(l.starts), l.needsRepair) {
		return []string{start}
	}
	if slices.ContainsFunc(sorted(l.brokers), func(id int32) bool { return l.brokers[id].MayVote }) {
		start += ". " + controllersOnly
	}
	return []string{start, "once a majority of the voters runs, wait until they have a leader"}
}

// waitFor returns the clause before the start of a stale replica. A stopped broker may still be unfenced, and a new controller of Kafka 3
// fences none until it gets a heartbeat.
func (l *plan) waitFor(ids []int32) string {
	if l.seesWhoRuns() {
		return "wait until " + brokersNamed(ids) + prose.Choose(len(ids), " is", " are") + " unfenced"
	}
	return "wait until " + brokersNamed(ids) + prose.Choose(len(ids), " serves", " serve") + " clients and another broker.session.timeout.ms has passed"
}

// confirmLeaders returns the first step at a controller, if the start of a stale replica is safe only while some leaders run.
func (l *plan) confirmLeaders() []string {
	if len(l.reliedOn) == 0 || l.isBrokersView {
		return nil
	}
	ids := sorted(l.reliedOn)
	return []string{"make sure that " + brokersNamed(ids) + prose.Choose(len(ids), " runs", " run") + ", since Kafka may not have fenced a stopped broker yet. If not, follow " + planOfDisks + " instead"}
}

// afterStarts ends the plan for disks. An election is safe only once every replica can lead.
func (l *plan) afterStarts(elections []string) (steps []string) {
	if len(without(sorted(l.brokers), sorted(l.starts))) > 0 {
		steps = append(steps, "start any other broker that is stopped")
	}
	if slices.ContainsFunc(sorted(l.starts), l.mayAwaitRestart) {
		return append(steps, "before you restart a broker that runs, check a controller's address and follow its plan, which names what that interrupts")
	}
	return append(steps, elections...)
}
