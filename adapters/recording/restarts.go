package recording

import (
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/spec"
)

// This file recognises restarts. A restart has a line of its own, {"restart":"a"}, or a label on the first state after it, such as
// "event":"restart". All other labels of states are ignored.

// wordsOfStarts are parts of the names that may stand for a restart. Looking up any other label would only cost time.
var wordsOfStarts = []string{"start", "boot", "init", "load", "begin"}

// isMarkedAsRestart reports whether a state has "event":"restart", or another sure name for that.
func (r *stateReader) isMarkedAsRestart() bool {
	for _, label := range &r.labels {
		if label == "" {
			continue
		}
		// A leader's "start" is that of a command, and a candidate's that of an election.
		if strings.EqualFold(label, "restart") || r.role == spec.Follower && r.namesRestart(label) {
			return true
		}
	}
	return false
}

// precedesCrash reports whether a Restart shows its server as the leader that it was, in a program whose states precede their steps.
func (r *stateReader) precedesCrash() bool {
	return r.g.precedeSteps && r.role == spec.Leader && r.hasOnlyLabel("Restart")
}

// namesRestart reports whether a label surely means a restart. It caches the answer.
func (r *reader) namesRestart(label string) bool {
	isRestart, isKnown := r.restartLabels[label]
	if isKnown {
		return isRestart
	}
	lower := strings.ToLower(label)
	if slices.ContainsFunc(wordsOfStarts, func(word string) bool { return strings.Contains(lower, word) }) {
		e := names.EventOf(label)
		isRestart = e.Step == names.Restart && e.Certainty != names.Likely
	}
	if len(r.restartLabels)%maxCached == 0 { // the cache is not made yet, or full
		r.restartLabels = make(map[string]bool)
	}
	r.restartLabels[strings.Clone(label)] = isRestart
	return isRestart
}

// askAboutRestart reports whether a line of no known shape seems to be a misspelt restart, and asks about it.
func (r *reader) askAboutRestart(object gjson.Result) bool {
	r.mistakes.Reset()
	for name, v := range object.ForEach {
		if isTypo(names.Simple(name.Str), "restart") && r.group.Find(v.String()) != spec.Nil {
			r.mistakes.UnknownKey("", name.Str, "", []string{"restart"})
		}
	}
	return len(r.mistakes.List) > 0
}

// repeatsLoadedState reports whether a former leader shows again what it has loaded, and no line is missing in between. That is no
// step, and the machine lets it resume its term only in its first one.
func (r *stateReader) repeatsLoadedState() bool {
	isInTurn := r.a.Seq == 0 || r.a.Flags == spec.SparseSeq
	isUnchanged := r.s.loaded != 0 && r.s.loaded == r.hashOfVariables() && len(r.a.Entries) == 0 && r.a.After == r.s.State
	hasOwnStep := r.hasEntry && r.namesAction() // an Apply changes no variable
	return isUnchanged && isInTurn && !r.restarts && !hasOwnStep
}

func (r *stateReader) hashOfVariables() uint64 { return r.hashOfValues() + r.a.Hash }
