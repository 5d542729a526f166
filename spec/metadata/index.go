package metadata

// An index spares a record that is about one broker or one topic from reading every partition. It is built on first use, and
// kept up to date from then on.
type index struct {
	// kept counts, for each broker, the places that it must give up when it leaves: as a leader, and in an ISR with other members.
	kept map[int32]int

	// withElr has the partitions that may have eligible replicas, by the name of their topic, or "" if that is unknown.
	withElr map[string]map[*partition]bool
}

func (m *Image) indexed() *index {
	if m.index == nil {
		m.index = &index{kept: map[int32]int{}}
		for _, t := range m.topics {
			for _, p := range t.partitions {
				m.index.add(t, p)
			}
		}
	}
	return m.index
}

// add enters a partition that is new, or has changed. x may be nil.
func (x *index) add(t *topic, p *partition) {
	if x == nil {
		return
	}
	x.count(p, 1)
	if p.mayHaveElr() {
		name := t.knownName()
		x.withElr = put(x.withElr, name, put(x.withElr[name], p, true))
	}
}

// remove takes out a partition that is about to change, or to go. x may be nil.
func (x *index) remove(t *topic, p *partition) {
	if x == nil {
		return
	}
	x.count(p, -1)
	if name := t.knownName(); x.withElr[name][p] {
		if delete(x.withElr[name], p); len(x.withElr[name]) == 0 {
			delete(x.withElr, name)
		}
	}
}

func (x *index) count(p *partition, by int) {
	if len(p.isr.List) > 1 {
		for _, id := range p.isr.List {
			x.kept[id] += by
		}
	}
	x.kept[p.leader] += by
}

func (t *topic) knownName() string {
	if t.named {
		return t.name
	}
	return ""
}

func (p *partition) mayHaveElr() bool {
	return !p.elr.Known || !p.lastKnownElr.Known || len(p.elr.List)+len(p.lastKnownElr.List) > 0
}
