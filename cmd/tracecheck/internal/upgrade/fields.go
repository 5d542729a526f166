package upgrade

import (
	"cmp"

	"github.com/tracecheck/tracecheck/checkpoint/freeze"
)

// FieldAfter90093004 returns the name that a saved field of that release has in the next one.
func FieldAfter90093004(typ, field string) string { return cmp.Or(renamedFields[typ][field], field) }

func renameFields(n *freeze.Node) {
	for from, to := range renamedFields[n.Type] {
		freeze.Rename(n.Type, from, to).Do(n)
	}
}

// renamedFields has the new name of each field, by its type and its old name.
var renamedFields = map[string]map[string]string{
	"spec.Book": {"stated": "lastCommitFact"},
	"spec.Machine": {
		"quiet":   "lineHasFinding",
		"between": "showedStateBefore",
		"begun":   "highestTerm",
		"seen":    "messageTypesSeen",
		"changes": "configEntries",
		"was":     "stateBefore",
	},
	"spec.server": {
		"anyRequest": "hasUnseenRequests",
		"anyAnswer":  "hasUnseenAnswers",
		"stood":      "lastOfferedLog",
		"offers":     "logsOfferedTo",
	},
	"spec.answers": {"answered": "answersTerm"},
	"spec.inbox":   {"above": "droppedUpToTerm"},
	"spec.request": {"vague": "entriesUnknown", "outranked": "wasBehindOnArrival"},
	"spec.snapshot": {
		"offered": "lastReceived",
		"offers":  "allReceived",
		"waits":   "pendingIndex",
		"over":    "oldLogEnd",
		"overBy":  "oldLogBy",
		"judged":  "oldLogChecked",
	},
	"spec.disk": {
		"from":    "votesUnknownUpTo",
		"written": "showsWrites",
		"asked":   "askedTerm",
		"since":   "logTerms",
	},
	"spec.Run":        {"told": "kindsShownUpTo", "untold": "kindsShownAfter", "watched": "isElectionShown"},
	"spec.proposals":  {"silent": "unproposed"},
	"replay.Checker":  {"fresh": "newFindings"},
	"replay.instance": {"crowded": "maySkipTerms", "succeeded": "successorHasLeader"},
	"replay.lines": {
		"acting": "serversWithLines",
		"hole":   "hasNumberGap",
		"silent": "mayLackSends",
		"calm":   "allowsFastPath",
		"fell":   "falls",
		"led":    "highestLedTerm",
	},
	"replay.writer": {
		"acts":   "hasLines",
		"met":    "isCompared",
		"silent": "mayLackSends",
		"lost":   "termBeforeWipe",
		"over":   "seqAtLateLine",
		"early":  "lateInOrder",
		"anew":   "countsAnew",
	},
	"replay.trail":          {"fresh": "isStarting", "rose": "rises", "again": "messageRepeated"},
	"replay.beginning":      {"reading": "readsDisk", "again": "beganAgainAt"},
	"replay.trial":          {"calls": "hasOnlyCalls", "accused": "strongestFinding"},
	"replay.recordedStates": {"besideCalls": "hasStepsAndCalls"},
}
