package recording

import (
	"cmp"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters/internal/header"
	"github.com/tracecheck/tracecheck/adapters/internal/jsonline"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/internal/hidden"
	"github.com/tracecheck/tracecheck/spec"
)

// The reader of events counts majorities of the declared voters, so a "config" that repeats those tells it nothing. Once a line has
// another one, the states go to the reader that can follow a change.

// followVoters gives the states to their own reader, for good, if one has other voters or begins a change, or if the check asks for that.
func (r *reader) followVoters(l *line) {
	isAskedFor := l.shape == ofState && hidden.AreStatesOnly(r.in.Groups)
	if !l.has(keyConfig) && !isAskedFor || r.keepsStates || !r.hasHeader() {
		return
	}
	g := r.groupAt(r.events.Group(l.text(keyGroup)).Index)
	g.noteOwnVoters(l)
	beginsChange := l.hasOnlyLabel("ChangeConfiguration") || hasConfigEntry(l.text(keyLog))
	if !isAskedFor && !beginsChange && !r.hasOtherVoters(g, l.text(keyConfig)) {
		return
	}
	g.wereEvents = r.areEvents[ofState] && !isAskedFor
	r.keepStates()
}

// parse finds the keys of a line. An event may have a whole state that is none by its keys alone: it is under "after", or has only the
// end of its log beside "currentTerm". Such a line is read loosely, as a state, once its voters change or an earlier one has been a state.
func (r *reader) parse(rec *ingest.Record) *jsonline.Object[line] {
	mayBeEvent := r.isWholeRun() && (r.hasNestedEvents || r.hasOnlyEvents(rec.Data))
	areLoose := r.hasLooseStates || r.heads != nil && r.heads.StatesAreLoose
	if r.keepsStates && areLoose || mayBeEvent && r.changesVotersOfEvents(jsonline.View(rec.Data)) {
		o := r.looseFormat().Parse(jsonline.View(rec.Data))
		if o.Syntax == jsonline.Valid && o.Fields.shape == ofState {
			if !r.keepsStates {
				r.keepStates()
			}
			r.hasLooseStates = true
			return o
		}
		o.Release()
	}
	return r.lineFormat().Of(rec)
}

// hasOnlyEvents reports whether the lines up to this one are events that have never looked native. A live input cannot look ahead, so
// its first line must tell by itself.
func (r *reader) hasOnlyEvents(text []byte) bool {
	switch {
	case r.first == ofEvent:
		return true
	case r.seen[ofAction]:
		return false
	case r.seen[ofEvent], r.seen[ofState]:
		return r.seen[ofEvent]
	}
	line := gjson.ParseBytes(text)
	return line.Get("event").Exists() && line.Get("after").IsObject() && !line.Get("action").Exists()
}

// changesVotersOfEvents reports whether a line has "config" in such a state, and it or an earlier one begins a change.
func (r *reader) changesVotersOfEvents(text string) bool {
	mentions := func(word string) bool { return strings.Contains(text, word) } // much faster than parsing
	switch {
	case !mentions(`"config"`):
		return false
	case mentions(`"after"`) && gjson.Get(text, pathOfNestedVoters).Exists():
		return r.changesNestedVoters(text)
	}
	return (mentions("ChangeConfiguration") || mentions("ClientRequest")) && r.changesFlatVoters(text)
}

// changesFlatVoters is that for a flat line. Its values may be from before its step, and its "config" may be something else, or never change.
// So the earlier lines must have ruled those out, and this one must show a leader that appends the change.
func (r *reader) changesFlatVoters(text string) bool {
	o := r.looseFormat().Parse(text)
	defer o.Release()
	l := &o.Fields
	namesChange := l.hasOnlyLabel("ChangeConfiguration")
	if o.Syntax != jsonline.Valid || l.role != spec.Leader || !namesChange && !l.hasOnlyLabel("ClientRequest") {
		return false
	}
	g := r.groupAt(r.events.Group(l.text(keyGroup)).Index)
	leader := g.Find(l.text(keyServer))
	if leader == spec.Nil || !r.events.HasExactStates(g.Index) || l.numbers[keyLastIndex] <= r.events.Last(g.Index, leader).LastIndex {
		return false
	}
	if !namesChange && !g.hasOtherQuorums(l.text(keyConfig)) {
		return false
	}
	changes := r.in.Headers.Of(g.Name).Profile.ConfigOnApply || r.hasOtherVoters(g, l.text(keyConfig))
	if changes {
		conventions.NoteActionName(&g.Recording)
	}
	return changes
}

// changesNestedVoters is that for a state under "after".
func (r *reader) changesNestedVoters(text string) bool {
	values := gjson.GetMany(text, pathOfNestedVoters, "group", "action", "after.log", "event")
	config, g := values[0], r.groupAt(r.events.Group(values[1].String()).Index)
	conventions.NoteMayTurnToStates(&g.Recording)
	label := cmp.Or(values[2].Str, values[4].Str)
	beginsChange := label == "ChangeConfiguration" || hasConfigEntry(values[3].Raw)
	changes := r.keepsStates || beginsChange || r.hasOtherVoters(g, config.Raw)
	if changes && (r.seen[ofEvent] || label == "Restart") { // their names stay actions; a bootstrapped cluster begins with that one
		conventions.NoteActionName(&g.Recording)
	}
	return changes
}

func (r *reader) keepStates() {
	r.keepsStates, r.areEvents[ofState], r.opening = true, false, opening{}
	if r.heads != nil && r.scouted == nil { // a scout is ahead of the other files
		r.heads.NeedStates = true
	}
}

// hasConfigEntry reports whether an entry of a log has the key "config". The search for that word is much faster than parsing.
func hasConfigEntry(log string) bool {
	return strings.Contains(log, `"config"`) && len(gjson.Get(log, "#.config").Array()) > 0
}

// hasOtherQuorums reports whether a configuration differs from the declared one in more than its learners and its settings.
func (g *group) hasOtherQuorums(config string) bool {
	shown, _ := header.ReadMembers(gjson.Parse(config))
	declared := g.ConfigOf(g.Voters)
	return len(shown.Voters) > 0 && declared != nil && !slices.Equal(g.ConfigOf(shown.In(g.Group)).Quorums, declared.Quorums)
}

// hasOtherVoters reports whether a configuration is not the declared one, or is unreadable. The settings of an application are none.
func (r *reader) hasOtherVoters(g *group, config string) bool {
	r.mistakes.Reset()
	id := r.parseConfig(g, config)
	return id != 0 && id != g.Voters || len(r.mistakes.List) > 0
}
