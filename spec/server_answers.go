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

func (a *answers) dropVotes() { a.granted = Set{} }

// dropAcknowledgements drops all but that of the leader itself.
func (a *answers) dropAcknowledgements(leader ID) {
	own := *a.matchOf(leader)
	clear(a.match)
	a.match[leader] = own
}

// matchOf returns the range of the index that a server has acknowledged.
func (a *answers) matchOf(id ID) *Range {
	for int(id) >= len(a.match) {
		a.match = append(a.match, Range{})
	}
	return &a.match[id]
}

// acknowledged returns the range of the index that a server has acknowledged.
func (a *answers) acknowledged(id ID) Range {
	if int(id) >= len(a.match) {
		return Range{}
	}
	return a.match[id]
}

// voters returns who may have voted. A vote is for the whole log, so the index does not matter.
func (a *answers) voters(uint64) Set { return a.granted }

// tally holds the answers to a server in its current term, and those for other terms.
type tally struct {
	answers
	later    answers // in a term that it may yet enter
	termless Set     // who has voted for it since its last win, on a line without a term
}

// clear drops the answers of all terms.
func (t *tally) clear() {
	t.reset(0)
	t.later.reset(0)
}

// beginWithoutVotes begins the election of a term in which not even the candidate has voted yet.
func (t *tally) beginWithoutVotes(term uint64) { t.granted, t.answersTerm = Set{}, term }

// countTermless takes the votes without a term for votes in the current one. It reports whether there were any.
func (t *tally) countTermless() bool {
	voters := t.termless.Members()
	for _, id := range voters {
		t.granted.Add(id)
	}
	t.termless = Set{}
	return len(voters) > 0
}

// use makes the answers in a term the current ones.
func (t *tally) use(term uint64) {
	switch term {
	case t.answersTerm: // they are current already
	case t.later.answersTerm:
		t.answers, t.later = t.later, t.answers
	default:
		t.reset(term)
	}
}

// answersIn returns the answers to s in a term, or nil if s has left that term. Answers for a future term are kept
// separately.
func (m *Machine) answersIn(s *server, term uint64) *answers {
	switch {
	case term < s.term.Lo.N || term < s.tally.answersTerm:
		return nil
	case term == s.tally.answersTerm:
		return &s.tally.answers
	}
	// A future term goes into s.tally.later, so that it does not overwrite the answers of the current one.
	a := &s.tally.later
	if s.tally.answersTerm < s.term.Lo.N || s.tally.answersTerm == 0 { // the old answers are no longer needed
		a = &s.tally.answers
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
