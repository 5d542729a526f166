package metadata

import (
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/internal/census"
	"github.com/tracecheck/tracecheck/internal/lists"
)

// This file describes the brokers and partitions of an image to package census, which says how they stand and what to do.

// Census counts the brokers and partitions of an image, and those among them that do not work.
type Census struct {
	Brokers, Partitions int

	Fenced       Group // brokers
	Offline      Group // partitions without a leader
	BelowMinimum Group // partitions with a leader, whose ISR is below a min.insync.replicas that the log sets

	full *census.Census
}

// Group is some brokers or partitions.
type Group struct {
	Count int
	First string // the name of one, which is the same in every run
}

// An Outage is some partitions that are offline for the same reason.
type Outage struct {
	Partitions int
	Text       string // which they are, since when, and why; without a final period
	Step       string // of the first outage, the steps for them all; empty for the others
}

// Full returns all counts, the causes and the steps, as reports have them. It is nil if c is.
func (c *Census) Full() *census.Census {
	if c == nil {
		return nil
	}
	return c.full
}

// Outages says why partitions are offline. Those that no returning broker helps come first, and then the largest groups. c may be nil.
func (c *Census) Outages() (all []Outage) {
	if c.Full() == nil {
		return nil
	}
	steps := census.Text(c.full.Steps)
	for _, o := range c.full.Outages {
		all, steps = append(all, Outage{Partitions: o.Partitions, Text: o.Text, Step: steps}), ""
	}
	return all
}

// Census returns nil unless the image is whole.
func (m *Image) Census() *Census {
	if !m.detailed {
		return nil
	}
	full := census.Take(m.cluster())
	c := &Census{Brokers: full.Brokers, Partitions: full.Partitions, Offline: groupOf(full.Offline), BelowMinimum: groupOf(full.BelowMinimum), full: full}
	if full.Fenced != nil {
		c.Fenced = Group{len(full.Fenced), fmt.Sprint("broker ", full.Fenced[0])}
	}
	return c
}

func groupOf(some census.Some) Group {
	if some.Count == 0 {
		return Group{}
	}
	return Group{some.Count, some.Names[0].String()}
}

func (m *Image) cluster() census.Cluster {
	c := census.Cluster{Brokers: map[int32]*census.Broker{}, Partitions: m.eachPartition}
	for id, b := range m.brokers {
		c.Brokers[id] = b.described()
	}
	for _, t := range m.topics {
		c.Count += len(t.partitions)
	}
	return c
}

func (m *Image) eachPartition(yield func(*census.Partitions) bool) {
	byDefault := m.uncleanByDefault()
	described := &census.Partitions{Some: census.Some{Count: 1, Names: make([]census.Name, 1)}}
	for id, t := range m.topics {
		described.TopicID = id.String()
		described.Settings = census.Settings{MinIsr: m.minIsr(t.name), Unclean: m.unclean(topicConfigs(t.name), census.UncleanForTopic, byDefault)}
		for number, p := range t.partitions {
			described.Names[0] = census.Name{Topic: t.name, Number: number}
			m.describe(p, described)
			if !yield(described) {
				return
			}
		}
	}
}

// describe sets the state of a partition. It shares its lists with p.
func (m *Image) describe(p *partition, to *census.Partitions) {
	to.Leader, to.Replicas, to.Isr, to.Adding = p.leader, p.replicas.List, p.isr.List, p.adding.List
	to.Elr, to.LastKnownElr = p.elr.List, p.lastKnownElr.List
	to.Emptied = lists.Filter(p.replicas.List, p.isEmptied)
	to.Failed = lists.Filter(p.replicas.List, func(id int32) bool { return m.isInOfflineDirectory(p, id) })
	if to.History = nil; p.leader == None {
		h := p.history()
		to.History = &census.History{Since: h.since.described(), Shrunk: h.shrunk.described(), Cleared: h.cleared}
	}
}

// isInOfflineDirectory reports whether a broker has a replica of p, in a directory that is not among those which it has online.
func (m *Image) isInOfflineDirectory(p *partition, id int32) bool {
	b := m.brokers[id]
	return b != nil && len(b.directories) > 0 && slices.Contains(p.replicas.List, id) && !b.hasDirectory(p, id)
}

func (at mark) described() census.Mark {
	return census.Mark{Order: uint64(at.ref), Offset: at.offset, Time: at.time}
}

func (b *broker) described() *census.Broker {
	d := &census.Broker{
		IsFenced: b.fenced, IsStopping: b.stopping, Left: "is " + b.state(), Directories: len(b.directories),
		HasFailedDirectory: b.hasFailedDirectory, DirectoryFailedAt: b.lostDirectory.described(),
	}
	if !b.isActive() && b.left.ref != 0 {
		d.Left, d.LeftAt = departures[b.leftBy].past, b.left.described()
	}
	return d
}

// uncleanByDefault returns what holds for a topic without a setting of its own. A controller's own setting overrides the cluster's.
func (m *Image) uncleanByDefault() census.Unclean {
	for id := range m.entries[subject{Type: RegisterController}] {
		if m.unclean(subject{Config, brokerResource, id}, census.UncleanForTopic, census.UncleanOff) != census.UncleanOff {
			return census.UncleanForTopic
		}
	}
	return m.unclean(subject{Config, brokerResource, ""}, census.UncleanByDefault, census.UncleanUnknown)
}

// unclean returns what the configuration of a resource says of unclean elections.
func (m *Image) unclean(of subject, ifAllowed, ifUnset census.Unclean) census.Unclean {
	switch e, isSet := m.entries[of][uncleanConfig]; {
	case !isSet:
		return ifUnset
	case e.setting == forbidden:
		return census.UncleanOff
	}
	return ifAllowed
}
