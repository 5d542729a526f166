package spec

import "github.com/tracecheck/tracecheck/internal/conventions"

// Events that have whole states are read as states once their "config" changes. The machine has counted only the answers whose
// arrival had a line, and from then on none has. So until then it keeps, aside, what it would have concluded from states.

// amongEvents is what the machine keeps for that.
type amongEvents struct {
	since uint64           // the lowest term that has had only such events; 0 if the last line was none
	first Mark             // the first of those events
	given map[pair]promise // what each server may have told another, in the last term in which it has
}

type pair struct{ from, to ID }

type promise struct {
	term, held uint64
	isVote     bool
}

// followReader runs before anything is concluded from a line.
func (m *Machine) followReader() {
	e := &m.amongEvents
	switch mayTurn := conventions.HasWholeStates(&m.Group.Recording) || conventions.MayTurnToStates(&m.Group.Recording); {
	case mayTurn && !m.Group.OfStates && e.since == 0:
		*e = amongEvents{since: m.highestTerm + 1, first: m.by}
	case m.Group.OfStates && e.since != 0:
		m.beginStatesAfterEvents()
		*e = amongEvents{}
	}
}

// keepAnswers notes the vote and the acknowledgement that s may give after the step a.
func (m *Machine) keepAnswers(s *server, a *Action) {
	term := s.term.Lo.N
	if candidate, isKnown := s.vote.one(); isKnown && candidate != Nil {
		m.amongEvents.add(pair{s.id, candidate}, promise{term: term, isVote: true})
	}
	if leader := m.leaderOf(term); leader != Nil && leader != s.id && !m.awaitsLog(a) {
		m.amongEvents.add(pair{s.id, leader}, promise{term: term, held: m.mostHeld(s, a, term)})
	}
}

func (e *amongEvents) add(between pair, p promise) {
	if e.given == nil {
		e.given = make(map[pair]promise)
	}
	if was := e.given[between]; was.term == p.term {
		p.held, p.isVote = max(p.held, was.held), p.isVote || was.isVote
	}
	e.given[between] = p
}

// ofEventLines are the conventions that say which messages and steps have events. Among states, none has.
var ofEventLines = []conventions.Convention{
	conventions.Acks, conventions.Receipts, conventions.VoteReceipts, conventions.AckReceipts, conventions.Requests, conventions.CommitRequests,
	conventions.EveryMessage, conventions.Writes, conventions.EachEntry, conventions.HiddenNoOp, conventions.Applies,
}

// beginStatesAfterEvents delivers those answers, and relies on the list of campaigns.
func (m *Machine) beginStatesAfterEvents() {
	m.Group.Adopt(conventions.Forgetting(m.Group.Conventions, ofEventLines...))
	m.decideMissing()
	m.rehashEntries()
	if m.firstConfig.config == 0 && m.Elections > 0 { // the first leader may have other voters by now
		m.firstConfig = founding{config: m.Group.Voters, by: m.amongEvents.first}
	}
	if a := m.action; m.Group.Profile.ConfigOnApply && len(a.Entries) == 0 { // any request may have been a change, whose voters show only now
		r := m.entriesOfTerm(a.After.lastTerm())
		r.kindsShownAfter = r.kindsShownUpTo
	}
	conventions.NoteWholeState(&m.Group.Recording) // decoded lines have not said so
	for between, p := range m.amongEvents.given {
		asker := m.server(between.to)
		if p.term != asker.term.Lo.N { // it has left that term
			continue
		}
		if p.isVote {
			m.handleRequestVoteResponse(asker, between.from, p.term)
		}
		m.handleAppendEntriesResponse(asker, between.from, p.term, p.held)
	}
	for _, s := range m.servers {
		if s != nil {
			s.campaigns.terms.beginListAt(m.amongEvents.since)
		}
	}
}

// rehashEntries gives the latest entries the hashes that a state would. Older ones are kept only if that changes none.
func (m *Machine) rehashEntries() {
	ofStates, differs := Contents{}, false
	for _, c := range conventions.HandedOver(&m.Group.Recording) {
		t := Tip{c.Index, m.Lineage.Find(c.Term)}
		if first := m.contents.at(t); first != nil {
			m.Remember(&ofStates, t, c.Hash, first.ref, first.by)
			differs = differs || first.hash != c.Hash
		}
	}
	if differs || ofStates.slots == nil {
		m.contents = ofStates
	}
}
