package recording

import (
	"bytes"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
)

// A native action has its state under "after", and an event may have it there too. In a whole run, the messages among the first lines tell
// the two apart, and so does a Timeout without a vote. Elsewhere they stay native, since the reader of events would excuse values that
// "after" rules out.

// isNestedEvent reports whether a line has a state under "after", and an action or a message that only events have.
func isNestedEvent(line gjson.Result) bool {
	if !line.Get("after").IsObject() || line.Get("message.term").Exists() {
		return false
	}
	hasTerm := func(object gjson.Result) bool { return names.CountKeys(object, "messageterm", "mterm") > 0 }
	action := line.Get("action").Str
	hasEnds := line.Get("from").Exists() && line.Get("to").Exists() && namesMessage(action)
	return hasTerm(line) || hasTerm(line.Get("message")) || hasEnds || action == "VoteAccepted" || action == "UpdateTerm"
}

// hidesRequest reports whether a line is a handler without its message, which a native whole run would show.
func hidesRequest(line gjson.Result) bool {
	return line.Get("action").Str == "HandleRequestVoteRequest" && line.Get("after").IsObject() && !line.Get("message").Exists()
}

// nativePaths have the values that only the reader of native actions checks.
var nativePaths = []string{"stateHash", "after.config", "entry.config"}

// nativePath returns the first of those that a line has, or "".
func nativePath(line gjson.Result) string {
	if i := slices.IndexFunc(nativePaths, func(path string) bool { return line.Get(path).Exists() }); i >= 0 {
		return nativePaths[i]
	}
	return ""
}

// castsNoVote reports whether a line is the Timeout of raft.tla. A native one votes for its server, unless a profile says otherwise.
func castsNoVote(line gjson.Result) bool {
	return line.Get("action").Str == "Timeout" && line.Get("after.role").Str == "Candidate" && line.Get("after.votedFor").Raw == "null"
}

// signs are what the first lines have shown of the two forms.
type signs uint8

const (
	ofNativeValue   signs = 1 << iota // see [nativePaths]
	ofNativeMessage                   // which the reader of events takes too
	ofProfile                         // of which that reader takes only a part
	ofEventKey                        // which the native format refuses
	ofHiddenRequest
	ofUncastVote
)

func signsOf(text []byte) signs {
	line := gjson.ParseBytes(text)
	return ofNativeValue.when(nativePath(line) != "") |
		ofNativeMessage.when(line.Get("message.term").Exists()) |
		ofProfile.when(line.Get("profile").Exists()) |
		ofEventKey.when(isNestedEvent(line) || line.Get("after.log").Exists()) |
		ofHiddenRequest.when(hidesRequest(line)) |
		ofUncastVote.when(castsNoVote(line))
}

func (s signs) when(isShown bool) signs {
	if isShown {
		return s
	}
	return 0
}

func (s signs) has(all signs) bool { return s&all == all }

// areNative reports whether no further line can make events of these.
func (s signs) areNative() bool { return s.has(ofNativeValue) || s.has(ofNativeMessage|ofProfile) }

func (s signs) areEvents() bool {
	fitsBadly := s.has(ofHiddenRequest) || s.has(ofUncastVote) && !s.has(ofProfile) // as native actions, they would be accused
	return !s.areNative() && (s.has(ofEventKey) || fitsBadly && !s.has(ofNativeMessage))
}

// surveyNested takes the first lines of a file whose first action is nested. hasFlatEvent says that a flat event has come before that.
func (r *reader) surveyNested(head [][]byte, hasFlatEvent bool) {
	r.mayBeNestedEvents, r.signs = true, ofEventKey.when(hasFlatEvent)
	for _, text := range head {
		if r.signs |= signsOf(text); r.signs.areNative() {
			break
		}
	}
	r.hasNestedEvents = r.signs.areEvents()
	if r.hasNestedEvents || r.signs.areNative() || len(head) >= openingStates {
		r.opening.undecided = 0
	}
}

// isWholeRun reports whether the flags or a header declare one.
func (r *reader) isWholeRun() bool { return r.in.Headers.Common.WholeRun || r.in.Groups.WholeRun }

// readsNestedEvents reports whether those lines are events.
func (r *reader) readsNestedEvents() bool { return r.hasNestedEvents && r.isWholeRun() }

// followNested takes one of the first lines of a live input. Until one of them decides, they are checked as native actions, and kept.
func (r *reader) followNested(rec *ingest.Record) {
	o := &r.opening
	o.undecided--
	r.signs |= signsOf(rec.Data)
	switch {
	case r.in.IsMember, r.seen[ofState], r.seen[ofEvent], r.seen[ofCall], r.signs.areNative():
		o.undecided, o.actions = 0, nil
	case !r.isWholeRun() || !gjson.GetBytes(rec.Data, "action").Exists():
	case r.signs.areEvents():
		r.takeOverFromActions()
	default:
		o.actions = append(o.actions, keptLine{bytes.Clone(rec.Data), rec.Ref})
	}
}

// takeOverFromActions gives the groups to the reader of events, and lets it learn from the lines so far.
func (r *reader) takeOverFromActions() {
	r.hasNestedEvents, r.seen[ofAction] = true, false
	for _, g := range r.in.Groups.List {
		g.Recorded = false
		r.events.TakeOver(g.Name, false)
	}
	for _, kept := range r.opening.actions {
		r.reread(kept)
	}
	r.opening.undecided, r.opening.actions = 0, nil
}

// doubtNestedEvent takes a native action a with mistakes. If it is an event, its message counts as lost, so that its state accuses nobody.
func (r *reader) doubtNestedEvent(rec *ingest.Record, a *spec.Action, out *adapters.Outcome) {
	line := gjson.ParseBytes(rec.Data)
	isMessageRead := line.Get("message.from").Exists() || line.Get("message.to").Exists()
	if !r.isWholeRun() || !isNestedEvent(line) || isMessageRead {
		return
	}
	a.Flags |= spec.LinesLost
	out.Mistakes = []adapters.Mistake{{
		Rule: adapters.UnknownKey, About: "nested event",
		Text: `this line has the keys of an event, among native actions; pass -a json, or write its message under "message", with "term"`,
	}}
}

// doubtNativeValue prevents a pass if a later event has a value that its reader leaves out.
func (r *reader) doubtNativeValue(rec *ingest.Record, out *adapters.Outcome) {
	mayHave := func(word string) bool { return bytes.Contains(rec.Data, []byte(word)) } // much faster than parsing
	if r.signs == ofUncastVote && mayHave(`"message"`) && gjson.GetBytes(rec.Data, "message.term").Exists() {
		out.Mistakes = append(out.Mistakes, nativeAmongEvents)
	}
	if !mayHave("stateHash") && !mayHave("config") {
		return
	}
	if path := nativePath(gjson.ParseBytes(rec.Data)); path != "" {
		out.Mistakes = append(out.Mistakes, adapters.Mistake{
			Rule: adapters.UnknownKey, About: path,
			Text: `"` + path + `" is checked only in the native format, which has each message under "message", with "term"`,
		})
	}
}

var nativeAmongEvents = adapters.Mistake{
	Rule: adapters.UnknownKey, About: "native message",
	Text: `this line has a native message, and earlier ones were read as events; if all are native, name their profile in the header`,
}

// followWrappers takes one of the first lines. If events have their states under some key, a line with an unknown event has too.
func (o *opening) followWrappers(l *line, text []byte) {
	switch {
	case l.shape == ofState && l.wrapper != "":
		o.stateWrapper = l.wrapper
	case l.shape == ofEvent && o.eventWrapper == "" && o.events < openingStates:
		o.events++
		if paths := objectsWithRole(gjson.ParseBytes(text), "", 0); len(paths) > 0 {
			o.eventWrapper = strings.Clone(paths[len(paths)-1]) // "after" follows "before"
		}
	}
}

func (o *opening) sharesWrapper() bool {
	return o.eventWrapper != "" && o.eventWrapper == o.stateWrapper
}
