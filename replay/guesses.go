package replay

import (
	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/quality"
)

// This file names the doubts about a trace that make its findings inconclusive. The replay assumes one cluster, lines in their
// true order, and one name for each server. Once a line speaks against one of these, it is only a guess.

const mixedOrMisordered = "the trace mixes several clusters, or its lines are out of order"

var (
	unmixed  = assume.LocalGuess(assume.Unmixed, "the lines under each name are from one server of one cluster", mixedOrMisordered)
	inOrder  = assume.LocalGuess(assume.InOrder, "the oldest lines come first", mixedOrMisordered)
	ownNames = assume.LocalGuess(assume.OwnNames, "each name in the lines is a server of its own", "a server has several names")
	inPlace  = assume.LocalGuess(assume.InOrder, "the lines are in order, whatever their times say", "the lines are out of order")
)

// guesses returns the guesses on which all findings of the group rest, by the lines so far. One jump back to an earlier state (see
// mixture.go) is enough, because no known trace of a single cluster has any. The exception is a complete trace, where a server that
// falls back for one line looks the same.
func (l *lines) guesses() assume.List {
	switch found := l.mixture(); {
	case found != nil && found.Rule == quality.OldestLineFirst:
		return inOrder
	case found != nil, l.group.Mixed != 0, l.mayMix():
		return unmixed
	case l.misnamed():
		return ownNames
	}
	return nil
}

// guessesOfTimes returns the guess that the lines are in order, if a time stamp has gone back or is missing. Otherwise it returns nil.
func (l *lines) guessesOfTimes() assume.List {
	if l.undated.ref == 0 || l.group.OfStates { // among states, it puts only later findings in doubt; see [trial.doubtOldState]
		return nil
	}
	return inPlace
}

// guessesUnder returns the guesses on which a breach of a rule rests.
func (l *lines) guessesUnder(r *spec.Rule) assume.List {
	if all := l.guesses(); all != nil || r.Timeless { // a timeless rule does not depend on the order
		return all
	}
	return l.guessesOfTimes()
}

// noteGuesses adds the guesses about a group to a summary.
func (t *trial) noteGuesses(s *Summary) {
	ofAll, ofTimes := t.lines.guesses(), t.lines.guessesOfTimes()
	s.Assumed = s.Assumed.With(ofAll).With(ofTimes)
	s.Mixed = s.Assumed != nil
	findingsConfirmTimes := ofTimes != nil && t.hasFindings()
	s.Jumbled = s.Jumbled || ofAll != nil || findingsConfirmTimes
}
