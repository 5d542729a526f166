package etcddisk

import (
	"encoding/json"
	"strconv"

	"github.com/tracecheck/tracecheck/ingest/protobuf"
	"github.com/tracecheck/tracecheck/survivors"
)

// Parsers for the fields of etcd's raftpb that we need. The field numbers are from raft.proto.

// An entry is raftpb.Entry.
type entry struct {
	survivors.ID
	kind uint64 // 0 an ordinary one, 1 ConfChange, 2 ConfChangeV2
	data []byte
}

func (e entry) class() survivors.Kind {
	switch {
	case e.kind != 0:
		return survivors.Membership
	case len(e.data) == 0:
		return survivors.Empty
	}
	return survivors.Command
}

func parseEntry(b []byte) (e entry, ok bool) {
	ok = protobuf.Fields(b, func(number int, v uint64, b []byte) {
		switch number {
		case 1:
			e.kind = v
		case 2:
			e.Term = v
		case 3:
			e.Index = v
		case 4:
			e.data = b
		}
	})
	return e, ok && e.Index > 0
}

// A hardState is raftpb.HardState.
type hardState struct{ term, vote, commit uint64 }

func parseState(b []byte) (s hardState, ok bool) {
	known := true
	ok = protobuf.Fields(b, func(number int, v uint64, _ []byte) {
		switch number {
		case 1:
			s.term = v
		case 2:
			s.vote = v
		case 3:
			s.commit = v
		default:
			known = false
		}
	})
	return s, ok && known
}

// A point is the position and the voters of a snapshot.
type point struct {
	survivors.ID
	voters *survivors.Config // nil if not recorded
}

// parsePoint reads walpb.Snapshot.
func parsePoint(b []byte) (p point, ok bool) {
	ok = protobuf.Fields(b, func(number int, v uint64, b []byte) {
		switch number {
		case 1:
			p.Index = v
		case 2:
			p.Term = v
		case 3:
			p.voters = parseConfState(b)
		}
	})
	return p.done(), ok
}

// parseSnapshot reads raftpb.Snapshot.
func parseSnapshot(b []byte) (p point, ok bool) {
	whole := true
	ok = protobuf.Fields(b, func(number int, _ uint64, b []byte) {
		if number != 2 { // only the metadata
			return
		}
		whole = protobuf.Fields(b, func(number int, v uint64, b []byte) {
			switch number {
			case 1:
				p.voters = parseConfState(b)
			case 2:
				p.Index = v
			case 3:
				p.Term = v
			}
		})
	})
	return p.done(), ok && whole
}

func (p point) done() point {
	if p.voters != nil {
		p.voters.Index = p.Index
	}
	return p
}

// parseConfState reads raftpb.ConfState; nil if it names no voter.
func parseConfState(b []byte) *survivors.Config {
	c := &survivors.Config{}
	protobuf.Fields(b, func(number int, v uint64, b []byte) {
		ids := []string{memberID(v)}
		if b != nil { // packed encoding
			ids = nil
			for _, v := range protobuf.Numbers(b) {
				ids = append(ids, memberID(v))
			}
		}
		switch number {
		case 1:
			c.Voters = append(c.Voters, ids...)
		case 2:
			c.Learners = append(c.Learners, ids...)
		case 3:
			c.Outgoing = append(c.Outgoing, ids...)
		}
	})
	if len(c.Voters) == 0 {
		return nil
	}
	return c
}

// memberID writes an id as etcd does.
func memberID(id uint64) string { return strconv.FormatUint(id, 16) }

// A change is an entry that changes who votes.
type change struct {
	index   uint64
	request uint64 // the id of the request that asked for it; 0 if etcd has written it by itself
	member  member // the one that is added or updated
	steps   []step
	leave   bool // it leaves joint consensus
	joint   bool // it enters joint consensus
}

// A step is raftpb.ConfChangeSingle.
type step struct {
	kind uint64
	id   string
}

// The kinds of a step.
const (
	addVoter = iota
	removeMember
	updateMember
	addLearner
)

// parseChange reads a ConfChange or a ConfChangeV2. An empty ConfChangeV2 leaves joint consensus.
func parseChange(e entry) (c change, ok bool) {
	c.index = e.Index
	if e.kind == 1 {
		var s step
		ok = protobuf.Fields(e.data, func(number int, v uint64, b []byte) {
			switch number {
			case 1:
				c.request = v
			case 2:
				s.kind = v
			case 3:
				s.id = memberID(v)
			case 4:
				_ = json.Unmarshal(b, &c.member) // other users of the library put anything here
			}
		})
		c.steps = []step{s}
		return c, ok
	}
	var transition uint64
	ok = protobuf.Fields(e.data, func(number int, v uint64, b []byte) {
		switch number {
		case 1:
			transition = v
		case 2:
			var s step
			protobuf.Fields(b, func(number int, v uint64, _ []byte) {
				switch number {
				case 1:
					s.kind = v
				case 2:
					s.id = memberID(v)
				}
			})
			c.steps = append(c.steps, s)
		}
	})
	c.leave = len(c.steps) == 0
	c.joint = transition != 0 || len(c.steps) > 1
	return c, ok
}
