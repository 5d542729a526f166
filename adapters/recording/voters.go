package recording

import (
	"cmp"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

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
	beginsChange := l.hasOnlyLabel("ChangeConfiguration") || hasConfigEntry(l.text(keyLog))
	if !isAskedFor && !beginsChange && !r.hasOtherVoters(g, l.text(keyConfig)) {
		return
	}
	g.wereEvents = r.areEvents[ofState] && !isAskedFor
	r.keepStates()
}

// parse finds the keys of a line. It takes the whole state under "after" of an event for a state, once its voters change, or an earlier one has been a state.
func (r *reader) parse(rec *ingest.Record) *jsonline.Object[line] {
	mayBeNestedEvent := r.isWholeRun() && (r.hasNestedEvents || r.hasOnlyEvents(rec.Data))
	hasStatesAfter := r.wrapper == "after" || r.heads != nil && r.heads.StatesAreAfter
	if r.keepsStates && hasStatesAfter || mayBeNestedEvent && r.changesNestedVoters(jsonline.View(rec.Data)) {
		o := nestedFormat.Parse(jsonline.View(rec.Data))
		if o.Syntax == jsonline.Valid && o.Fields.shape == ofState {
			if !r.keepsStates {
				r.keepStates()
			}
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

// changesNestedVoters reports whether a line has "config" under "after", and it or an earlier one begins a change.
func (r *reader) changesNestedVoters(text string) bool {
	if !strings.Contains(text, `"config"`) { // much faster than parsing
		return false
	}
	values := gjson.GetMany(text, pathOfNestedVoters, "group", "action", "after.log", "event")
	config, g := values[0], r.groupAt(r.events.Group(values[1].String()).Index)
	conventions.NoteMayTurnToStates(&g.Recording)
	label := cmp.Or(values[2].Str, values[4].Str)
	beginsChange := label == "ChangeConfiguration" || hasConfigEntry(values[3].Raw)
	changes := config.Exists() && (r.keepsStates || beginsChange || r.hasOtherVoters(g, config.Raw))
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

// hasOtherVoters reports whether a configuration is not the declared one, or is unreadable. The settings of an application are none.
func (r *reader) hasOtherVoters(g *group, config string) bool {
	r.mistakes.Reset()
	id := r.parseConfig(g, config)
	return id != 0 && id != g.Voters || len(r.mistakes.List) > 0
}

// followNamedChange takes the name of an action beside a state, if that is a step in a change of the voters.
func (r *stateReader) followNamedChange() {
	switch {
	case r.hasOnlyLabel("ChangeConfiguration"):
		r.g.noteVoterChange()
		if r.role == spec.Leader {
			r.g.beforeChange = cmp.Or(r.s.Config, r.g.Voters)
		}
	case r.g.hasConfigs && r.hasOnlyLabel("Apply") && r.precedesVoters(): // ApplyConfiguration may have a line of its own
		r.a.After.AppliedIndex--
		r.a.HasHash = false
	}
}

// hasNewVoters reports whether a state has other voters than the last one of its server, and no entry of its log has those.
func (r *stateReader) hasNewVoters() bool {
	now := &r.a.After
	setsVoters := func(e spec.Entry) bool { return e.Config == now.Config }
	return r.has(keyConfig) && now.Config != cmp.Or(r.s.Config, r.g.Voters) && !slices.ContainsFunc(r.s.log.entries, setsVoters)
}

// appendsChange reports whether a leader's log grows on a line that changes the voters.
func (r *stateReader) appendsChange() bool {
	now := &r.a.After
	if now.Role != spec.Leader || now.LastIndex <= r.s.LastIndex {
		return false
	}
	mayLeaveJoint := r.g.namedChanges > 0 && len(r.g.hiddenChanges) > 0 && !r.hasOnlyLabel("ClientRequest") // no client asks for that entry
	return r.hasOnlyLabel("ChangeConfiguration") || mayLeaveJoint || r.hasNewVoters()
}

// hidesChange reports whether a line may apply a change of the voters, and its log does not say which entry that is.
func (r *stateReader) hidesChange() bool {
	isChange := func(e spec.Entry) bool { return e.Config != 0 }
	isOnlyNamed := r.hasOnlyLabel("ChangeConfiguration") && !slices.ContainsFunc(r.s.log.entries, isChange)
	return (isOnlyNamed || r.hasNewVoters()) && !r.appendsChange()
}

// followHiddenChange takes such a line. If the entry of that change has most likely had a line too, no skip may pass.
func (r *stateReader) followHiddenChange() {
	switch s := r.s; {
	case s.usedChanges < r.g.namedChanges && !r.g.precedeSteps: // it is a named one, whose line has shown its entry
		s.usedChanges++
	case r.g.namedChanges > 0, r.hasOnlyLabel("Apply"):
		s.applies.changeUpTo = r.a.After.CommitIndex
	default:
		r.allowUnshownApplies()
	}
}

// requestsChange reports whether the new voters beside a ClientRequest come from its own entry.
func (r *stateReader) requestsChange() bool {
	mayBeOfEarlierEntry := r.g.Profile.ConfigOnApply || r.s.Config == r.g.beforeChange
	return r.hasNewVoters() && !mayBeOfEarlierEntry
}

// mostHiddenChanges is how many are remembered. Any earlier entry may then be one.
const mostHiddenChanges = 64

// noteHiddenChanges takes the new entries on a line that appends a change. They need not have "config".
func (r *stateReader) noteHiddenChanges() {
	if r.hasOnlyLabel("ChangeConfiguration") {
		r.g.namedChanges++
	}
	entries := r.a.Entries
	if !r.has(keyLog) { // a request may yet show that entry with a command
		entries = []spec.Entry{{Index: r.a.After.LastIndex, Term: r.a.After.LastTerm}}
	}
	for _, e := range entries {
		if known := r.g.hiddenChanges; e.Index > r.s.LastIndex && e.Config == 0 {
			r.g.hiddenChanges = append(known[max(0, len(known)+1-mostHiddenChanges):], spec.Entry{Index: e.Index, Term: e.Term})
		}
	}
}

// unmarkHiddenChanges keeps a state from calling such an entry a command, which every server would have to apply.
func (r *stateReader) unmarkHiddenChanges() {
	for i, e := range r.a.Entries {
		if e.Kind == spec.Command && r.g.mayBeChange(e) {
			r.a.Entries[i].Kind = spec.UnknownEntry
		}
	}
}

// mayBeChange reports whether an entry may be one of those. Its term may be unknown.
func (g *group) mayBeChange(e spec.Entry) bool {
	known := g.hiddenChanges
	mayBeForgotten := len(known) == mostHiddenChanges && e.Index < known[0].Index
	isSame := func(change spec.Entry) bool {
		return change.Index == e.Index && cmp.Or(e.Term, change.Term) == change.Term
	}
	return mayBeForgotten || slices.ContainsFunc(known, isSame)
}

// precedesVoters reports whether a state has just applied a committed change, and still has the voters from before that.
func (r *stateReader) precedesVoters() bool {
	now := &r.a.After
	isNew := now.AppliedIndex > r.s.AppliedIndex && now.AppliedIndex <= now.CommitIndex
	setsOwnVoters := func(e spec.Entry) bool { return e.Index >= now.AppliedIndex && e.Config == now.Config }
	return isNew && r.s.log.at(now.AppliedIndex).Config != 0 && !slices.ContainsFunc(r.s.log.entries, setsOwnVoters)
}
