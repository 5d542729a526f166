package metadata

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// This file finds out why partitions have no leader, and groups those with the same cause. outages.go puts that into words.

// A mark is where and when a record was written. The zero value stands for a record that was not read, such as one before a snapshot.
type mark struct {
	ref    spec.Ref
	offset uint64 // 0 if unknown
	time   int64  // in ms since 1970; 0 if unknown
}

func (m *Image) markOf(r *Record, ref spec.Ref) mark {
	if m.inLoad {
		return mark{}
	}
	return mark{ref, r.Offset, r.Time}
}

// offline is the history of a partition without a leader. It is never changed, so that an abort can put it back.
type offline struct {
	since      mark
	lastLeader int32 // None if unknown

	shrunk  mark // the last record that has taken replicas off its ELR
	cleared bool // that was a ClearElr
}

// history returns what is known of an offline partition.
func (p *partition) history() offline {
	if p.offline == nil {
		return offline{lastLeader: None}
	}
	return *p.offline
}

// watchLeader follows a change of p that is yet to be applied.
func (p *partition) watchLeader(r *Record, at mark) {
	switch {
	case r.Leader >= 0:
		p.offline = nil
	case r.Leader == None && p.leader != None:
		p.offline = &offline{since: at, lastLeader: max(p.leader, None)}
	case r.Elr.Known && len(r.Elr.List) < len(p.elr.List):
		p.losesElr(at, false)
	}
}

func (p *partition) losesElr(at mark, cleared bool) {
	if p.leader == None {
		h := p.history()
		h.shrunk, h.cleared = at, cleared
		p.offline = &h
	}
}

// awaited returns the brokers that the controller elects as soon as one of them can lead (PartitionChangeBuilder.electAnyLeader).
func (p *partition) awaited() []int32 {
	brokers := slices.Concat(p.isr.List, p.elr.List)
	if len(brokers) == 0 && len(p.lastKnownElr.List) == 1 {
		brokers = slices.Clone(p.lastKnownElr.List)
	}
	slices.Sort(brokers)
	return slices.DeleteFunc(brokers, func(id int32) bool { return !slices.Contains(p.replicas.List, id) })
}

// An obstacle is what keeps a replica from leading.
type obstacle struct {
	broker      int32
	inDirectory bool // its log directory has failed; otherwise its broker is not active
}

// obstacleTo returns why a replica cannot lead, if it cannot.
func (m *Image) obstacleTo(p *partition, id int32) (o obstacle, exists bool) {
	b := m.brokers[id]
	hasFailed := b != nil && len(b.directories) > 0 && !b.hasDirectory(p, id)
	return obstacle{id, hasFailed}, hasFailed || !b.isActive()
}

// A cause is why some partitions are offline.
type cause struct {
	obstacles []obstacle // one for each awaited broker; nil if only an unclean election helps

	// If only an unclean election helps.
	history   offline // without its beginning
	successor int32   // the broker that it would elect; None if no replica can lead
}

func (m *Image) causeOf(p *partition) (c cause) {
	for _, id := range p.awaited() {
		if o, exists := m.obstacleTo(p, id); exists {
			c.obstacles = append(c.obstacles, o)
		}
	}
	if c.obstacles != nil {
		return c
	}
	c.history, c.successor = p.history(), None
	c.history.since = mark{}
	for _, id := range slices.Backward(p.replicas.List) { // the first one wins
		if _, exists := m.obstacleTo(p, id); !exists {
			c.successor = id
		}
	}
	return c
}

type partitionName struct {
	topic  string
	number int32
}

func (n partitionName) String() string { return fmt.Sprintf("%s-%d", n.topic, n.number) }

func (n partitionName) compare(other partitionName) int {
	return cmp.Or(cmp.Compare(n.topic, other.topic), cmp.Compare(n.number, other.number))
}

// stranded are the offline partitions with one cause.
type stranded struct {
	cause
	names     []partitionName
	since     mark // of the one that has been offline for longest
	hasSpares bool // one of them has a replica that is not awaited
}

// strandings collects the offline partitions of an image.
type strandings struct {
	byCause map[string]*stranded
	holders map[int32]bool // the brokers that may have the only copy of what an unclean election has dropped
}

func (s *strandings) add(m *Image, name partitionName, p *partition) {
	for _, e := range p.unclean {
		for _, id := range e.Holders {
			s.holders = put(s.holders, id, s.holders[id] || !slices.Contains(e.Rejoined, id))
		}
	}
	if p.leader != None {
		return
	}
	c, since := m.causeOf(p), p.history().since
	key := fmt.Sprint(c)
	group := s.byCause[key]
	if group == nil {
		group = &stranded{cause: c, since: since}
		s.byCause = put(s.byCause, key, group)
	}
	group.names = append(group.names, name)
	group.hasSpares = group.hasSpares || len(p.replicas.List) > len(c.obstacles)
	if since.ref < group.since.ref {
		group.since = since
	}
}

// sorted returns the groups. Those that no returning broker helps come first, and then the largest.
func (s *strandings) sorted() (all []*stranded) {
	for _, group := range s.byCause {
		slices.SortFunc(group.names, partitionName.compare)
		all = append(all, group)
	}
	slices.SortFunc(all, func(a, b *stranded) int {
		return cmp.Or(
			cmp.Compare(min(1, len(a.obstacles)), min(1, len(b.obstacles))),
			cmp.Compare(len(b.names), len(a.names)),
			a.names[0].compare(b.names[0]),
		)
	})
	return all
}
