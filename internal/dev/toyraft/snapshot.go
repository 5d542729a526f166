package toyraft

import (
	"maps"
	"slices"
)

const entriesPerSnapshot = 50

type snapshot struct {
	Index   int    `json:"last_included_index"`
	Term    int    `json:"last_included_term"`
	Data    store  `json:"data"`
	Members config `json:"members,omitzero"`
}

func (s *server) takeSnapshot() {
	taken := snapshot{s.commit, s.termAt(s.commit), maps.Clone(s.store), s.configAt(s.commit)}
	s.Snapshot, s.Log = taken, slices.Clone(s.after(s.commit))
	s.saveAll()
}

// restore stores the snapshot and the log, and sets the state machine to the snapshot.
func (s *server) restore() {
	s.saveAll()
	s.commit, s.applied, s.store = s.Snapshot.Index, s.Snapshot.Index, store{}
	maps.Copy(s.store, s.Snapshot.Data)
	s.useConfig()
}

func (s *server) installSnapshot(from origin, r snapshotRequest) {
	reply := appendReply{head: s.replyTo(from, "install_snapshot_ok"), Retry: s.commit + 1}
	if r.head.Term == s.Term {
		s.follow(from.src)
		reply.Success, reply.Match = true, r.Index
	}
	if reply.Success && (r.Index > s.commit || s.has(StaleSnapshot)) {
		var rest []entry
		reachesIt := r.Index > s.commit && r.Index <= s.lastIndex()
		if reachesIt && (s.termAt(r.Index) == r.snapshot.Term || s.has(SnapshotKeepsTail)) {
			rest = s.after(r.Index)
		}
		s.Snapshot, s.Log = r.snapshot, rest
		s.restore()
	}
	s.send(from.src, reply)
}
