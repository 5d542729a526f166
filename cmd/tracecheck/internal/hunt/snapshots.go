package hunt

import "github.com/tracecheck/tracecheck/internal/prose"

// The scenes of snapshots. Nothing says whether a Raft compacts its log, or after how many entries. So the first scene
// tries it with ever more writes, and the others wait until a snapshot was seen.

const (
	firstBurst = 60
	maxBurst   = 240
)

func mayCompact(r *run) bool { return r.snapshots || r.burst() <= maxBurst }
func compacts(r *run) bool   { return r.snapshots }

// burst returns how many writes should make a leader compact its log.
func (r *run) burst() int { return firstBurst << r.vainBursts }

// outrun writes so much that a follower which is cut off needs a snapshot. It reconnects that follower, and returns the
// snapshot before it is routed.
func (s *stage) outrun(follower string) *message {
	before := s.operations
	s.writeBurst(s.burst())
	s.wait(0.2)
	written := s.operations-before >= s.burst()
	s.connect()
	m := s.need("a snapshot", func(m *message) bool { return m.is(snapshot) && m.to == follower })
	if written && !m.is(snapshot) && (!s.snapshots || s.burst() < maxBurst) {
		s.vainBursts++
	}
	return m
}

func (s *stage) writeBurst(writes int) {
	if !s.goesOn() {
		return
	}
	s.note("send %s to %s", prose.Plural(writes, "write"), s.leader)
	var written []int
	for len(written) < writes {
		if key := s.newKey(); key != s.register { // one old value must come through the snapshot
			written = append(written, key)
		}
	}
	s.callEach(write, written)
}

// leaveBehind lets a follower miss a burst of writes, and returns the snapshot for it before that is routed.
func (s *stage) leaveBehind(follower string) *message {
	s.cutOff(follower)
	return s.outrun(follower)
}

// install lets a snapshot arrive, and keeps the entries after it back.
func (s *stage) install(m *message) {
	s.set("hold back the entries for "+m.to, func(other *message) bool { return other.to != m.to || !other.is(replicate) })
	s.need("the answer to the snapshot", func(reply *message) bool { return reply.from == m.to && reply.is(installed, ack) })
}

// campaignFromSnapshot looks at a log that ends with a snapshot.
func campaignFromSnapshot(s *stage) {
	m := s.leaveBehind(s.others[0])
	s.install(m)
	s.examine(m.to, m.from)
}

// snapshotOverConflict sends a snapshot to a deposed leader whose log is longer.
func snapshotOverConflict(s *stage) {
	s.depose(s.burst() + 20)
	m := s.outrun(s.first)
	s.install(m)
	s.examine(m.to, m.from)
}
