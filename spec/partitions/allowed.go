package partitions

import (
	"fmt"
	"slices"
)

// sync says whether a new leader was in sync with the previous one, and so has all committed records. The high
// watermark of a restarted broker proves nothing, because it may be seconds old.
type sync uint8

const (
	unknownSync sync = iota
	inSync
	asSet // it must have been, since unclean.leader.election.enable is false
	outOfSync
	mayHaveCrashed // the controllers took it for in sync, but a crash may have cost the end of its log
)

func (s sync) isComplete() bool { return s == inSync || s == asSet }

// sync decides whether the leader that lacked the records of g was in sync when it was elected.
func (l *Ledger) sync(p *partition, g *gone) sync {
	listed := l.listedSync(p, g)
	hasKeptRunning := g.by != nil && g.by.restart == 0
	if listed.isComplete() && !hasKeptRunning {
		return mayHaveCrashed
	}
	return listed
}

// listedSync is [Ledger.sync] as the controllers saw it.
func (l *Ledger) listedSync(p *partition, g *gone) sync {
	switch {
	case g.committed() > 0, g.unclean != nil:
		return outOfSync
	case g.by != nil && slices.Contains(g.by.eligible, g.by.broker):
		return inSync
	case g.by != nil && len(g.by.first) > 1: // a leader that was not in sync begins alone
		return inSync
	case g.leftOut():
		return outOfSync
	}
	if set := l.setting(topicOf(p.name), g); set != nil && !set.on && len(l.unclean[""]) < 2 { // all servers agree, as far as they say
		return asSet
	}
	return unknownSync
}

// leftOut reports whether the controllers or the leader before have said that the new one was not in sync.
func (g *gone) leftOut() bool {
	if g.unclean != nil {
		return g.winnerStatus == notInSync
	}
	if g.by != nil && g.by.eligible != nil {
		return !slices.Contains(g.by.eligible, g.by.broker)
	}
	return g.leftBehind()
}

// leftBehind reports whether the last ISR that the leader before has shown lacks the new one.
func (g *gone) leftBehind() bool {
	return g.before != nil && g.before.inSync != nil && !slices.Contains(g.before.inSync, g.by.broker)
}

// internal are the topics that Kafka writes itself. It waits for all replicas that are in sync, as a producer with acks=all.
var internal = []string{"__transaction_state", "__consumer_offsets", "__share_group_state"}

const (
	byProducers = "acks=1 and acks=0: such producers do not wait for a second broker"
	byID        = "no setting: Kafka elects a broker by its id, even with an empty disk"
	byElection  = "unclean.leader.election.enable=true: a broker outside the ISR may become leader"
)

// allowed says which setting allows a loss. untold means that the records were never acknowledged.
func (l *Ledger) allowed(p *partition, g *gone, how sync) (text string, untold bool) {
	topic := topicOf(p.name)
	set := l.setting(topic, g)
	switch {
	case how.isComplete() && slices.Contains(internal, topic):
		return "Kafka writes this topic with acks=all, so it never acknowledged these records", true
	case how == inSync:
		return byProducers + ". A producer with acks=all got no acknowledgement for these records; it sent them again, or reported an error", false
	case how == asSet:
		return byProducers + ". unclean.leader.election.enable is false, so the new leader had all that was committed. A producer with acks=all was " +
			"never given an acknowledgement for these records", false
	case how == mayHaveCrashed:
		return "no setting is needed: the new leader may have crashed since these records were written, and lost what was not yet on its disk. " +
			"Then even producers with acks=all have lost records", false
	case how == unknownSync:
		return byProducers + ". Or " + byElection + ". These logs do not show which of the two it was", false
	case g.winnerStatus == emptied:
		return byID, false
	case g.winnerStatus == lastInSync:
		return "no setting: Kafka elects the last member of the ISR even after a crash, in which it may have lost what was not yet on its disk", false
	case set == nil:
		return byElection + ". These logs do not show how it is set", false
	case set.on:
		return byElection, false
	case g.unclean != nil:
		return fmt.Sprintf("unclean.leader.election.enable is false for %s. So somebody has asked for this unclean election, "+
			"or every replica in the ISR had crashed", topic), false
	}
	return fmt.Sprintf("unclean.leader.election.enable is false for %s. So somebody has forced the election, or a disk has lost the end of a log", topic), false
}

// The causes of losses, in a few words.
const (
	failover        = "a change of leader before replication"
	uncleanElection = "an unclean election"
	eitherCause     = failover + ", or " + uncleanElection
	unknownCause    = uncleanElection + ", a disk that lost the end of its log, or a topic that was created again"
)

// cause is the short form of [Ledger.allowed].
func (l *Ledger) cause(p *partition, g *gone, how sync) string {
	switch how {
	case inSync, asSet:
		return failover
	case unknownSync:
		return eitherCause
	case mayHaveCrashed:
		return "a crash of the new leader, or " + failover
	}
	if set := l.setting(topicOf(p.name), g); set != nil && !set.on && g.unclean == nil {
		return "a forced election, or a disk that lost the end of its log"
	}
	return uncleanElection
}

// setting returns how unclean.leader.election.enable was set for a topic when it lost records; nil if no line shows it.
func (l *Ledger) setting(topic string, g *gone) *setting {
	// The topic's setting overrides the cluster's. Use the last value before the loss, or else the first one shown.
	for _, name := range []string{topic, ""} {
		known := l.unclean[name]
		for i := len(known) - 1; i >= 0; i-- {
			if i == 0 || known[i].ref < g.moment().ref {
				return &known[i]
			}
		}
	}
	return nil
}

// moment is the line at which the records were lost, or else one that shows that they are.
func (g *gone) moment() mark {
	if g.by != nil {
		return g.by.mark
	}
	return g.cuts[0].mark
}
