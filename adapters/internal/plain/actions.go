package plain

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// This file reads the lines of a whole run that name an action as the manual or raft.tla does. Such a line is that action, with its
// message and its state. A value that contradicts the action goes to the machine, unless it is from before the step (effects.go).

// roleActions has the kind of each action that changes a role, and the role that it leaves. For Timeout, see [decoder.timeout].
var roleActions = map[names.Step]struct {
	kind spec.Kind
	role spec.Role
}{
	names.BecomeLeader:   {spec.BecomeLeader, spec.Leader},
	names.BecomeFollower: {spec.BecomeFollower, spec.Follower},
	names.UpdateTerm:     {spec.BecomeFollower, spec.Follower},
}

// namesAction reports whether the program itself calls the event by the name of an action. "timeout" is just a word.
func (l *line) namesAction() bool {
	isDocumented := l.event.Certainty == names.Stated || l.event.Resigns
	return isDocumented && !l.isMapped && l.title[0] <= 'Z'
}

// namesStepOfSpec reports whether that action handles a request, or is VoteAccepted. Other names, such as Timeout, BecomeLeader or
// RequestVote, are common as labels of a program's own functions, which need not take that step.
func (l *line) namesStepOfSpec() bool {
	e := &l.event
	return l.namesAction() && (e.OfSpec && e.Receives && !e.Response || l.grantsVote() && !e.HasDirection())
}

// hasKeysOfAction reports whether the event and the term have the manual's keys, whatever that event is.
func (l *line) hasKeysOfAction() bool {
	return slices.Contains(l.titlePaths, "action") && l.paths[names.OwnTerm] == "currentTerm"
}

// showsMessage reports whether the line has the peer and the term of a message, beside the term of its server.
func (l *line) showsMessage() bool {
	hasTwoTerms := l.has(names.Term) && l.has(names.MessageTerm)
	if l.has(names.OwnTerm) {
		hasTwoTerms = l.has(names.MessageTerm) || l.has(names.ReplyTerm) || l.has(names.Term)
	}
	return hasTwoTerms && !l.guessesOwnTerm && l.hasPeer()
}

// isAction reports whether the current line is read exactly.
func (d *decoder) isAction() bool { return d.c.WholeRun && d.l.namesAction() }

// isRoleAction reports whether a line with the state c is read by [roleActions].
func (d *decoder) isRoleAction(c spec.State) bool {
	if !d.isAction() || !has(&c, spec.HasTerm) {
		return false
	}
	switch d.l.event.Step {
	case names.UpdateTerm: // without a message of a later term, it may begin the server's own election
		return d.l.number[names.MessageTerm] > d.s.term
	case names.BecomeLeader: // otherwise it only hears of a leader, or an earlier line has shown the win
		return cmp.Or(d.peer(names.Leader), d.s) == d.s && !d.s.leads(c.CurrentTerm)
	}
	return d.l.event.Step == names.BecomeFollower
}

// changesRole reads one of the [roleActions].
func (d *decoder) changesRole(c spec.State) {
	l, s, action := d.l, d.s, roleActions[d.l.event.Step]
	effect := inRole(action.role)
	switch l.event.Step {
	case names.UpdateTerm:
		setTerm(&effect, l.number[names.MessageTerm])
		s.updatedBy = spec.Nil
		if sender := d.peer(names.From); sender != nil && effect.CurrentTerm > s.heard {
			s.updatedBy = sender.id
		}
	case names.BecomeLeader:
		d.testVotes()
		if c.Role == spec.Leader && s.role == spec.Candidate && d.use.showsBefore&spec.HasRole != 0 {
			d.raise("mixed wins", fmt.Sprintf("%s is Leader on its BecomeLeader, and an earlier one has left a Candidate", d.c.NameOf(s.id)))
		}
	}
	if action.role == spec.Follower && c.CurrentTerm > s.term { // a new term begins without a vote
		effect.Has |= spec.HasVote
	}
	a := d.record(action.kind, d.afterStep(c, effect))
	switch l.event.Step {
	case names.UpdateTerm:
		d.testNewTerm()
	case names.BecomeLeader:
		d.markOpenVotes(a)
		d.testLoneWin()
	}
	d.requireLeader(a)
}

// awaitAction doubts a step in a role that no line has given its server, if the action that gives it has lines elsewhere.
func (d *decoder) awaitAction(action string) {
	if d.isAction() && d.uses[action] != nil {
		d.doubtUntil(action)
	}
}

// doubtUntil prevents a pass until the current server has a line of an action.
func (d *decoder) doubtUntil(action string) {
	d.raise(d.ownAction(action), fmt.Sprintf("the %s of %s needs a %s, which has no line", d.l.title, d.c.NameOf(d.s.id), action))
}

// ownAction names that doubt. A late line of the action settles it.
func (d *decoder) ownAction(action string) string {
	return action + " of " + d.c.NameOf(d.s.id)
}

// isWholeMessage reports whether a line shows enough of its message to be read exactly.
func (d *decoder) isWholeMessage(x *exchange) bool {
	l, s := d.l, d.s
	repeatsStep := s.hasJustEntered && l.number[l.first(names.OwnTerm, names.Term)] < s.term // see [decoder.showsFormerTerm]
	return l.showsMessage() && x.peer != nil && !repeatsStep
}

// receivesAnswer reads HandleRequestVoteResponse or HandleAppendEntriesResponse.
func (d *decoder) receivesAnswer(x *exchange) {
	c := d.stateBeside(x)
	c = d.afterStep(c, d.effectOfTerm(&c))
	d.testFirstAcknowledgement(x)
	d.testFirstVote(x)
	a := d.addAnswer(x)
	if c.Role == spec.Leader && !d.s.leads(c.CurrentTerm) { // this vote lets it win
		d.step(spec.Observe, c)
		return
	}
	d.showState(a, &c)
}

// handlesRequest reads the receipt of a request, the answer to it, or both.
func (d *decoder) handlesRequest(x *exchange) {
	l, s, c := d.l, d.s, d.stateBeside(x)
	if !l.event.Response && !l.event.Sends {
		d.takeLogBeforeAnswer(x, &c)
		d.receiveRequest(x, &c)
		d.learnRequests(x)
	}
	c = d.afterStep(c, d.effectOfRequest(x, &c))
	switch x.result {
	case spec.Holds:
		d.testMatch(&c)
		d.agree(x, c)
		if has(&c, spec.HasVote) && c.VotedFor != s.vote { // it has not kept the vote that it has granted
			d.record(spec.Observe, c)
		}
	case spec.Fails:
		term := cmp.Or(l.number[names.ReplyTerm], c.CurrentTerm)
		if l.event.Response {
			term = d.messageTerm()
		}
		d.step(spec.Send, c).Message = spec.Message{Type: x.request + 1, Has: spec.MsgTerm | spec.MsgSuccess, From: s.id, To: x.peer.id, Term: term}
		d.refuses(x)
	default:
		d.step(spec.Observe, c)
	}
}

// testMatch doubts an acknowledgement beyond all that its server has accepted or appended. The machine would assume that
// a request has had its effect later, or without a line.
func (d *decoder) testMatch(c *spec.State) {
	s := d.s
	s.longest = max(s.longest, s.end, c.LastIndex, s.request.LogIndex+s.request.Entries)
	showsRequests := s.request.Type != spec.NoMessage && !d.l.event.Response && !d.c.Conventions.Denies(conventions.Requests)
	if showsRequests && d.c.WholeRun && d.c.isReadFromStart && d.l.has(names.Match) && d.position(names.Match) > s.longest {
		d.raise("high match", fmt.Sprintf("%s acknowledges entry %d, and its lines bring it only %d", d.c.NameOf(s.id), d.position(names.Match), s.longest))
	}
}

// effectOfTerm returns the role and the vote of a server that has entered the term of a message. c is the state on its line.
func (d *decoder) effectOfTerm(c *spec.State) spec.State {
	s := d.s
	if c.CurrentTerm <= s.term || c.CurrentTerm != d.messageTerm() ||
		d.timeoutNames() == 0 || s.stoodBlindly || (d.use.showsStateBefore || !s.hasTerm) && !d.c.WholeRun { // it may have entered that term by an election of its own
		return spec.State{}
	}
	return spec.State{Has: spec.HasRole | spec.HasVote, Role: spec.Follower}
}

// effectOfRequest returns what the answer to a request says about the state of its server.
func (d *decoder) effectOfRequest(x *exchange, c *spec.State) spec.State {
	effect := d.effectOfTerm(c)
	switch {
	case x.result == spec.Fails && d.l.has(names.ReplyTerm):
		setTerm(&effect, max(d.l.number[names.ReplyTerm], c.CurrentTerm))
		return effect
	case x.result == spec.Unknown: // it may have voted
		forget(&effect, spec.HasVote)
		return effect
	case x.result == spec.Fails: // a server that has a leader may refuse a vote, and keep its term
		return effect
	case x.request == spec.RequestVoteRequest:
		effect.Has, effect.VotedFor = effect.Has|spec.HasVote, x.peer.id
	case x.peer != d.s && d.s.role != spec.Leader: // another rule judges a leader that takes entries
		setRole(&effect, spec.Follower)
	}
	setTerm(&effect, max(d.messageTerm(), c.CurrentTerm))
	return effect
}

func inRole(r spec.Role) spec.State { return spec.State{Has: spec.HasRole, Role: r} }
