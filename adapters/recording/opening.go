package recording

import (
	"bytes"
	"maps"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters/internal/jsonline"
	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/internal/hidden"
	"github.com/tracecheck/tracecheck/spec"
)

// The first states of an input may turn out to be events (route.go). A file shows that before they are read. A live input must not wait,
// so they are checked as states and kept, and the reader of events learns from them when it takes over.

// openingStates is how many states may still turn a recording into events.
const openingStates = 64

// opening is what those states have shown.
type opening struct {
	isOpen             bool   // false after them, and in the saved state of an earlier release
	hasContradiction   bool   // one lacks the effect of its answer or its election: it precedes its step, or only its message shows a fault
	lacksEffect        bool   // likewise for an action without a message, such as VoteAccepted or BecomeLeader
	isWholeRun         bool   // by a header, which the reader may have yet to reach
	hasDisks           bool   // one has had "stored"
	hasExactTimeout    bool   // one has shown its candidate, or is marked as a pre-vote
	hasStayedFollower  bool   // one has left a follower, so a grant may be that of a pre-vote
	eventWrapper       string // the key under which an event has had its state
	eventHasDisk       bool   // that state has had "stored"
	stateWrapper       string // the key under which a line with a mere label, or none, has had its state
	events             int    // how many have been searched for that key
	hasFollowerTimeout bool   // likewise beside "currentTerm", and without that mark
	highestTerm        uint64
	announced          map[string]uint64 // the next term of each server whose last state is that of a Timeout, and shows a follower
	lines              []keptLine
	undecided          int        // how many more lines may show that those with "after" are events; see nested.go
	actions            []keptLine // those so far
}

type keptLine struct {
	text []byte
	ref  spec.Ref
}

// survey takes what a line says about the reader that its input needs.
func (r *reader) survey(l *line, text []byte) {
	o := &r.opening
	o.isWholeRun = o.isWholeRun || r.in.Groups.WholeRun || l.shape == ofHeader && gjson.GetBytes(text, "wholeRun").Bool()
	r.noteRecording(l, text)
	if o.isOpen && o.isWholeRun {
		o.followWrappers(l, text, l.shape == ofEvent || l.shape == ofAction && r.hasNestedEvents)
	}
	if !o.isOpen || l.shape != ofState {
		return
	}
	o.hasDisks = o.hasDisks || l.keys&ofDisk != 0
	if l.hasOnlyLabel("Timeout") {
		isExact := l.role > spec.Follower || gjson.GetBytes(text, "preVote").Bool()
		o.hasExactTimeout, o.hasFollowerTimeout = o.hasExactTimeout || isExact, o.hasFollowerTimeout || !isExact && l.hasOwnTerm
	}
	lacksCandidate, precedesElection := o.followElections(l)
	namesVote := l.hasOnlyLabel("HandleRequestVoteRequest") || l.hasOnlyLabel("VoteAccepted")
	switch {
	case len(o.lines) == openingStates:
		*o = opening{}
	case precedesElection && o.isWholeRun:
		o.hasContradiction = true
	case o.hasDisks: // as events, a lagging disk would be accused
	case r.keepsStates && l.isEvent && r.events.ContradictsAnswer(text):
		o.hasContradiction = true
	case o.isWholeRun && l.hasTermOfState() && !o.hasStayedFollower && namesVote && r.events.LacksVote(text):
		o.hasContradiction = true
	case (l.isAction || l.hasOwnTerm) && !l.isEvent && o.isWholeRun && (lacksCandidate || r.events.ContradictsAnswer(text)):
		o.lacksEffect = true
	}
}

// followElections takes a state, and reports whether it is that of a Timeout which raises the term of a follower, or enters or votes in
// the term after such a line. A Timeout that leaves a follower may begin a pre-vote, but that neither raises a term nor gets a vote.
func (o *opening) followElections(l *line) (lacksCandidate, precedesElection bool) {
	term, server := l.numbers[keyTerm], l.text(keyServer)
	staysFollower := l.role == spec.Follower && l.hasOnlyLabel("Timeout")
	o.hasStayedFollower = o.hasStayedFollower || staysFollower
	raisesTerm := term > max(o.highestTerm, 1) // a cluster may start in term 1
	delete(o.announced, server)
	beginsTerm := l.isAction && l.namesStepDown() && term > o.highestTerm // a live input must not accuse it before its vote arrives
	votesInTerm := l.hasOnlyLabel("VoteAccepted") && term >= o.highestTerm
	followsAnnouncer := (beginsTerm || votesInTerm) && !o.hasExactTimeout && slices.Contains(slices.Collect(maps.Values(o.announced)), term)
	o.highestTerm = max(o.highestTerm, term)
	next, isForAnnouncer := o.announced[l.text(keyVote)]
	if staysFollower {
		if o.announced == nil {
			o.announced = make(map[string]uint64)
		}
		o.announced[strings.Clone(server)] = term + 1
	}
	return staysFollower && raisesTerm, isForAnnouncer && term == next || followsAnnouncer
}

// LookAhead surveys the first lines of a file, so that all of them go to the same reader.
func (r *reader) LookAhead(head [][]byte) {
	var hasEvent [numShapes]bool
	var hasAction bool
	for _, text := range head {
		o := r.lineFormat().Parse(string(text))
		l, isValid := o.Fields, o.Syntax == jsonline.Valid
		o.Release()
		if !isValid {
			continue
		}
		r.survey(&l, text)
		if l.shape == ofAction && isNested(gjson.ParseBytes(text)) {
			r.surveyNested(head, hasEvent[ofAction])
			break
		}
		if l.isOnlyOfCalls(text) { // it is no log of events
			break
		}
		hasEvent[l.shape] = hasEvent[l.shape] || r.isEvent(&l)
		hasAction = hasAction || l.shape == ofAction
	}
	r.fitsBothForms = r.fitsBothForms || hasAction && !hasEvent[ofAction] && !hasEvent[ofState]
	r.events.LookAhead(head)
	if hasEvent[ofAction] {
		r.noteEvent(ofAction)
	}
	if hasEvent[ofState] && !r.keepsStates {
		r.noteEvent(ofState)
	}
}

// followContradiction makes events of a recording that has one. One file of several stays a recording, since the readers of the others would not follow.
func (r *reader) followContradiction() {
	needsStates := r.beginsWithLog || r.hasSharedKeys && r.opening.eventWrapper != "after" // the reader of events looks for those under no other wrapper
	if (r.opening.hasContradiction || r.opening.sharesWrapper() && !needsStates) && !r.in.IsMember {
		r.keepsStates = false
		r.noteEvent(ofState)
	}
}

// noteState takes a line that has been read as a state.
func (r *reader) noteState(l *line, rec *ingest.Record) {
	if o := &r.opening; o.isOpen {
		o.lines = append(o.lines, keptLine{bytes.Clone(rec.Data), rec.Ref})
	}
	if r.group != nil && (l.isAction || l.wrapper == "after" && (r.group.hasMessages || r.namesOwnStep(l))) {
		conventions.NoteActionName(&r.group.Recording)
	}
}

// namesOwnStep reports whether a whole run labels a state as the manual names a step. With its state under "after", that line is an event,
// and only its disk has kept it from their reader.
func (r *reader) namesOwnStep(l *line) bool {
	e := r.eventOf(l.onlyLabel())
	return r.group.WholeRun && l.keys&ofDisk != 0 && e.Certainty == names.Stated && e.Step > names.Observe
}

// noteEvent notes the shape of a line that can only be an event. If that comes after some states, they were events with their states too.
func (r *reader) noteEvent(s shape) {
	r.areEvents[s] = true
	if s != ofState {
		return
	}
	r.areEvents[ofAction] = true
	if r.heads != nil {
		r.heads.StatesAreEvents = true
	}
	o := r.opening
	r.opening = opening{}
	if r.seen[ofEvent] || r.in.IsMember { // that reader may have had later lines
		o.lines = nil
	}
	for _, g := range r.groups {
		if g != nil && g.hasStates {
			g.hasStates, g.isAhead = false, g.isAhead && o.lines == nil
			r.events.TakeOver(g.Name, slices.ContainsFunc(g.servers, func(s *server) bool { return s.LastIndex > 0 }))
		}
	}
	for _, kept := range o.lines {
		r.reread(kept)
	}
}

// reread lets the reader of events learn from a line. The machine has had its state, so its steps are dropped, and only its messages are noted.
func (r *reader) reread(kept keptLine) {
	a := new(spec.Action)
	for r.events.Decode(&ingest.Record{Data: kept.text, Ref: kept.ref}, a); a != nil; a = a.Then {
		if a.Message.Type != spec.NoMessage {
			hidden.Withhold(r.in.Groups.List[a.Group], hidden.Transit[spec.Message]{Message: a.Message, Line: uint64(kept.ref), IsSend: a.Kind == spec.Send})
		}
	}
}
