package metadata

import "fmt"

// Census counts the brokers and partitions of an image, and those among them that do not work.
type Census struct {
	Brokers, Partitions int

	Fenced       Group // brokers
	Offline      Group // partitions without a leader
	BelowMinimum Group // partitions with a leader, whose ISR is below a min.insync.replicas that the log sets

	outages *[]Outage // a pointer keeps Census comparable
}

// Outages says why partitions are offline. Those that no returning broker helps come first, and then the largest groups. c may be nil.
func (c *Census) Outages() []Outage {
	if c == nil || c.outages == nil {
		return nil
	}
	return *c.outages
}

// Group is some brokers or partitions.
type Group struct {
	Count int
	First string // the name of one, which is the same in every run
}

func (g *Group) add(name string) {
	if g.Count++; g.Count == 1 || name < g.First {
		g.First = name
	}
}

// Census returns nil unless the image is whole.
func (m *Image) Census() *Census {
	if !m.detailed {
		return nil
	}
	c := &Census{Brokers: len(m.brokers)}
	for id, b := range m.brokers {
		if b.fenced {
			c.Fenced.add(fmt.Sprint("broker ", id))
		}
	}
	var offline strandings
	for _, t := range m.topics {
		c.Partitions += len(t.partitions)
		least := m.minIsr(t.name)
		for number, p := range t.partitions {
			name := partitionName{t.name, number}
			offline.add(m, name, p)
			switch {
			case p.leader == None:
				c.Offline.add(name.String())
			case len(p.isr.List) < min(least, len(p.replicas.List)): // Kafka caps the minimum too
				c.BelowMinimum.add(name.String())
			}
		}
	}
	outages := m.outages(&offline)
	c.outages = &outages
	return c
}
