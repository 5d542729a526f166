// Package upgrade holds the steps that convert the saved states of earlier releases.
package upgrade

import (
	"cmp"
	"reflect"
	"regexp"
	"strings"

	"github.com/tracecheck/tracecheck/checkpoint/freeze"
	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/upgrade/format1"
)

// Steps convert the states of earlier releases. A state has the number of steps that its build
// had, and gets the rest. So add new steps at the end, and never change or remove a released one.
var Steps = []freeze.Step{
	{Type: "main.state", Do: format1.Convert},
	// Adapters were named with their place in the list.
	{Do: func(n *freeze.Node) {
		if n.Kind == reflect.Pointer {
			n.Text = NumberedStatic.ReplaceAllString(n.Text, "$1 ")
		}
	}},
	// An open record had a copy of its row, with the private fields of Go's regular expressions.
	{Type: "adapters/mapping.memory", Do: func(n *freeze.Node) {
		n.Fields["open"] = freeze.String(n.Take("row").Get("pattern", "Regexp", "expr").Text)
	}},
	// KRaft's recent lines were hashed with a key that ended with the process.
	freeze.Drop("adapters/kraft.decoder", "seed", "recent", "at"),
	// hashicorp's names of peers are in the roster of the trace. Lines that have an id and an address tie them again.
	freeze.Drop("adapters/hashicorp.decoder", "cluster"),
	freeze.Drop("adapters/hashicorp.stream", "aliases"),
	// The profile "paper" allows what raft.tla does: a commit index that falls.
	{Type: "spec.Profile", Do: func(n *freeze.Node) {
		n.Fields["CommitMayFall"] = freeze.Bool(n.Get("Name").Text == "paper")
	}},
	// Package check was divided. A type in an interface is stored with its path, and some fields had to be exported.
	{Type: "*check.translated", Do: func(n *freeze.Node) { n.Type = "*check/internal/userspec.translated" }},
	exported("check.savedCluster", "servers", "logs"),
	exported("check.savedServer", "server", "name"),
	exported("check.savedLog", "path", "name", "older", "server", "spot", "line", "alone", "assumed", "head", "acting", "known", "ties", "first"),
	// The diameter of a trace specification is among the statistics of its search.
	freeze.Drop("spec/tla.outside", "diameter"),
	// The story is kept from 6df456f9 on, which has its record in a package of its own. Later steps find each watch under that name.
	{Type: "story.Watch", Do: func(n *freeze.Node) {
		if n.Get("journal").Type == "*story/internal/record.journal" {
			n.Type = "story/internal/record.Watch"
		}
	}},
	{Type: "check/internal/drive.State", Do: func(n *freeze.Node) {
		if watch := n.Get("Story").To; watch != nil && watch.Type == "story.Watch" {
			n.Take("Story")
		}
	}},
	// The names of 6df456f9 that had several meanings. The types come last, so that later steps find them under their new names.
	freeze.Rename("adapters/kraft.decoder", "held", "buffered"),
	freeze.Rename("adapters/kraftmetadata.decoder", "held", "buffered"),
	freeze.Rename("replay/internal/witness.sent", "held", "acknowledged"),
	freeze.Rename("replay.trial", "witness", "messageCheck"),
	freeze.Rename("adapters/hashicorpwrapped.node", "place", "lastLine"),
	freeze.Rename("replay.lines", "strangers", "unknownNames"),
	freeze.Rename("replay.writer", "stranger", "unknownName"),
	freeze.Rename("replay.round", "strangers", "impossibleStarts"),
	freeze.Rename("spec.server", "former", "formerConfig"),
	freeze.Rename("spec.server", "change", "lastConfigEntry"),
	freeze.Rename("spec.server", "applies", "configAppliedAt"),
	freeze.Rename("spec.server", "unexplained", "unexplainedConfig"),
	freeze.Rename("spec.server", "later", "laterAnswers"),
	freeze.Rename("spec.server", "requests", "leaderRequests"),
	freeze.Rename("spec.server", "asked", "voteRequests"),
	freeze.Rename("spec.server", "heard", "highestTermReceived"),
	freeze.Rename("spec.server", "mayCommit", "commitLimit"),
	freeze.Rename("spec.server", "mayCommitTerm", "commitLimitTerm"),
	freeze.Rename("spec.server", "mayCommitOld", "formerCommitLimit"),
	freeze.Rename("spec.server", "carried", "commitBeforeRestart"),
	freeze.Rename("spec.server", "relayed", "commitFromVotes"),
	freeze.Rename("spec.server", "newer", "newerEntryIndex"),
	freeze.Rename("spec.server", "chunksTo", "chunksReceivedTerm"),
	freeze.Rename("spec.server", "chunksFrom", "chunksSentTerm"),
	freeze.Rename("spec.server", "fall", "commitFall"),
	freeze.Rename("spec.server", "stated", "shownCommit"),
	freeze.Rename("spec.server", "acted", "hasLines"),
	freeze.Rename("spec.server", "restored", "storedTermUnknown"),
	freeze.Rename("spec.server", "ledUnseen", "unseenLeaderTerm"),
	freeze.Rename("spec.server", "sentWrongIn", "wrongEntriesTerm"),
	freeze.Rename("spec.server", "stood", "timeoutTerm"),
	freeze.Rename("spec.server", "committable", "committableIndex"),
	freeze.Rename("spec.server", "signs", "nextSignatureIndex"),
	freeze.Rename("spec.server", "logShown", "logShownAt"),
	freeze.Rename("spec.server", "logEndIn", "logEndTerm"),
	{Do: func(n *freeze.Node) { n.Type = TypeAfter6df456f9(n.Type) }},
	// How a program logs is one value. d7822ec8 had it in a group, in the decoder of plain JSON, and in each machine.
	{Type: "spec.Group", Do: conventionsOfGroup},
	{Type: "internal/plain.Mapping", Do: conventionsOfMapping},
	{Type: "internal/plain.decoder", Do: conventionsOfDecoder},
	{Type: "spec.Machine", Do: conventionsOfMachine},
	freeze.Drop("internal/plain.cluster", "copied"),
	// The former voters come from the entry that has replaced them.
	{Type: "spec.server", Do: formerVotersOfChange},
	freeze.Drop("spec.server", "formerConfig"),
	freeze.Drop("spec.server", "formerUntil"),
	// Leader Completeness keeps the highest commit index of each term, where dd518216 kept only the highest of all.
	{Type: "invariants.leaderCompleteness", Do: commitIndexesByTerm},
	// What a pass has checked follows from the rules.
	freeze.Drop("internal/conventions.Row", "Shows"),
	{Do: func(n *freeze.Node) { n.Type = TypeAfter93d79f12(n.Type) }},

	// Our header has one reader.
	exported("adapters/native.header", "profile", "shows", "voters", "complete", "decoded", "wholeRun", "listed", "everyMessage", "voterLists", "stated", "learned"),
	{Type: "adapters/rpc.header", Do: headerOfCalls},
	{Type: "adapters/native.decoder", Do: bookOfDecoder},
	{Type: "adapters/rpc.decoder", Do: bookOfDecoder},
	{Type: "internal/ownlog/plain.decoder", Do: bookOfEvents},
	freeze.Drop("internal/ownlog/plain.decoder", "strict", "besideCalls"),

	// Every line of a single log is timed, as those of several are.
	freeze.Drop("story/internal/record.journal", "latest"),
	// An empty field of a command no longer counts. A hash cannot be converted, so a resumed check goes on hashing as it began.
	{Type: "internal/ownlog/plain.contents", Do: func(n *freeze.Node) { n.Fields["keepsEmpty"] = freeze.Bool(true) }},
	{Type: "internal/ownlog/recording.group", Do: copiesOfForms},

	// No advice depends on who has led a partition last.
	freeze.Drop("spec/metadata.offline", "lastLeader"),

	// The diagnosis of stalls takes the states and the numbering from the checker.
	{Type: "internal/stall.Watcher", Do: renumberStalls},
	{Type: "internal/stall.server", Do: joinShownFields},
	freeze.Drop("internal/stall.server", "lastIndex", "lastApplied"),

	// The fields of the machine and the replay are named by what they hold.
	{Do: renameFields},

	// A breach says by a value that it proves a loss.
	{Type: "spec.Breach", Do: markLoss},

	// Each field of a server has an owner, and the machine works out for each line what may be missing.
	{Type: "spec.server", Do: divideServer},
	freeze.Drop("spec.Machine", "shows"),

	// A Timeout that shows term 1 may have announced the election of term 2.
	{Type: "internal/ownlog/plain.cluster", Do: openFirstTimeout},

	// The readers of states and of events share the code for entries.
	nested("internal/ownlog/plain.contents", "hashing", "adapters/internal/entry.Hashing", "byText", "ofEmpty", "keepsEmpty"),
	freeze.Rename("internal/ownlog/recording.group", "copies", "first"),
	nested("internal/ownlog/recording.group", "copies", "adapters/internal/entry.Copies", "first", "hasUnknownContents"),

	// A state with an action may be an event.
	{Type: "internal/ownlog/recording.Reader", Do: keepStates},
}

// TypeAfter6df456f9 returns the name that a saved type of that release has in the next one.
func TypeAfter6df456f9(name string) string {
	return cmp.Or(renamedTypes[name], strings.Replace(name, "/witness.", "/msgcheck.", 1))
}

var renamedTypes = map[string]string{
	"replay/internal/witness.place":   "replay/internal/msgcheck.sourceLine",
	"replay/internal/witness.Witness": "replay/internal/msgcheck.Checker",
	"spec/kraft.held":                 "spec/kraft.storedBatch",
	"replay.place":                    "replay.shownState",
	"adapters/hashicorpwrapped.place": "adapters/hashicorpwrapped.lastLine",
	"replay.stranger":                 "replay.unknownName",
}

// TypeAfter93d79f12 returns the name that a saved type of that release has in the next one.
func TypeAfter93d79f12(name string) string {
	return ofOwnLog.Replace(name)
}

var ofOwnLog = strings.NewReplacer(
	"internal/plain.", "internal/ownlog/plain.", "internal/names.", "internal/ownlog/names.",
	"internal/rows.", "internal/ownlog/rows.", "internal/conventions.", "internal/ownlog/conventions.",
)

// NumberedStatic matches the start of the name that aa094fc gave to an adapter or its tables.
var NumberedStatic = regexp.MustCompile(`^(adapter|tables) \d+ `)

// nested is the step for fields that have moved into a struct of their own, which is a new field.
func nested(typ, field, typeOfField string, fields ...string) freeze.Step {
	return freeze.Step{Type: typ, Do: func(n *freeze.Node) {
		moved := freeze.Fields{}
		for _, name := range fields {
			moved[name] = n.Take(name)
		}
		n.Fields[field] = freeze.Struct(typeOfField, moved)
	}}
}

// exported is the step for fields whose names have got a capital letter.
func exported(typ string, fields ...string) freeze.Step {
	return freeze.Step{Type: typ, Do: func(n *freeze.Node) {
		for _, name := range fields {
			freeze.Rename(typ, name, strings.ToUpper(name[:1])+name[1:]).Do(n)
		}
	}}
}
