package spec

// This file keeps raft.tla's votesGranted and matchIndex: the votes and acknowledgements that a candidate or a leader may have
// received.

// answers holds the votes and acknowledgements that a server may have received in one term.
type answers struct {
	answersTerm uint64  // the term
	granted     Set     // who may have voted for it
	match       []Range // by ID: the acknowledged index; Lo is certain, Hi is possible
}

// reset empties a for another term.
func (a *answers) reset(term uint64) {
	a.answersTerm = term
	a.granted = Set{}
	clear(a.match)
}

// matchOf returns the range of the index that a server has acknowledged.
func (a *answers) matchOf(id ID) *Range {
	for int(id) >= len(a.match) {
		a.match = append(a.match, Range{})
	}
	return &a.match[id]
}

// answersIn returns the answers to s in a term, or nil if s has left that term. Answers for a future term are kept
// separately.
func (m *Machine) answersIn(s *server, term uint64) *answers {
	switch {
	case term < s.term.Lo.N || term < s.answersTerm:
		return nil
	case term == s.answersTerm:
		return &s.answers
	}
	// A future term goes into s.laterAnswers, so that it does not overwrite the answers of the current one.
	a := &s.laterAnswers
	if s.answersTerm < s.term.Lo.N || s.answersTerm == 0 { // the old answers are no longer needed
		a = &s.answers
	}
	if term < a.answersTerm { // there is room for only one future term, the highest
		return nil
	}
	if term > a.answersTerm {
		a.reset(term)
		// A server may count its own vote and its own log without a message.
		a.granted.Add(s.id)
		a.matchOf(s.id).upTo(Any, m.by)
	}
	return a
}

// useAnswersOf makes the answers in a term the current ones.
func (s *server) useAnswersOf(term uint64) {
	switch term {
	case s.answersTerm: // they are current already
	case s.laterAnswers.answersTerm:
		s.answers, s.laterAnswers = s.laterAnswers, s.answers
	default:
		s.reset(term)
	}
}
