package plain

import (
	"cmp"
	"fmt"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// A program may write the line of an action before the step, after it, or in the middle. So a Resign that shows a leader is either a
// fault or a habit. This file decides that for the term, the role and the vote: all lines of one action must agree with the first
// whose step changes the variable.

// earlyValues are those that the first line of an action has shown from before its step.
type earlyValues struct {
	spec.State
	title     string
	ofHandler bool
}

// mayPrecedeStep reports whether this file judges the current line. Outside a whole run, an earlier line must have shown the habit.
func (d *decoder) mayPrecedeStep() bool { return (d.c.WholeRun || d.c.logsEarly) && d.l.namesAction() }

// afterStep returns the state after an action. c is the state on its line, and effect has the values that the action leaves.
// A value that contradicts the effect stays, unless it is from before the step.
func (d *decoder) afterStep(c, effect spec.State) spec.State {
	u, before := d.use, d.stateBefore(&c)
	d.readLog(&c)
	d.takeLeftRole(&c)
	d.testCandidacy(&c)
	changed := c.Has & effect.Has & differing(&before, &effect)
	early := changed &^ differing(&c, &before) &^ u.showsAfter
	if d.followsStep(&c) {
		early = 0
	}
	if d.hasLeftRole(&c) {
		early &^= spec.HasRole
	}
	d.s.earlyRole = spec.UnknownRole
	if early&(spec.HasRole|spec.HasTerm) != 0 && d.l.event.IsMessage() {
		d.s.earlyRole = c.Role
	}
	if early&spec.HasRole != 0 && c.Role == spec.Leader { // its win has had its effect
		d.confirmEffect(&c)
	}
	if early != 0 {
		d.noteEarlyValues(c, early)
	}
	if early&spec.HasTerm != 0 { // the rest belongs to that term
		u.showsStateBefore, d.c.logsEarly = true, true
		d.takeStateBefore(c)
		d.excuse(&c, c.Has)
		setRole(&effect, spec.Follower)
	}
	hasEnteredBefore := d.c.logsEarly && c.CurrentTerm > d.s.term && !d.c.WholeRun
	if !u.showsStateBefore && u.showsBefore&spec.HasLastIndex == 0 && !hasEnteredBefore { // otherwise it is the effect of an earlier step
		u.showsAfter |= c.Has & changed &^ differing(&c, &effect) &^ u.showsBefore
	}
	showsNewVote := changed&spec.HasVote != 0 && c.VotedFor != spec.Nil && c.VotedFor == effect.VotedFor
	if showsNewVote && d.s.leftRole != spec.UnknownRole { // stepping down casts no vote
		d.c.showsAfter |= spec.HasVote
	}
	if d.followsUpdate() {
		u.showsAfter |= spec.HasTerm
		d.c.updatesFirst = true
	}
	d.c.showsAfter |= u.showsAfter
	d.excuse(&c, early)
	if has(&effect, spec.HasTerm) {
		defaultTerm(&c, effect.CurrentTerm)
	}
	if has(&effect, spec.HasRole) {
		setRole(&c, cmp.Or(c.Role, effect.Role))
	}
	return c
}

// noteLeftRole remembers the role that the server had before the current line, if that line steps down. It also notes whether a
// handler has left it a follower or a leader.
func (d *decoder) noteLeftRole(was spec.Role) {
	if s := d.s; d.l.event.Receives && s.hasEndedElection(s.term) {
		s.settledIn = s.term
	}
	switch {
	case !d.l.stepsDown():
		d.s.leftRole = spec.UnknownRole
	case d.l.role == spec.Leader && (d.s.hasJustEntered || d.l.event.Resigns): // a second line with that role has no excuse
		d.s.leftRole = spec.Follower
	default:
		d.s.leftRole = cmp.Or(was, spec.Follower)
	}
}

// takeLeftRole removes the role from the state c of a handler that has read it before it stepped down, which has had a line of its own.
// A whole state is read at one time, so it would have the old term too. An action that is known to show the new role has no excuse.
func (d *decoder) takeLeftRole(c *spec.State) {
	s := d.s
	if d.l.stepsDown() && c.Role > spec.Follower && c.Role == s.earlyRole { // or the handler has had its line first
		d.excuse(c, spec.HasRole)
	}
	repeatsRole := c.Role > spec.Follower && c.Role == s.leftRole && c.CurrentTerm == s.term && d.messageTerm() >= s.term
	mayBeEarly := (c.Has&wholeState != wholeState || d.c.logsEarly) && d.use.showsAfter&spec.HasRole == 0 && !d.followsStep(c)
	lacksOldTerm := d.c.logsEarly && s.hasJustEntered // such a program would show that too
	if d.l.event.Receives && repeatsRole && mayBeEarly && !lacksOldTerm {
		d.excuse(c, spec.HasRole)
	}
}

// testCandidacy doubts the receipt of a message by a candidate whose election an earlier line has ended. The machine would assume a pre-vote.
func (d *decoder) testCandidacy(c *spec.State) {
	s := d.s
	mayHaveEndedIt := d.c.logsEarly && s.settledIn < s.term // the line of one handler may follow that of the new role
	if c.Role == spec.Candidate && d.l.event.Receives && s.hasEndedElection(c.CurrentTerm) && !mayHaveEndedIt {
		d.raise("candidate again", fmt.Sprintf("%s is still Candidate in term %d, although an earlier step has made it %s", d.c.NameOf(s.id), c.CurrentTerm, s.role))
	}
}

func (s *server) hasEndedElection(term uint64) bool {
	return s.stood == term && (s.role == spec.Leader || s.role == spec.Follower)
}

// followOldVote reads the vote in the state c of a line with the answer x. A handler may show its new term with the old vote. But if a grant
// then shows its own vote, values do not precede their steps, and the server may have voted twice.
func (d *decoder) followOldVote(x *exchange, c *spec.State) {
	s := d.s
	switch {
	case x.result == spec.Unknown: // only the state shows a vote
	case c.CurrentTerm > s.term && c.VotedFor == s.vote:
		s.oldVote, s.oldVoteIn = s.vote, c.CurrentTerm
		mayChange := c.VotedFor != spec.Nil || x.result == spec.Holds && !x.asks && x.request == spec.RequestVoteRequest
		if mayChange && !d.c.WholeRun { // otherwise [decoder.afterStep] decides
			forget(c, spec.HasVote)
		}
	case c.CurrentTerm == s.oldVoteIn && s.oldVote != spec.Nil && s.vote == spec.Nil && cmp.Or(c.VotedFor, s.oldVote) != s.oldVote:
		d.raise("old vote", fmt.Sprintf("%s shows votes for %s and for %s in term %d; if the first is from before its step, write it after",
			d.c.NameOf(s.id), d.c.NameOf(s.oldVote), d.c.NameOf(c.VotedFor), c.CurrentTerm))
	}
}

// keepsOldVote reads the vote in the whole state c of an UpdateTerm without a message. It reports whether that is the vote of the last term,
// although an earlier line of that action has shown it cleared.
func (d *decoder) keepsOldVote(c spec.State) bool {
	s, u := d.s, d.use
	if !d.isAction() || !d.isRecorded() || !has(&c, spec.HasVote) || c.CurrentTerm <= s.term || cmp.Or(s.vote, s.id) == s.id {
		return false
	}
	switch {
	case c.VotedFor == spec.Nil:
		u.showsAfter |= spec.HasVote &^ u.showsBefore
	case c.VotedFor != s.vote, d.c.serverOf(s.vote).latestElection() == c.CurrentTerm: // it may be a new vote
	case u.showsAfter&spec.HasVote != 0:
		return true
	case u.showsBefore&spec.HasVote == 0: // the line may stand in the middle of its step; see [decoder.confirmEffect]
		u.showsBefore |= spec.HasVote
		c.Has, d.hasEarlyValues = spec.HasVote, true
		s.early = earlyValues{State: c, title: d.l.title}
		d.raise(d.l.title, keptVote(d.c.NameOf(s.id), c.CurrentTerm, d.c.NameOf(s.vote)))
	}
	return false
}

// followsStep reports whether the state c cannot be from before the step of its line.
func (d *decoder) followsStep(c *spec.State) bool {
	switch {
	case d.l.isAfterStep, c.LastTerm > c.CurrentTerm: // no earlier state has an entry of a later term
		return true
	case !d.l.event.IsMessage():
		return false
	case d.c.WholeRun && d.isRecorded() && d.showsNewGrant(*c):
		return true
	}
	return c.Role == spec.Candidate && c.LastTerm == c.CurrentTerm // a candidate has no entry of its own term
}

// hasLeftRole reports whether the role in the state c of an answer would be wrong before its step too.
func (d *decoder) hasLeftRole(c *spec.State) bool {
	s := d.s
	switch c.Role {
	case spec.Leader: // a whole state is read at one time, and a server steps down before it answers in a new term
		answers := d.l.result != spec.Unknown || c.VotedFor != s.vote && cmp.Or(c.VotedFor, s.id) != s.id // or only its new vote shows that
		return c.Has&wholeState == wholeState && c.CurrentTerm > s.term && answers && !d.l.event.Response
	case spec.Candidate: // it steps down before it accepts or writes anything
		hasFollowed := c.CurrentTerm == s.followed && !s.timedOut && !d.c.hasPreVotes // and has begun no pre-vote since
		showsWrite := d.use.followsWrite() && c.LastIndex > s.end && (d.c.WholeRun || s.writes.endShownIn != 0)
		showsGrant := d.isRecorded() && !d.c.logsEarly && c.CurrentTerm > s.term && c.VotedFor != s.vote && cmp.Or(c.VotedFor, s.id) != s.id
		followsHandler := d.l.event.Response && d.l.event.Sends && c.Has&wholeState == wholeState && !d.c.logsEarly // its answer has a line of its own
		return d.l.event.IsMessage() && (hasFollowed || showsWrite || showsGrant || followsHandler)
	}
	return false
}

// followsUpdate reports whether the term of the current message has just had its own line, so that this action shows the new term.
func (d *decoder) followsUpdate() bool {
	hasJustUpdated := d.s.hasJustEntered && d.s.role == spec.Follower
	if !hasJustUpdated || d.c.logsEarly || !d.l.event.IsMessage() || d.messageTerm() != d.s.term {
		return false
	}
	sender := d.peer(names.From) // another server's message may have brought that term
	return sender != nil && sender.id == d.s.updatedBy
}

// learnTiming is for an action that need not change a variable. It may precede its step until one of its lines shows a change.
func (u *use) learnTiming(field spec.StateFields, showsChange bool) {
	if showsChange {
		u.showsAfter |= field
	}
	u.showsBefore = (u.showsBefore | field) &^ (u.showsAfter & field)
}

// followsWrite reports whether the action has shown the log from after its step.
func (u *use) followsWrite() bool { return u.showsAfter&spec.HasLastIndex != 0 }

// stateBefore returns the term, the role and the vote of the current server before a line that shows c.
func (d *decoder) stateBefore(c *spec.State) spec.State {
	s := d.s
	before := spec.State{CurrentTerm: s.term, Role: cmp.Or(s.role, spec.Follower), VotedFor: s.vote}
	if c.Role == spec.PreCandidate && d.l.stepsDown() { // a pre-vote needs no line
		before.Role = spec.PreCandidate
	}
	if c.CurrentTerm <= s.term {
		return before
	}
	if s.leftRole != spec.UnknownRole && !s.hasJustEntered && d.l.event.Receives { // its last line has announced that term
		before.Role, before.VotedFor = spec.Follower, spec.Nil
	}
	if d.c.logsEarly && s.role == spec.Leader && d.l.event.Receives { // this is the term before the step, and it has not won that
		before.Role = spec.Follower
	}
	if d.c.logsEarly || // it may have entered that term without a line, as by a refusal
		c.CurrentTerm <= max(s.heard, 1) || // it may have started in that term, or entered it after an earlier line
		c.CurrentTerm < d.messageTerm() { // this step does not lead there
		before.CurrentTerm = c.CurrentTerm
	}
	hasNeverStood := d.c.WholeRun && d.timeoutNames() > 0 && s.stoodBy == "" && s.stood == 0
	if d.l.event.Step == names.RequestVote && c.VotedFor == spec.Nil || // the line may stand between the new term and the vote
		c.VotedFor == s.id && !hasNeverStood { // a candidate's own vote needs no line
		before.VotedFor = c.VotedFor
	}
	return before
}

// differing returns which of the term, the role, the vote and the end of the log differ between two states.
func differing(a, b *spec.State) (fields spec.StateFields) {
	if a.CurrentTerm != b.CurrentTerm {
		fields |= spec.HasTerm
	}
	if a.Role != b.Role {
		fields |= spec.HasRole
	}
	if a.VotedFor != b.VotedFor {
		fields |= spec.HasVote
	}
	if a.LastIndex != b.LastIndex || a.Has&b.Has&spec.HasLastTerm != 0 && a.LastTerm != b.LastTerm {
		fields |= spec.HasLastIndex
	}
	return fields
}

// noteEarlyValues learns that an action shows some variables of c from before its step. One line is too little for that if other
// actions show them from after theirs. It then needs a second one, or a later line of its server that shows the effect.
func (d *decoder) noteEarlyValues(c spec.State, early spec.StateFields) {
	l, u := d.l, d.use
	followsEarlyLog := early&spec.HasTerm != 0 && u.showsBefore&spec.HasLastIndex != 0 && !d.hasEarlyValues // the term changes before the log
	isFirst := early&^u.showsBefore != 0 && !followsEarlyLog
	u.showsBefore |= early
	unusual := early & d.c.showsAfter
	if isWholeState := c.Has&wholeState == wholeState; !isWholeState { // a program picks single values wherever it has them
		unusual &= spec.HasTerm
	}
	isShared := d.sharesHabit(early)
	if isShared || l.event.Step == names.ClientRequest && !d.c.WholeRun { // many programs log a request when it arrives
		unusual = 0
	}
	showsOldTerm := c.CurrentTerm < d.messageTerm()
	allPrecede := u.showsStateBefore || showsOldTerm || d.c.logsEarly && d.c.showsAfter == 0 || isShared && d.isRecorded()
	if l.event.IsMessage() && !allPrecede { // to acknowledge an entry without writing it is a common fault
		unusual |= early & spec.HasLastIndex
	}
	if l.event.IsMessage() && d.s.request.LogIndex+d.s.request.Entries > 0 { // so is to acknowledge it without stepping down
		unusual |= early & d.c.showsAfter & spec.HasRole
	}
	if l.event.IsMessage() && c.Role == spec.Leader && early&spec.HasTerm == 0 { // and to go on leading in the new term
		unusual |= early & spec.HasRole
	}
	switch {
	case !isFirst:
		conventions.Settle(&d.c.Recording, l.title)
	case unusual != 0:
		if unusual&spec.HasLastIndex != 0 {
			unusual |= c.Has & logEnd
		}
		c.Has, d.hasEarlyValues = unusual, true
		d.s.early = earlyValues{c, l.title, l.event.IsMessage()}
		d.raise(l.title, fmt.Sprintf("the %s of %s has no effect on its line, and none on a later one; if the line is written before the step, write it after",
			l.title, d.c.NameOf(d.s.id)))
	}
}

// sharesHabit reports whether another action of the same kind has shown an early term or vote. A program tends to write all its handlers
// alike, and all its other actions. early has the variables that precede the current step.
func (d *decoder) sharesHabit(early spec.StateFields) bool {
	first := &d.c.earlyAction
	if d.l.event.IsMessage() {
		first = &d.c.earlyHandler
	}
	if *first == "" && early&(spec.HasTerm|spec.HasVote) != 0 {
		*first = d.l.title
	}
	return *first != "" && *first != d.l.title || d.l.event.Resigns && d.c.roleAtWin == spec.Candidate
}

const wholeState = spec.HasTerm | spec.HasRole | spec.HasVote | spec.HasCommit | spec.HasLastIndex

// confirmEffect settles the doubt about the early values of a server, if c is a state of a later line and has other ones. The doubt
// stands if the server handles its next message in the old role.
func (d *decoder) confirmEffect(c *spec.State) {
	early := &d.s.early
	switch {
	case early.Has == 0 || d.hasEarlyValues:
	case early.Has&^logEnd == 0 && !has(c, spec.HasLastIndex): // a new term alone says nothing about the log
	case c.Has&(early.Has|spec.HasTerm)&differing(c, &early.State) != 0:
		if !d.hasSameEffect(early) {
			conventions.Settle(&d.c.Recording, early.title)
		}
		early.Has = 0
	case d.l.event.Receives && c.Has&early.Has&spec.HasRole != 0:
		early.Has = 0
	}
}

// hasSameEffect reports whether the current step would change some early values by itself, so that it says nothing about their step.
func (d *decoder) hasSameEffect(early *earlyValues) bool {
	if early.ofHandler && early.Has == spec.HasRole && d.s.term > early.CurrentTerm { // a new term ends any role
		return !d.c.logsEarly
	}
	switch d.l.event.Step {
	case names.Restart:
		return true
	case names.UpdateTerm:
		return has(&early.State, spec.HasTerm) && d.c.updatesFirst
	case names.BecomeLeader:
		return d.l.title == early.title
	case names.Timeout: // it may still have been a candidate
		return early.Has == spec.HasRole && early.Role == spec.Candidate && d.l.role != spec.Follower
	}
	// It steps down before it writes. And a second request would end that role anyway, so it cannot be the only sign of the habit.
	isOnlySign := d.l.title == early.title && d.use.showsBefore == spec.HasRole
	return early.Role == spec.Candidate && d.l.event.IsMessage() && (d.use.followsWrite() || isOnlySign)
}

// testShownRole doubts an action whose whole state c lacks its role, if an earlier line of that action has shown it. No missing line explains that.
func (d *decoder) testShownRole(c spec.State) {
	l, s, u := d.l, d.s, d.use
	const fields = spec.HasTerm | spec.HasRole | spec.HasVote | spec.HasCommit
	if d.c.WholeRun || c.Has&fields != fields || !l.namesAction() {
		return
	}
	var before, after spec.Role
	was := s.role
	switch {
	case l.event.Resigns:
		before, after = spec.Leader, spec.Follower
	case d.showsOwnWin():
		before, after = spec.Candidate, spec.Leader
	case l.event.Step == names.Timeout && !l.pre && u.announces != spec.Holds && c.CurrentTerm > d.shared().highestTerm:
		before, after = spec.Follower, spec.Candidate
		if !s.hasTerm && c.CurrentTerm <= 2 { // the first election of a cluster that starts in term 0 or 1
			was = spec.Follower
		}
	}
	switch {
	case was != before:
	case c.Role == after:
		u.showsAfter |= spec.HasRole
	case c.Role == before && u.showsAfter&spec.HasRole != 0:
		d.raise(l.title, fmt.Sprintf("%s is still %s after its %s, although an earlier line of that action shows the new role", d.c.NameOf(s.id), before, l.title))
	}
}
