package metadata

import (
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// Compare checks that a snapshot equals this image, and names the first difference. The result is unknown if the image
// is partial or inside a transaction.
func (m *Image) Compare(snapshot *Image) Verdict {
	v := Verdict{Rule: ruleSnapshot, Truth: spec.Unknown}
	if !m.whole || !snapshot.detailed || m.transaction != 0 {
		return v
	}
	var found []string
	differs := func(format string, args ...any) { found = append(found, fmt.Sprintf(format, args...)) }
	for id, t := range m.topics {
		other := snapshot.topics[id]
		if other == nil {
			differs("topic %s is not in it", t.name)
			continue
		}
		if other.name != t.name {
			differs("topic %s is %s in it", t.name, other.name)
		}
		t.compare(other, m.detailed, differs)
	}
	for id, t := range snapshot.topics {
		if m.topics[id] == nil {
			differs("it has topic %s, which does not exist", t.name)
		}
	}
	for id, b := range m.brokers {
		if other := snapshot.brokers[id]; other == nil {
			differs("broker %d is not in it", id)
		} else if other.epoch != b.epoch || other.incarnation != b.incarnation {
			differs("broker %d has epoch %d in it; it is registered with %d", id, other.epoch, b.epoch)
		} else if m.detailed {
			b.compare(id, other, differs)
		}
	}
	for id := range snapshot.brokers {
		if m.brokers[id] == nil {
			differs("it has broker %d, which is not registered", id)
		}
	}
	if m.nextProducerID != snapshot.nextProducerID {
		differs("the next producer id is %d in it; it is %d", snapshot.nextProducerID, m.nextProducerID)
	}
	if m.detailed {
		m.compareEntries(snapshot, differs)
	}
	v.Truth = spec.Is(len(found) == 0)
	if len(found) > 0 {
		slices.Sort(found)
		v.Message, v.Allowed = found[0], "a snapshot that equals the state of the log at its end offset"
		if n := len(found) - 1; n > 0 {
			v.Message += fmt.Sprintf(" (and %d more)", n)
		}
	}
	return v
}

// compare compares the partitions of a topic with those in a snapshot.
func (t *topic) compare(other *topic, detailed bool, differs func(string, ...any)) {
	for n, p := range t.partitions {
		o := other.partitions[n]
		switch {
		case o == nil:
			differs("partition %s-%d is not in it", t.name, n)
		case o.leader != p.leader || o.leaderEpoch != p.leaderEpoch || p.hasEpochs && o.partitionEpoch != p.partitionEpoch:
			differs("partition %s-%d has leader %d, leader epoch %d, partition epoch %d in it; by the log they are %d, %d, %d", t.name, n,
				o.leader, o.leaderEpoch, o.partitionEpoch, p.leader, p.leaderEpoch, p.partitionEpoch)
		case !slices.Equal(o.replicas.List, p.replicas.List) || !same(o.isr.List, p.isr.List):
			differs("partition %s-%d has replicas %v, ISR %v in it; by the log they are %v, %v", t.name, n, o.replicas.List, o.isr.List, p.replicas.List, p.isr.List)
		case detailed && !p.hasSameDetails(o):
			differs("partition %s-%d has %s in it; by the log it has %s", t.name, n, o.details(), p.details())
		case detailed && len(p.directories.List) == len(p.replicas.List) && !slices.Equal(p.directories.List, o.directories.List):
			differs("partition %s-%d has other log directories in it", t.name, n)
		}
	}
	for n := range other.partitions {
		if t.partitions[n] == nil {
			differs("it has partition %s-%d, which does not exist", t.name, n)
		}
	}
}

func (p *partition) hasSameDetails(o *partition) bool {
	sameReassignment := same(p.adding.List, o.adding.List) && same(p.removing.List, o.removing.List)
	sameElr := p.elr.mayBe(o.elr) && p.lastKnownElr.mayBe(o.lastKnownElr)
	return sameReassignment && sameElr && p.recovering == o.recovering
}

func (ids Ids) mayBe(other Ids) bool { return !ids.Known || same(ids.List, other.List) }

func (p *partition) details() string {
	return fmt.Sprintf("adding %v, removing %v, ELR %v, last known ELR %v, recovering %t", p.adding.List, p.removing.List, p.elr.List, p.lastKnownElr.List, p.recovering)
}

// compare compares a broker with the same incarnation in a snapshot.
func (b *broker) compare(id int32, other *broker, differs func(string, ...any)) {
	switch {
	case b.state() != other.state():
		differs("broker %d is %s in it; by the log it is %s", id, other.state(), b.state())
	case b.digest != other.digest, !same(b.directories, other.directories):
		differs("broker %d has other listeners, features, log directories or another rack in it", id)
	}
}

// compareEntries names the entries that differ, but never their values.
func (m *Image) compareEntries(snapshot *Image, differs func(string, ...any)) {
	for of, entries := range m.entries {
		for key, e := range entries {
			switch other, has := snapshot.entries[of][key]; {
			case !has && !isRetired(of, key):
				differs("%s %s is not in it", nouns[of.Type], e.label)
			case has && !e.equals(other):
				differs("%s %s is different in it", nouns[of.Type], e.label)
			}
		}
	}
	for of, entries := range snapshot.entries {
		for key, e := range entries {
			if _, exists := m.entries[of][key]; !exists && !m.mayKeep(of) {
				differs("it has %s %s, which does not exist", nouns[of.Type], e.label)
			}
		}
	}
}

var nouns = map[Type]string{
	Config: "the configuration", Quota: "the quota", ACL: "the ACL for", Credential: "the SCRAM credential of", Token: "a delegation token of",
	FeatureLevel: "the level of", RegisterController: "the registration of controller",
}

// retiredConfigs are the topic configurations that Kafka 4.0 has removed. Later releases leave them out of their images (KAFKA-19851).
var retiredConfigs = []string{"message.format.version", "message.timestamp.difference.max.ms", "message.downconversion.enable"}

func isRetired(of subject, key string) bool {
	return of.Type == Config && slices.Contains(retiredConfigs, key)
}

// mayKeep reports whether a snapshot may have entries that the log has deleted. A server keeps the configurations of a topic if
// it loads the topic's creation and its deletion in one go (ConfigurationsDelta.replay).
func (m *Image) mayKeep(of subject) bool { return m.hadOrphans && of == topicConfigs(of.Resource) }

func same(a, b []int32) bool { return len(a) == len(b) && contains(a, b) && contains(b, a) }
