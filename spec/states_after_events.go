package spec

import "github.com/tracecheck/tracecheck/internal/conventions"

// Events with whole states are read as states once their voters change. This file brings the machine from one kind of line to the other.

// followReader runs before the messages of a line are implied.
func (m *Machine) followReader() {
	if m.readsEvents && m.Group.OfStates {
		m.beginStatesAfterEvents()
	}
	m.readsEvents = !m.Group.OfStates && conventions.HasWholeStates(&m.Group.Recording)
}

// beginStatesAfterEvents delivers the answers that may still be on their way, since their arrivals will have no lines.
func (m *Machine) beginStatesAfterEvents() {
	for _, s := range m.servers {
		if s == nil {
			continue
		}
		s.campaigns.terms.beginListAfter(m.highestTerm)
		m.implyVote(s, s.term.Lo.N)
		m.implyAck(s, new(Action), s.term.Lo.N)
		m.implyFormerAnswers(s)
	}
}

// implyFormerAnswers lets s have given any answer in the terms that it has left.
func (m *Machine) implyFormerAnswers(s *server) {
	for _, asker := range m.servers {
		if asker == nil || asker.term.Lo.N >= s.term.Lo.N {
			continue
		}
		term := asker.term.Lo.N
		m.handleRequestVoteResponse(asker, s.id, term)
		m.handleAppendEntriesResponse(asker, s.id, term, m.entriesOfTerm(term).End)
	}
}
