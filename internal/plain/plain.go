// Package plain reads JSON events as people write them, and states without actions. See docs/json.md.
//
// A line is read in two stages. The first looks at the line alone, and finds the event and the keys by the table in
// package names. The second turns them into steps. It remembers what each server has shown, because a name often leaves
// open whose value it is, or whether it is from before the step. A value that stays ambiguous is not claimed.
package plain

import (
	"bytes"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/jsonline"
	"github.com/tracecheck/tracecheck/internal/names"
	"github.com/tracecheck/tracecheck/spec"
)

// Name is that of the adapter.
const Name = "json"

// Adapter returns the adapter that reads by a mapping. The zero Mapping leaves everything to the table of names.
func Adapter(m Mapping) *adapters.Adapter {
	format := m.format()
	return &adapters.Adapter{
		Name:  Name,
		Title: "the events or states of any Raft, as plain JSON",
		Doc: `Write one JSON object for each event, in your own words: {"node":"n1","event":"become_leader","term":2}.
The summary says how the keys were read. Add --whole-run if every step has a line. See docs/json.md.`,
		Shows: partialFacts,
		Sniff: sniff,
		Ahead: format.Ahead,
		New:   func(groups *spec.Groups) adapters.Decoder { return newDecoder(groups, m, format) },
	}
}

// partialFacts is what any trace of events is taken to show. A whole run shows wholeFacts.
const (
	partialFacts = spec.ShowsTerm | spec.ShowsRole | spec.ShowsLastIndex | spec.ShowsLogTerms | spec.ShowsContents | spec.ShowsCommit | spec.ShowsConfig
	wholeFacts   = partialFacts | spec.ShowsVote | spec.ShowsApply | spec.ShowsReceives | spec.ShowsRestart | spec.ShowsClientAcks
)

// profile allows what the paper or raft.tla does. The lines may change SelfVoteOnTimeout and AppliesCommandsOnly.
var profile = spec.Profile{Name: "raft", SelfVoteOnTimeout: true, SendsAfterStepDown: true, CommitsPastRequest: true, CommitMayFall: true}

// The scores of [sniff]. Only the adapters for our own formats give way to the higher one.
const (
	mayBeEvents = 60
	areEvents   = 100
)

// sniff looks for a step of Raft, or a state, with its server and its term.
func sniff(lines [][]byte) (score int) {
	format := Mapping{}.format()
	for _, text := range lines {
		if !bytes.HasPrefix(bytes.TrimSpace(text), []byte("{")) || !jsonline.IsValid(text) {
			continue
		}
		object := gjson.ParseBytes(text)
		if object.Get("tracecheck").Exists() {
			if object.Get("profile").Str == "kraft" || object.Get("profile.name").Str == "kraft" {
				return areEvents
			}
			return 0
		}
		l := parse(format, object.Raw)
		l.takeOwnState(format)
		for _, text := range l.members() {
			if state := parse(format, text); state.isState() {
				score = max(score, mayBeEvents)
			}
		}
		switch step := l.event.Step; {
		case isNative(object):
			return 0
		case !l.isOfRaft():
		case step > names.Dismiss && !l.event.IsMessage() || object.Get("action").Exists():
			score = areEvents
		default:
			score = max(score, mayBeEvents)
		}
	}
	return score
}

// foreignPaths are keys that are no misspellings of ours, but show a format of the user's own.
var foreignPaths = strings.Fields("state step tick t after.log message.mterm")

// isNative reports whether a line without a header has the form of our own format.
func isNative(object gjson.Result) bool {
	nested := object.Get("after").IsObject() || object.Get("before").IsObject() || object.Get("message").IsObject()
	action := object.Get("action").Str
	isCapitalised := action != "" && action[0] <= 'Z' && !strings.ContainsAny(action, "_ ")
	hasOnlyPosition := len(object.Map()) == 4 && object.Get("index").Exists()
	isForeign := slices.ContainsFunc(foreignPaths, func(path string) bool { return object.Get(path).Exists() })
	return !isForeign && isCapitalised && object.Get("server").Exists() && (nested || hasOnlyPosition)
}

// isOfRaft reports whether a line cannot well be that of another program. Many have a "start" and an "epoch".
func (l *line) isOfRaft() bool {
	step := l.event.Step
	hasTerm := l.hasAny(names.Term, names.OwnTerm, names.NewTerm, names.MessageTerm, names.ReplyTerm)
	elects := step >= names.Timeout && step <= names.BecomeVoter
	callsRaft := step >= names.RequestVote && step <= names.AppendEntries || step == names.BeginQuorumEpoch
	hasPosition := l.hasAny(names.Commit, names.NewCommit, names.LastIndex, names.Vote) || step == names.Fetch && l.has(names.EndOffset) ||
		l.has(names.Index) && step >= names.ClientRequest && step <= names.Apply
	hasServer := l.has(names.Server) || l.has(names.From) && (l.name != "" || l.role != spec.UnknownRole) // in a stored record, "from" is an index
	return hasServer && hasTerm && (elects || callsRaft || hasPosition || l.role != spec.UnknownRole)
}

// Leads reports whether some lines are more surely plain events than a trace in one of our own formats.
func Leads(score int) bool { return score == areEvents }
