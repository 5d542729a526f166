package recording

import (
	"bytes"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// A native action has its state under "after", and an event may have it there too. In a whole run, the signs among the first lines tell
// the two apart (signs.go). Elsewhere they stay native, since the reader of events would excuse values that "after" rules out.

// surveyNested takes the first lines of a file whose first action is nested. hasFlatEvent says that a flat event has come before that.
func (r *reader) surveyNested(head [][]byte, hasFlatEvent bool) {
	r.fitsBothForms, r.signs = true, ofEventKey.when(hasFlatEvent)
	for _, text := range head {
		r.signs = r.signs.with(text)
	}
	r.hasNestedEvents = r.signs.areEvents()
	if r.hasNestedEvents || len(head) >= openingStates {
		r.opening.undecided = 0
	}
}

// isWholeRun reports whether the flags or a header declare one.
func (r *reader) isWholeRun() bool {
	return r.in.Headers.Common.WholeRun || r.in.Headers.HasOwnWholeRun || r.in.Groups.WholeRun
}

// readsNestedEvents reports whether those lines are events.
func (r *reader) readsNestedEvents() bool { return r.hasNestedEvents && r.isWholeRun() }

// followNested takes one of the first lines of a live input. Until one of them decides, they are checked as native actions, and kept.
func (r *reader) followNested(rec *ingest.Record) {
	o := &r.opening
	o.undecided--
	r.signs = r.signs.with(rec.Data)
	isRecording := r.seen[ofState] && (r.wrapper != "after" || r.keepsStates) // otherwise those may be the initial states of events
	switch {
	case r.in.IsMember, isRecording, r.seen[ofEvent], r.seen[ofCall]:
		o.undecided, o.actions = 0, nil
	case !r.isWholeRun() || !bytes.Contains(rec.Data, []byte(`"action"`)):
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
	if line.Get("preVote").Bool() && a.Message.Type != spec.NoMessage { // the native reader has taken it for a vote
		a.Kind, a.Message = spec.Observe, spec.Message{}
		return
	}
	isMessageRead := line.Get("message.from").Exists() || line.Get("message.to").Exists()
	if !r.isWholeRun() || !isNested(line) || !hasSignOfEvent(line) || isMessageRead {
		return
	}
	advice := "pass -a json"
	if !line.Get("after").Exists() { // as events, the states under "before" would leave many effects unchecked
		advice = `add the state under "after"`
	}
	a.Flags |= spec.LinesLost
	out.Mistakes = []adapters.Mistake{{
		Rule: adapters.UnknownKey, About: "nested event",
		Text: `this line has the keys of an event, among native actions; ` + advice + `, or write its message under "message", with "term"`,
	}}
}

// doubtNativeValue prevents a pass if a later event a has a value that its reader leaves out.
func (r *reader) doubtNativeValue(rec *ingest.Record, a *spec.Action, out *adapters.Outcome) {
	mayHave := func(word string) bool { return bytes.Contains(rec.Data, []byte(word)) } // much faster than parsing
	if r.signs&^(ofSharedValue|ofNativeRole) == ofUncastVote && mayHave(`"message"`) && gjson.GetBytes(rec.Data, "message.term").Exists() {
		out.Mistakes = append(out.Mistakes, nativeAmongEvents)
	}
	if !mayHave("stateHash") && !mayHave("config") {
		return
	}
	haveVotersChanged := out.Verdict == adapters.Checked && r.in.Groups.List[a.Group].Conventions.Denies(conventions.FixedVoters)
	if path := nativePath(gjson.ParseBytes(rec.Data), haveVotersChanged); path != "" {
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
func (o *opening) followWrappers(l *line, text []byte, isEvent bool) {
	switch {
	case l.shape == ofState && l.wrapper != "":
		o.stateWrapper = l.wrapper
	case isEvent && o.eventWrapper == "" && o.events < openingStates:
		o.events++
		if paths := objectsWithRole(gjson.ParseBytes(text), "", 0); len(paths) > 0 {
			o.eventWrapper = strings.Clone(paths[len(paths)-1]) // "after" follows "before"
			o.eventHasDisk = names.ShowsDisk(gjson.GetBytes(text, "after"))
		}
	}
}

// sharesWrapper reports whether the states stand where the events have theirs. States with disks stay states, unless an event has a
// disk under "after" too: the lines then leave out what has not changed.
func (o *opening) sharesWrapper() bool {
	return o.eventWrapper != "" && o.eventWrapper == o.stateWrapper && (!o.hasDisks || o.eventHasDisk)
}
