package metadata

import "github.com/tracecheck/tracecheck/spec"

// This file records how a partition has lost its leader, so that the census can say since when it is offline, and why.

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
	since mark

	shrunk  mark // the last record that has taken replicas off its ELR
	cleared bool // that was a ClearElr
}

// history returns what is known of an offline partition.
func (p *partition) history() offline {
	if p.offline == nil {
		return offline{}
	}
	return *p.offline
}

// watchLeader follows a change of p that is yet to be applied.
func (p *partition) watchLeader(r *Record, at mark) {
	switch {
	case r.Leader >= 0:
		p.offline = nil
	case r.Leader == None && p.leader != None:
		p.offline = &offline{since: at}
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
