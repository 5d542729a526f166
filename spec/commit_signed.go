package spec

// This file has the guards for CCF, a Raft whose leader appends signatures to its log. There a commit must end at a signature, and
// a candidate offers its log only up to the last one. See [Profile.SignedCommits].

// signatures says where those entries are in a server's log.
type signatures struct {
	last uint64 // the index of the last entry that may end a commit
	next uint64 // the index of the one that it is about to append as leader; 0 if there is none
}

// show takes the last signature from a line. A new term, too, ends the wait for the next one.
func (g *signatures) show(last uint64) { *g = signatures{last: last} }
func (g *signatures) enterTerm()       { g.next = 0 }

// announce takes a leader's new entries, of which the first signature is the next one.
func (g *signatures) announce(entries []Entry) {
	for _, e := range entries {
		if e.Kind == Signature && g.next == 0 {
			g.next = e.Index
		}
	}
}

// showsCommittable reports whether the current line shows the last entry that may end a commit.
func (m *Machine) showsCommittable() bool {
	return m.action.shows(HasCommittable)
}

// checkCommitsSigned checks that a leader commits up to a signature. If the line does not show the last one, only an index
// between two known signatures can be rejected.
func (m *Machine) checkCommitsSigned(s *server, n uint64) {
	betweenSignatures := n > s.signatures.last && n < s.signatures.next
	if !s.leads() || !m.showsCommittable() && !betweenSignatures {
		return
	}
	if b := m.breaks(SignedCommit, s, Is(n <= s.signatures.last)); b != nil {
		b.Message = sprintf("leader %s committed %d; the last signature up to there is at %d",
			m.Name(s.id), m.written(n), m.written(s.signatures.last))
		b.Allowed = sprintf("a commit index of at most %d", m.written(s.signatures.last))
		m.finish(b, sprintf("commits %d", m.written(n)), FieldCommit, FieldLastIndex)
	}
}

// claimOfferedSignature checks that a candidate asks for votes with the last signature of its log.
func (m *Machine) claimOfferedSignature(s *server, msg *Message) {
	if m.showsCommittable() && msg.LogIndex != s.signatures.last {
		if b := m.breaks(CandidateOffersOwnLog, s, Fails); b != nil {
			b.Message = sprintf("server %s asked for votes with the signature at %d; the last one in its log is at %d",
				m.Name(s.id), m.written(msg.LogIndex), m.written(s.signatures.last))
			b.Allowed = sprintf("a request with %d", m.written(s.signatures.last))
			m.finish(b, "asks for a vote", FieldMessageIndex, FieldLastIndex)
		}
	} else if msg.LogIndex > 0 {
		m.claimEntryTerm(s, msg.LogIndex, msg.LogTerm, CandidateOffersOwnLog)
	}
}
