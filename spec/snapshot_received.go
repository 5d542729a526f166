package spec

import "slices"

// This file remembers the snapshots that each server has received, and checks that it installs no other one (Raft Figure 13).

// offers are the snapshots that a server has received.
type offers struct {
	of       []offer // the latest ones, oldest first
	unlisted uint64  // any snapshot up to this index may have arrived too
	complete bool    // no other one has arrived
}

// offer is the last entry of a snapshot. Term 0 is unknown.
type offer struct{ index, term uint64 }

// maxOffers is how many snapshots are listed for a server.
const maxOffers = 8

// add lists the snapshot of a request.
func (o *offers) add(msg *Message) {
	next := offer{msg.LogIndex, msg.LogTerm}
	switch {
	case msg.LogIndex == 0: // not shown
		o.unlisted = Any
	case slices.Contains(o.of, next): // a repeated request
	case len(o.of) == maxOffers:
		o.unlisted = max(o.unlisted, o.of[0].index)
		o.of = append(slices.Delete(o.of, 0, 1), next)
	default:
		o.of = append(o.of, next)
	}
}

// wasOffered reports whether s has received a snapshot that ends with index@term. Term 0 is unknown.
func (m *Machine) wasOffered(s *server, index, term uint64) Truth {
	o := &s.snapshot.allReceived
	same := func(e offer) bool {
		termIsUnknown := e.term == 0 || term == 0
		return e.index == index && (e.term == term || termIsUnknown)
	}
	mayBeUnlisted := !o.complete || index <= o.unlisted
	mayLackLine := s.unseen.requests || m.missing.wholeMessages || m.electionsOnly()
	unseen := mayBeUnlisted || mayLackLine
	return Is(slices.ContainsFunc(o.of, same)).unless(unseen)
}

// checkInstallsOffered checks that the snapshot which s installs has come from a leader. It may also load one of its own.
func (m *Machine) checkInstallsOffered(s *server, index, term uint64) {
	mayBeOwn := index <= max(s.commit.Lo.N, s.commit.beforeRestart) && s.snapshot.covers.reaches(index) != Fails
	b := m.breaks(snapshotWasSent, s, m.wasOffered(s, index, term).unless(mayBeOwn))
	if b == nil {
		return
	}
	end := sprintf("%d", m.written(index))
	if term != 0 {
		end = m.position(index, term)
	}
	b.Message = sprintf("server %s installed a snapshot up to %s; it has received no such snapshot", m.Name(s.id), end)
	if r := &s.snapshot.lastReceived; r.Type != NoMessage {
		m.becauseSent(b, r)
	}
	b.Allowed = "installing a snapshot that a leader has sent"
	m.finish(b, sprintf("installs a snapshot up to %d", m.written(index)), FieldSnapshotIndex, FieldSnapshotTerm)
}

// checkCoversCommitted checks that a new snapshot which a line shows holds only committed entries. A server may store a
// leader's snapshot before it moves its commit index, and a restart may leave the commit index behind its own.
func (m *Machine) checkCoversCommitted(s *server, index uint64) {
	mayBeOffered := !m.lineIsState && m.wasOffered(s, index, 0) != Fails // for a state, see [Machine.mayHaveLoadedSnapshot]
	if index <= s.commit.beforeRestart || m.mayHaveForgottenCommit(s, index) || mayBeOffered {
		return
	}
	if m.mayBeCommitted(s, index) == Fails {
		m.reportUnexplainedCommit(s, index, SnapshotCommitted)
	}
}
