package names

import (
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/ingest/lazy"
	"github.com/tracecheck/tracecheck/spec"
)

// A name is reduced to its stems before it is looked up, and a sentence to one of its clauses. What is dropped on the way may change the
// meaning. This file finds the names for which that is plausible, so that their step is only likely, and cannot accuse a server.

// caveats has, for some steps, the wordings that have the stems of the step and often mean something else.
var caveats = map[Step]lazy.Regexp{
	// "Election timeout: 300ms" and "starting election timer" set the timer.
	Timeout: lazy.MustCompile(`(?i)election[ _]?time(out|r)[^,;]*: ?([\d.]+ ?[mµu]?s?)?$|start\w*[ _](the )?election[ _]?time`),
	// "n2 elected leader n1" is a follower's news, and "became leader meanwhile" is about an earlier step.
	BecomeLeader: lazy.MustCompile(`(?i)(elected leader|leader elected):? [a-z_-]*\d|meanwhile`),
	// "vote granted by n2" is the candidate's count.
	RequestVote: lazy.MustCompile(`(?i)granted (by|from)\b|voted for (me|us)\b`),
	// A server that is still recovering has not loaded its state.
	Recover: lazy.MustCompile(`(?i)recovering|restoring`),
	// A compaction cuts off the beginning of the log, and not its end.
	Truncate: lazy.MustCompile(`(?i)snapshot|compact|prefix|first_?index`),
	// A chunk is only a part of a snapshot.
	Snapshot: lazy.MustCompile(`(?i)chunk`),

	AdvanceCommit: comparison,
	Append:        comparison,
}

// comparison matches a sentence that shows two values, of which one may be another server's.
var comparison = lazy.MustCompile(`(?i)\bvs\b|<`)

// mayMeanOtherwise reports whether a name has the wording of a caveat for its step.
func mayMeanOtherwise(name string, step Step) bool {
	caveat, has := caveats[step]
	return has && caveat().MatchString(name)
}

// restsOnOneWord reports whether the clause that was read has a single stem, while the sentence has words that we do not know. Then
// those may say what it is really about, as in "recovered from needing snapshot".
func restsOnOneWord(clause, sentence string) bool {
	v := words()
	isUnknown := func(word string) bool { return v.unglue(word) == nil }
	return len(v.stemsOf(clause)) == 1 && slices.ContainsFunc(split(sentence), isUnknown)
}

// passiveWin matches a sentence that any server may log when it hears of a win. The name of an event, such as "leader_elected", has no spaces.
var passiveWin = lazy.MustCompile(`(?i)\bleader elected\b|\bwon(?: by |: [a-z])`)

// IsPassiveWin reports whether a sentence tells of a win, and leaves open that its writer is the winner.
func IsPassiveWin(sentence string) bool { return passiveWin().MatchString(sentence) }

// SubjectIn returns the first unknown word that stands before a verb, or "". It may name the server of which a sentence speaks, as
// "n1" does in "learned that n1 stepped down".
func SubjectIn(sentence string) string {
	all := without(strings.Fields(sentence), "node", "Node", "server", "Server", "has")
	for i := 1; i < len(all); i++ {
		subject := all[i-1]
		isObject := i > 1 && slices.Contains(beforeObjects, Simple(all[i-2]))
		if isVerb(all[i]) && !isObject && mayBeName(subject) {
			return subject
		}
	}
	return ""
}

// beforeObjects are the words after which a name or a number is no subject, as in "vote request to n2 failed" and "entry 3 committed".
var beforeObjects = strings.Fields("to from by for with of on at entry index term")

// isVerb reports whether a word is a verb with which a log tells of a step.
func isVerb(word string) bool {
	word = strings.ToLower(strings.TrimRight(word, ".,:;!"))
	return strings.HasSuffix(word, "ed") || slices.Contains([]string{"became", "becomes", "won", "wins"}, word)
}

// mayBeName reports whether a word has no meaning that we know, and no punctuation that sets it apart from the next word.
func mayBeName(word string) bool {
	isPunctuation := strings.ContainsAny(word, "=,;])") || strings.HasSuffix(word, ":") || Simple(word) == ""
	return !isPunctuation && words().unglue(Simple(word)) == nil
}

var (
	// takenBack matches the end of "vote granted to n3: false", but not that of "vote granted, forced: false".
	takenBack = lazy.MustCompile(`(?i)(\d|granted|success)[:?] false$`)
	// startsElection matches what a server may add when it logs the receipt of TimeoutNow.
	startsElection = lazy.MustCompile(`(?i)(start|begin)\w* .*(election|campaign)`)
)

// qualified returns an event as the whole of its name leaves it.
func qualified(e Event, name string) Event {
	switch {
	case mayMeanOtherwise(name, e.Step):
		e.Certainty = Likely
	case e.Step == TimeoutNow && e.Receives && startsElection().MatchString(name):
		return Event{Step: Timeout}
	}
	if e.Result == spec.Holds && takenBack().MatchString(name) {
		e.Result = spec.Fails
	}
	return e
}
