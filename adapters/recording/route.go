package recording

import (
	"bytes"
	"slices"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters/internal/jsonline"
	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/adapters/internal/plain"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// This file decides which reader gets a line. The keys of a line give its shape (line.go), but two shapes overlap with that of an event:
// {"action":"Restart","server":"a"} is a native action too, and a state may have the label "Timeout". Those lines are events if
// another line of their input can be nothing else. But a recording may note the message behind a state, and the reader of events knows
// nothing of disks. So the states of an input stay states if one of its first lines fits only a recording; messages.go then reads the rest.

// shapeOf returns which reader gets a line, given what the user has declared and what the trace has had.
func (r *reader) shapeOf(l *line) shape {
	isOfActions := r.seen[ofAction] && !r.seen[ofState] // its program may print lines of its own between them
	switch {
	case l.shape == ofHeader: // a header counts anywhere
	case r.in.Headers.Common.IsKRaft, l.shape == ofAction && (r.first == ofEvent || r.readsNestedEvents()):
		return ofEvent
	case l.shape == ofState && r.keepsStates && r.hasHeader():
	case (r.isEvent(l) || r.areEvents[l.shape] || l.shape == ofAction && r.hasStatesOfActions()) && !r.seen[ofAction]: // among native actions, a flat key is a mistake
		return ofEvent
	case l.shape == ofCall: // a call needs no header, and may stand among actions
	case l.shape == ofState && !r.hasHeader(): // without a header, it is the program's own JSON
		return ofEvent
	case l.shape != ofState && r.in.Headers.Lines == 0 && !r.seen[ofState], // nothing says yet that the input is in our format
		isOfActions && l.shape != ofAction && !l.isBare:
		return ofOther
	}
	return l.shape
}

// hasStatesOfActions reports whether the states so far have been events in all but their reader.
func (r *reader) hasStatesOfActions() bool {
	return slices.ContainsFunc(r.groups, func(g *group) bool { return g != nil && g.hasMessages && conventions.NamesActions(&g.Recording) })
}

// isEvent reports whether a line shows that those of its shape are events. The reader of states would drop the entry of an action, and miss the
// steps of the actions without a whole state. But only that reader knows a bootstrapped log, and it keeps an input once the opening is over.
func (r *reader) isEvent(l *line) bool {
	saysMore := l.isAction && (l.hasEntry || r.opening.lacksEffect || r.areEvents[ofAction])
	isExact := l.isStepOfSpec && r.opening.isWholeRun
	if l.shape == ofState && r.hasSharedKeys && !r.opening.isWholeRun { // elsewhere, the reader of events would check less
		return false
	}
	isUndeclared := r.in.Groups.WholeRun && r.in.Headers.Lines == 0                                                // only a header says that a program's own names are mere labels
	hasOnlyVoters := r.first == ofEvent && l.has(keyConfig) && l.hasOwnTerm && l.labels != [len(l.labels)]string{} // that reader has yielded only to follow those
	return l.isEvent || (l.hasMessage || hasOnlyVoters) && isUndeclared || (saysMore || isExact) && !r.beginsWithLog && r.opening.isOpen
}

// needsEvents reports whether a line has values that the reader of its shape would refuse or drop, and that of events takes.
func (p *parser) needsEvents(object gjson.Result) bool {
	switch p.shape {
	case ofAction:
		return !isNested(object) && slices.ContainsFunc(p.leaves, leaf.isOnlyOfEvents)
	case ofState:
		p.hasOwnEnd = object.Get("ownLastIndex").Exists()
		mayHaveEntry := names.CountKeys(object, "index", "entry", "entries", "command") > 0
		mayBeAction := p.paths[keyTerm] == "currentTerm" || (p.prefersState || object.Get("action").Exists()) && mayHaveEntry
		if !mayBeAction && !slices.ContainsFunc(p.leaves, leaf.mayHoldMessage) {
			return false
		}
		s := p.spell(object)
		if p.isTitledBySentence(s) {
			p.sentence, p.hasOwnTerm = s.TitlePaths[0], object.Get("currentTerm").Exists()
			return false
		}
		p.titles = append(p.titles, s.TitlePaths...)
		p.isAction, p.isStepOfSpec, p.hasMessage = s.IsAction, s.IsStepOfSpec, s.HasMessage
		p.beside = s.PathsBeside
		p.hasEntry, p.writes, p.hasOwnTerm = s.HasEntry, s.WritesEntries, s.Paths[names.OwnTerm] == "currentTerm"
		return s.IsActionWithMessage
	}
	return false
}

// isTitledBySentence reports whether a line has a logger's free text, which names no action. That need not be part of its template.
func (p *parser) isTitledBySentence(s *plain.Spelling) bool {
	isTitle := func(f leaf) bool {
		return f.path == s.TitlePaths[0] && f.path != "action" && jsonline.IsSentence(f.value)
	}
	return len(s.TitlePaths) == 1 && slices.ContainsFunc(p.leaves, isTitle)
}

// isNested reports whether a line has a state or a message where the native format has them.
func isNested(object gjson.Result) bool {
	has := func(path string) bool { return object.Get(path).Exists() }
	return has("after") || (has("before") || has("message.term")) && !has("currentTerm") // an event may have those too
}

// flatKeys are those that the native format has only within an object.
var flatKeys = []names.Key{names.OwnTerm, names.MessageTerm, names.Role, names.Commit, names.Candidate, names.To}

func (f leaf) isOnlyOfEvents() bool { return slices.Contains(flatKeys, names.KeyOf(f.path)) }

// keysOfMessages are those of which a line with a message has at least one.
var keysOfMessages = []names.Key{names.MessageTerm, names.ReplyTerm, names.From, names.To, names.Message}

func (f leaf) mayHoldMessage() bool { return slices.Contains(keysOfMessages, names.KeyOf(f.path)) }

// noteRecording looks for a line that fits only a recording, until the input turns out to have events.
func (r *reader) noteRecording(l *line, text []byte) {
	var isBootstrapped bool // no action has brought its first entries
	if isStep := l.shape != ofHeader && l.shape != ofOther; isStep && !r.hasBegun {
		r.beginsWithLog = l.numbers[keySnapshotIndex] > 0 || gjson.Get(l.text(keyLog), "#(term>0)").Exists()
		r.hasBegun = r.beginsWithLog || l.role != spec.Follower
		startsLate := l.hasOnlyLabel("Restart") && l.numbers[keyTerm] > 1 // events would need a profile for that
		mayBeEvents := l.isAction && !startsLate || l.hasMessage
		isBootstrapped = r.beginsWithLog && r.opening.isWholeRun && !mayBeEvents
	}
	r.hasSharedKeys = r.hasSharedKeys || l.keys&ofBothReaders != 0 && !r.areEvents[ofState]
	switch {
	case r.keepsStates, r.areEvents[ofState]:
	case l.shape == ofHeader: // only the reader of states knows a bootstrapped log
		r.keepsStates = gjson.GetBytes(text, "profile.bootstrapTerm").Uint() > 0
	case l.shape != ofState:
		r.keepsStates, r.hasMarker = l.isOnlyOfCalls(text), r.hasMarker || l.shape == ofCall
	case l.hasKeysOfRecording(), r.hasMarker && l.hasTermOfState(), isBootstrapped:
		r.keepsStates = true
	case l.hasUnnamedStep():
		r.keepsStates, r.keepsByLabels = true, true
	case l.role == spec.Candidate && !r.hasCandidate: // later ones may have any label, such as "Tick"
		r.hasCandidate, r.keepsStates = true, !slices.ContainsFunc(l.labels[:], namesStep)
		r.keepsByLabels = r.keepsStates
	}
}

// isOnlyOfCalls reports whether a line is an RPC, or what a test adds to those. {"restart":"a"} fits events too, so it counts only beside "term".
func (l *line) isOnlyOfCalls(text []byte) bool {
	return l.shape == ofCall && valueOf(text, "restart") == ""
}

func namesStep(label string) bool { return names.EventOf(label).Step.Topic() != names.NoTopic }

// ofBothReaders are the keys of a recording that the events of a whole run may have too; see handover.go.
const ofBothReaders = 1<<keyConfig | 1<<keyStateHash

// hasKeysOfRecording reports whether a state has a value that the reader of events would drop. Some of those keys are common in events
// too, so they count only beside "term", which the manual's events call "currentTerm".
func (l *line) hasKeysOfRecording() bool {
	hasLogOfState := !l.hasOwnEnd && (l.has(keySnapshotIndex) || l.documented.has(keyLastIndex) && !l.has(keyLog))
	return l.keys&ofDisk != 0 || l.hasTermOfState() && hasLogOfState
}

func (l *line) hasTermOfState() bool { return l.documented.has(keyTerm) && !l.hasOwnTerm }

// hasUnnamedStep reports whether a state follows a step, and has no label. Among events, only an initial state lacks one.
func (l *line) hasUnnamedStep() bool {
	return l.labels == [len(l.labels)]string{} && (l.role > spec.Follower || l.numbers[keyCommit] > 0)
}

// isFlatEvent is a quick guess whether a line goes to the reader of events.
func isFlatEvent(text []byte) bool {
	has := func(key string) bool { return gjson.GetBytes(text, key).Exists() }
	mayHaveKey := bytes.Contains(text, []byte(`Term"`)) // much faster than parsing a long log
	return mayHaveKey && has("currentTerm") && (has("action") || has("event") && !jsonline.IsSentence(gjson.GetBytes(text, "event")))
}

// isOnlyEvent reports whether a line has the name of an action, and cannot go to the reader of states.
func (r *reader) isOnlyEvent(rec *ingest.Record) bool {
	namesAction, hasState := r.events.NamesAction(rec)
	staysEvent := r.areEvents[ofState] && !bytes.Contains(rec.Data, []byte(`"config"`)) // see handover.go
	return namesAction && (staysEvent || !r.seen[ofState] && !hasState)
}
