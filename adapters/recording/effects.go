package recording

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/adapters/internal/plain"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// If the states of a whole run show messages, the names beside them are actions, and each must have its effect. A state that lacks it
// prevents a pass, unless the server's next state has it and all lines of that action agree: the program then logs before that step.

// effect is what an action leaves in the state of its server. A zero value demands nothing.
type effect struct {
	action   string
	term     uint64
	vote     spec.ID
	reaches  uint64 // its log ends there or later
	notRoles [2]spec.Role
}

var effectsOnRole = map[string][2]spec.Role{
	"Timeout":        {spec.Follower},
	"BecomeLeader":   {spec.Follower, spec.Candidate},
	"BecomeFollower": {spec.Leader, spec.Candidate},
	"Resign":         {spec.Leader, spec.Candidate},
}

func (e *effect) isIn(s *spec.State) bool {
	hasRole := s.Role == spec.UnknownRole || s.Role != e.notRoles[0] && s.Role != e.notRoles[1]
	hasVote := e.vote == spec.Nil || s.Has&spec.HasVote == 0 || s.VotedFor == e.vote
	hasEntries := s.Has&spec.HasLastIndex == 0 || s.LastIndex >= e.reaches
	hasTerm := e.term == 0 || s.CurrentTerm == e.term
	return hasRole && hasVote && hasEntries && hasTerm
}

// timing says when the lines of an action have shown its effect.
type timing struct{ isOnLine, isOnNextLine bool }

// followEffect compares a state with its action, and reports whether that has an effect to compare.
func (r *stateReader) followEffect(rec *ingest.Record, beside *plain.Beside) bool {
	r.followAnnouncement(rec.Data)
	if !r.g.hasMessages {
		return false
	}
	wasOwed := r.settleEffect()
	if answer := effectOfRequest(&beside.Received); answer.action != "" && !wasOwed && r.isNewEffect(answer) {
		r.g.timingOf(answer.action).isOnLine = true // so the line of that answer cannot precede its effect
	}
	if beside.Received.Type != spec.NoMessage {
		hasShownWrite := r.g.timingOf(acknowledges).isOnLine || r.g.wereEvents && conventions.LogsFollowWrites(&r.g.Recording)
		followsStep := hasShownWrite || r.line.wrapper == "after" && beside.Sent.Success
		beside.IsWholeStep = followsStep && !r.g.logsEarly && !wasOwed && r.s.Has != 0
	}
	want := r.effectOfLine(beside)
	if want.action == "" {
		return false
	}
	t, isAnswer := r.g.timingOf(want.action), beside.Sent.Success
	hasEffect := want.isIn(&r.a.After)
	isNew := !wasOwed && r.isNewEffect(want) // otherwise it may be that of an earlier step
	t.isOnLine = t.isOnLine || (isNew || r.line.wrapper == "after") && want.action != sendsEntries
	switch {
	case hasEffect && !(isNew && t.isOnLine && t.isOnNextLine):
	case hasEffect:
		r.raise(want.action, rec.Ref, fmt.Sprintf("this %s has its effect on its line, and an earlier one has not", want.action))
	case t.isOnLine || !t.isOnNextLine:
		r.raise(want.action, rec.Ref, fmt.Sprintf("the state of %s lacks the effect of its %s; if it is from before the step, write it after", r.g.NameOf(r.a.Server), want.action))
	}
	if isAnswer && t.isOnLine && !r.g.logsEarly { // the machine judges it too
		return true
	}
	if !hasEffect {
		r.s.owed = want
	}
	if beside.Sent.Type != spec.NoMessage {
		beside.MayPrecedeSend = !hasEffect || isAnswer && t.isOnNextLine
	}
	return true
}

// followAnnouncement takes a Timeout that leaves a follower. That has preceded its step if a VoteAccepted for that server, in the next term,
// lacks its vote too.
func (r *stateReader) followAnnouncement(text []byte) {
	switch now := &r.a.After; {
	case now.Role == spec.Follower && r.mayBeginPreVote():
		r.s.preVoteFor = now.CurrentTerm + 1
	case r.isAction && now.VotedFor == spec.Nil && r.hasOnlyLabel("VoteAccepted"):
		candidate := r.g.server(r.g.Find(candidateOn(text, r.text(keyServer))))
		if candidate.preVoteFor == now.CurrentTerm && candidate.CurrentTerm < now.CurrentTerm {
			conventions.NoteLateVotes(&r.g.Recording)
		}
	}
}

// candidateOn returns the other server that a vote is for, or "".
func candidateOn(line []byte, voter string) string {
	var all [names.NumKeys]string
	for name, v := range gjson.ParseBytes(line).ForEach {
		if v.String() != voter {
			all[names.KeyOf(name.Str)] = v.String()
		}
	}
	return cmp.Or(all[names.Candidate], all[names.From], all[names.To])
}

func (r *stateReader) mayBeginPreVote() bool {
	return (r.a.After.CurrentTerm == r.s.CurrentTerm || r.s.Has == 0) && r.hasOnlyLabel("Timeout")
}

func (r *stateReader) isNewEffect(e effect) bool { return e.isIn(&r.a.After) && !e.isIn(&r.s.State) }

// effectOfRequest returns what a server shows once it has agreed to a request, if that must differ from a refusal.
func effectOfRequest(m *spec.Message) effect {
	switch {
	case m.Type == spec.RequestVoteRequest:
		return effect{action: grants, term: m.Term, vote: m.From}
	case m.Entries > 0:
		return effect{action: acknowledges, reaches: m.LogIndex + m.Entries}
	}
	return effect{}
}

// settleEffect looks for the effect that an earlier line of the server has lacked, and reports whether there was such a line.
func (r *stateReader) settleEffect() (wasOwed bool) {
	owed := r.s.owed
	if owed.action == "" || r.a.After == r.s.State {
		return owed.action != ""
	}
	r.s.owed = effect{}
	if t := r.g.timingOf(owed.action); owed.isIn(&r.a.After) && !t.isOnLine {
		t.isOnNextLine, r.g.logsEarly = true, true
		conventions.Settle(&r.g.Recording, owed.action)
	}
	return true
}

const (
	sendsEntries = "AppendEntries"
	grants       = "granted vote"
	acknowledges = "acknowledgement"
)

func (r *stateReader) effectOfLine(beside *plain.Beside) effect {
	m, now := &beside.Sent, &r.a.After
	isCurrentYes := m.Success && m.Term >= now.CurrentTerm
	switch {
	case isCurrentYes && m.Type == spec.RequestVoteResponse:
		return effect{action: grants, term: m.Term, vote: m.To}
	case isCurrentYes && m.Has&spec.MsgMatch != 0 && m.To != r.a.Server:
		return effect{action: acknowledges, term: m.Term, reaches: m.Match, notRoles: effectsOnRole["BecomeFollower"]}
	case m.Entries > 0 && m.Term == now.CurrentTerm && now.Role == spec.Leader: // the line of their ClientRequest may follow
		return effect{action: sendsEntries, term: m.Term, reaches: m.LogIndex + m.Entries}
	}
	name := r.onlyLabel()
	if name == "Timeout" && r.s.Role == spec.Follower && now.Role == spec.Candidate && now.CurrentTerm == r.s.CurrentTerm {
		return effect{action: "first Timeout", term: now.CurrentTerm + 1} // some programs change the role before the term
	}
	if notRoles, changesRole := effectsOnRole[name]; changesRole && !r.mayBeginPreVote() {
		return effect{action: strings.Clone(name), notRoles: notRoles}
	}
	return effect{}
}

func (g *group) timingOf(action string) *timing {
	if g.timings == nil {
		g.timings = make(map[string]*timing)
	}
	if g.timings[action] == nil {
		g.timings[action] = new(timing)
	}
	return g.timings[action]
}

// raise keeps the trace from passing, unless a later line settles that doubt.
func (r *stateReader) raise(about string, line spec.Ref, why string) {
	conventions.Raise(&r.g.Recording, conventions.Doubt{About: about, Line: uint64(line), Why: why})
}
