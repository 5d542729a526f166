package metadata

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Show writes all that an image knows, a line for each thing. "?" stands for what it does not know.
func (m *Image) Show() (lines []string) {
	add := func(format string, args ...any) { lines = append(lines, fmt.Sprintf(format, args...)) }
	if !m.whole {
		add("there may be more")
	}
	for _, id := range slices.Sorted(maps.Keys(m.brokers)) {
		b := m.brokers[id]
		incarnation := "?"
		if b.hasIncarnation {
			incarnation = string(b.incarnation[:1])
		}
		add("broker %d: epoch %d, incarnation %s", id, b.epoch, incarnation)
	}
	for id, t := range m.topics {
		name := "?"
		if t.named {
			name = t.name
		}
		add("topic %c: %s", id[0], name)
		for number, p := range t.partitions {
			add("topic %c: partition %d: %s", id[0], number, p.show())
		}
	}
	for name, id := range m.names {
		if t := m.topics[id]; t == nil || t.name != name {
			add("name %s: topic %c", name, id[0])
		}
	}
	if m.producerRef != 0 {
		add("next producer id %d", m.nextProducerID)
	}
	if m.version != 0 {
		add("metadata.version %d", m.version)
	}
	if m.transaction != 0 {
		add("transaction open")
	}
	slices.Sort(lines)
	return lines
}

func (p *partition) show() string {
	list := func(ids Ids) string {
		if !ids.Known {
			return "?"
		}
		return strings.Trim(strings.ReplaceAll(fmt.Sprint(ids.List), " ", ","), "[]")
	}
	leader, epochs := fmt.Sprint(p.leader), "?/?"
	switch p.leader {
	case Same:
		leader = "?"
	case None:
		leader = "none"
	}
	if p.hasEpochs {
		epochs = fmt.Sprintf("%d/%d", p.leaderEpoch, p.partitionEpoch)
	}
	text := fmt.Sprintf("replicas %s  isr %s  leader %s  epochs %s", list(p.replicas), list(p.isr), leader, epochs)
	if !p.adding.Known || len(p.adding.List) > 0 {
		text += "  adding " + list(p.adding)
	}
	if !p.elr.Known || len(p.elr.List) > 0 {
		text += "  elr " + list(p.elr)
	}
	return text
}
