package metadata

import (
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// A duty is something that must hold once the controller has written all records of a decision. One decision may take several
// records, in an order that differs between releases.
type duty struct {
	kind   dutyKind
	broker int32
	topic  UUID
	name   string   // of a topic
	ref    spec.Ref // the record that has caused it
}

type dutyKind uint8

const (
	numbered   dutyKind = iota // the partitions of the topic have no gap
	configured                 // the topic of that name exists
	fenced                     // this and the following: the broker has given up its partitions
	unregistered
	restarted
	stopping
	reregistered // the same incarnation
)

// owe notes a duty, unless the record before has noted the same.
func (m *Image) owe(d duty) {
	if n := len(m.duties); n > 0 {
		last := m.duties[n-1]
		if last.ref = d.ref; last == d {
			return
		}
	}
	if m.detailed && !m.inLoad && len(m.duties) < maxUndo {
		m.duties = append(m.duties, d)
	}
}

// EndBatch checks what the batch that has just ended had to do. The next call, or one of [Image.Apply], reuses the slice.
func (m *Image) EndBatch() []Verdict {
	m.verdicts = m.verdicts[:0]
	if m.transaction != 0 {
		return nil
	}
	m.duties = slices.DeleteFunc(m.duties, func(d duty) bool {
		// A controlled shutdown has its record first, and the changes of partitions may fill more batches.
		if d.kind == stopping && m.busy {
			return false
		}
		m.settle(d)
		m.verdicts[len(m.verdicts)-1].At = d.ref
		return true
	})
	m.busy = false
	return m.verdicts
}

// Interrupt begins the records of another leader. The one before may have written only a part of a decision, so its duties are
// forgotten, and its transaction must be aborted.
func (m *Image) Interrupt() { m.duties, m.orphaned = nil, m.transaction != 0 }

func (m *Image) settle(d duty) {
	switch d.kind {
	case numbered:
		m.guard(ruleNewTopic, anyVersion, func() *objection { return m.hasNoGap(d.topic) })
	case configured:
		m.guard(ruleEntries, anyVersion, func() *objection { return m.hasTopicOfConfigs(d.name) })
	default:
		m.guard(ruleStepsDown, kafka33, func() *objection { return m.hasSteppedDown(d) })
	}
}

// hasNoGap is a guard of ReplicationControlManager.createTopic.
func (m *Image) hasNoGap(id UUID) *objection {
	t := m.topics[id]
	if t == nil {
		return nil
	}
	for number := range int32(len(t.partitions)) {
		if t.partitions[number] == nil {
			return object("partitions that are numbered from 0 on", "topic %s has no partition %d, but has one with another number", t.name, number).
				because(t.ref, "creates the topic").as(gapInPartitions)
		}
	}
	return nil
}

// hasTopicOfConfigs is the guard of QuorumController.ConfigResourceExistenceChecker. Older releases write the configurations of
// a new topic before the topic.
func (m *Image) hasTopicOfConfigs(name string) *objection {
	if _, exists := m.names[name]; exists || m.entries[topicConfigs(name)] == nil {
		return nil
	}
	return object("a configuration of a topic that exists", "topic %s is configured, but does not exist", name).as(configOfNoTopic)
}

var departures = map[dutyKind]struct {
	text, past string
	bug        bug
}{
	fenced:       {text: "is fenced", past: "was fenced"},
	unregistered: {text: "is unregistered"},
	restarted:    {"registers after a restart", "restarted and was fenced", restartUnnoticed},
	stopping:     {text: "begins a controlled shutdown", past: "shut down"},
	reregistered: {"is registered again as fenced while it runs", "was registered again as fenced", fencedAgain},
}

// hasSteppedDown checks the result of ReplicationControlManager.generateLeaderAndIsrUpdates. It names the partition that has been
// unchanged for longest.
func (m *Image) hasSteppedDown(d duty) *objection {
	if isBack := m.brokers[d.broker].isActive(); isBack || m.indexed().kept[d.broker] == 0 {
		return nil
	}
	var first *partition
	var name string
	for _, t := range m.topics {
		for number, p := range t.partitions {
			keeps := p.leader == d.broker || len(p.isr.List) > 1 && slices.Contains(p.isr.List, d.broker)
			if keeps && (first == nil || p.ref < first.ref) {
				first, name = p, fmt.Sprintf("%s-%d", t.name, number)
			}
		}
	}
	role, departure := "stays in the ISR of", departures[d.kind]
	if first.leader == d.broker {
		role = "still leads"
	}
	return object("changes that take the broker out of every ISR with other members, and give its partitions another leader or none",
		"broker %d %s, and %s partition %s", d.broker, departure.text, role, name).because(first.ref, "changes the partition last").as(departure.bug)
}
