// Package oldnames holds the names that an earlier release offered and that the program no longer uses itself.
// Command lines, dashboards, traces and mappings that have them keep working, so nothing is ever removed here.
package oldnames

import (
	"slices"
	"strings"
)

// Rule is a rule of an earlier release. --rule, --skip and explain accept its id and its name.
type Rule struct {
	ID, Name   string
	Statement  string
	Today      string   // what became of it, as explain prints it
	Successors []string // the ids of the rules that it stands for in --rule and --skip
}

// Rules are the retired rules. Their ids are never used again.
var Rules = []Rule{
	{
		ID: "Q10", Name: "restart-is-shown",
		Statement: "a server that starts again says so",
		Today:     "Retired. A finding that a missing restart would explain is now inconclusive, under the rule that it breaks.",
	},
	{
		ID: "Q11", Name: "implementation-alarm",
		Statement:  "the implementation itself does not say that its consensus is broken",
		Today:      "Replaced by the alarms A01 to A06. In --rule and --skip, it stands for all of them.",
		Successors: []string{"A01", "A02", "A03", "A04", "A05", "A06"},
	},
	{
		ID: "Q13", Name: "no-doubt-near-breach",
		Statement: "where a line breaks a rule, no line near it is missing or out of order",
		Today:     "Retired. A finding that a missing line would explain is now inconclusive, under the rule that it breaks.",
	},
}

// RuleNamed finds a retired rule by its id or name, in any letter case.
func RuleNamed(name string) (Rule, bool) {
	for _, r := range Rules {
		if strings.EqualFold(r.ID, name) || strings.EqualFold(r.Name, name) {
			return r, true
		}
	}
	return Rule{}, false
}

// Metrics that are served beside their successors.
const (
	// DoubtfulTotal is the sum of tracecheck_inconclusive_total over all rules.
	DoubtfulTotal = "tracecheck_doubtful_total"

	// ViolationsWaiting is 0 for each rule that is broken, because a violation no longer waits for later lines.
	ViolationsWaiting = "tracecheck_violations_waiting"
)

// ProfileKeys are the keys of a native trace's profile that are accepted, and change nothing.
var ProfileKeys = []string{"commitFactsLate", "entriesAnnounced"}

// Answers maps what the tests of a mapping may want for a line to today's words for the same outcome.
var Answers = map[string]string{
	"ignored: not of raft":                   "ignored: not a Raft line",
	"ignored: what it is about is not known": "ignored: depends on a value that is not known",
}

// noSteps are the answers that d7822ec8 gave for a line of plain JSON in which it saw no step. Later releases divide such lines
// differently, and observe their values.
var noSteps = []string{"unrecognised", "ignored: header"}

// PlainAnswerFits reports whether today's answer for a line of plain JSON is what a test has wanted in older words.
//
// The test of a draft has one line, and records what the built-in guesses made of it then. So it also accepts that they have since
// learnt the line's step.
func PlainAnswerFits(want, got string, isOnlyLine bool) bool {
	if hasAllValues(want, got) {
		return true
	}
	if !slices.Contains(noSteps, want) || strings.HasPrefix(got, "damaged") {
		return false
	}
	showsNoStep := slices.Contains(noSteps, got) || got == "ignored: not a Raft line" || slices.Contains(strings.Fields(got), "Observe")
	return showsNoStep || isOnlyLine
}

// hasAllValues reports whether an answer has the wanted step and all wanted values. Later releases read more values of a line.
func hasAllValues(want, got string) bool {
	isNoNews := func(word string) bool {
		return !strings.Contains(word, "=") || slices.Contains(strings.Fields(want), word)
	}
	kept := slices.DeleteFunc(strings.Fields(got), func(word string) bool { return !isNoNews(word) })
	return slices.Equal(kept, strings.Fields(want))
}
