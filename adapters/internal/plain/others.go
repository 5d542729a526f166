package plain

import (
	"fmt"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// This file handles the lines whose event is no known step of Raft. Most lines of a real log are like that, and we only count them. But
// an unknown name may hide a step, so we test the values beside it. Suppose that n1 has voted in term 5, and then logs "warmed_up" with
// term 2. If that is its own term, it has broken a rule. Such a value becomes a step that rests on a guess, or a question to the user
// (doubts.go), so that the trace neither passes nor counts as a violation.

// isOtherEvent reports whether a line of some server is no known step of that server.
func (d *decoder) isOtherEvent(name string) bool {
	l, e := d.l, &d.l.event
	switch {
	case l.title == "":
		return !l.isState()
	case e.Step == names.Unknown, e.Step == names.Dismiss:
		return true
	case l.isStated():
		return false
	case l.subject != "" && !isSameServer(l.subject, name): // "n2 became leader", in the log of n1
		return true
	case l.has(names.Error) && (e.IsMessage() || e.Step == names.ClientRequest || e.Step == names.Append): // it was tried in vain
		return true
	}
	return e.Certainty == names.Likely && e.Step.Topic() == names.OfLog && !l.hasPosition() && e.Step != names.Reconfigure
}

func isSameServer(a, b string) bool { return a == b || isNumberOf(a, b) || isNumberOf(b, a) }

// keysOfPositions are those that show a place in the log.
var keysOfPositions = []names.Key{names.Index, names.FirstIndex, names.Entries, names.Commit, names.NewCommit, names.Applied, names.SnapshotIndex}

func (l *line) hasPosition() bool { return l.hasAny(keysOfPositions...) }

// otherEvent reads a line that is no known step.
func (d *decoder) otherEvent(name string) adapters.Outcome {
	l := d.l
	if c := d.clusters[l.text(names.Group)]; c != nil && c.WholeRun && !l.isStated() {
		c.serverOf(c.Find(d.resolve(name))).skipped = l.title
	}
	if !l.hasTerm() && !l.hasPosition() {
		return notOfRaft
	}
	if d.mayBeEventID(name) || !d.turnTo(name) {
		return noStep
	}
	d.addPendingRestart()
	isUnknown := l.event.Step == names.Unknown && l.title != ""
	if isUnknown && d.c.Counted && !l.isState() { // the user has promised a line for each step, and this may be one
		base := d.guesses
		d.guess(isNoStep(l.title))
		d.add(spec.Observe)
		d.guesses = base
	}
	if l.answersRead() {
		c := d.state()
		d.showsBareCommit(&c)
		d.step(spec.Read, c).Index = d.position(names.Index)
	}
	d.testState()
	d.testData()
	if isUnknown && l.has(names.Index) {
		d.testIndex()
	}
	if isUnknown && d.uses[l.title] != nil {
		return adapters.Outcome{Verdict: adapters.Ignored, Why: conventions.UnknownEvent + l.title}
	}
	return noStep
}

func (l *line) answersRead() bool {
	return l.event.Reads && l.has(names.Index) && l.result != spec.Fails
}

// mayBeEventID reports whether the name is an id that no step of a server has had, on a line that shows no state.
func (d *decoder) mayBeEventID(name string) bool {
	if !d.serverMayBeID() || d.l.isState() {
		return false
	}
	d.choose(d.l.text(names.Group))
	return !d.shared().acting.Has(d.c.Find(name))
}

// testState reads the variables beside an event that does not say whose they are.
func (d *decoder) testState() {
	l, s := d.l, d.s
	k := l.first(names.NewTerm, names.OwnTerm, names.Term)
	term := l.number[k]
	switch {
	case k == names.NoKey:
		d.testVariables(spec.State{})
	case term < s.term:
		d.testLowerTerm(term)
	case l.role != spec.UnknownRole:
		d.testVariables(d.observeRole(term))
	case l.isState():
		d.testVariables(spec.State{Has: spec.HasTerm, CurrentTerm: term})
	} // a higher term alone breaks no rule
}

// observeRole reads a term and a role. The two are sure together, unless the server would have skipped a step.
func (d *decoder) observeRole(term uint64) spec.State {
	s, role := d.s, d.l.role
	c := spec.State{Has: spec.HasTerm | spec.HasRole, CurrentTerm: term, Role: role}
	staysInTerm := s.hasTerm && term == s.term
	switch {
	case role == spec.PreCandidate: // its term may be the one that it asks about
		return spec.State{}
	case role == spec.Candidate && staysInTerm != (s.role == spec.Candidate): // only one of the two has changed so far
		forget(&c, spec.HasRole)
	case staysInTerm && term < s.stood: // it has gone back from what may have been a pre-vote
		d.guess(s.stoodGuesses...)
	case role != spec.Leader:
	case s.role == spec.Follower && s.led == term: // a task of its leadership ends late
		forget(&c, spec.HasRole)
	case s.role == spec.Leader && term > s.term: // it may be about to step down
		d.guessOwnState()
	}
	d.step(spec.Observe, c)
	return c
}

// testVariables makes a likely step of the vote, the commit index and the log on a line. c has its term.
func (d *decoder) testVariables(c spec.State) {
	l, s := d.l, d.s
	mayBeOfMessage := l.event.Step != names.Unknown && !l.event.Reads || l.hasPeer() && l.role == spec.UnknownRole
	if mayBeOfMessage {
		return
	}
	d.learnNumbering()
	shown := d.localState()
	if shown.VotedFor != s.vote && s.voted < s.term && shown.VotedFor == d.lastVote() { // it may not have been reset yet
		forget(&shown, spec.HasVote)
	}
	forget(&shown, spec.HasRole|spec.HasTerm)
	isNews := shown.VotedFor != s.vote && shown.VotedFor != spec.Nil || shown.Has&spec.HasCommit != 0 && shown.CommitIndex != s.commit
	hasUnreadLog := l.has(names.Log) && !l.answersRead() // that step has had it
	if !isNews && !hasUnreadLog && (shown.Has&spec.HasLastIndex == 0 || shown.LastIndex == s.end) {
		return
	}
	shown.Has, shown.CurrentTerm = shown.Has|c.Has&spec.HasTerm, c.CurrentTerm
	d.guessOwnState()
	d.step(spec.Observe, shown)
}

// lastVote returns the candidate of the last vote of the current server, or Nil.
func (d *decoder) lastVote() spec.ID {
	vote, _ := d.recall(subject{kind: voteOf, server: d.s.id, term: d.s.voted})
	return spec.ID(vote.value)
}

func (d *decoder) guessOwnState() { d.guess(d.eventIs(names.Event{Step: names.Observe})) }

// testLowerTerm makes a likely step of a term that would show the server to have lost its own.
func (d *decoder) testLowerTerm(term uint64) {
	if d.mayHaveLostTerm(term) {
		d.guessOwnState()
		d.step(spec.Observe, spec.State{Has: spec.HasTerm, CurrentTerm: term})
	}
}

// mayHaveLostTerm reports whether a term is below one on which others have relied, and nothing on the line explains that.
func (d *decoder) mayHaveLostTerm(term uint64) bool {
	l, s := d.l, d.s
	if term >= max(s.voted, s.led, s.backed) && term+1 >= s.stood { // its last election may have been a pre-vote
		return false
	}
	isOwn := l.role != spec.UnknownRole || l.has(names.OwnTerm)
	mayBeOfOthers := l.hasPeer() || l.has(names.Index) || l.event.Step == names.Dismiss || l.event.HasDirection()
	isPadding := term == 0 && d.holds(conventions.Padding)
	return !isPadding && (isOwn || !mayBeOfOthers)
}

// testIndex asks about the index of an unknown event if it would break a rule as that of an entry.
func (d *decoder) testIndex() {
	l, s := d.l, d.s
	index := l.number[names.Index]
	d.testCommand()
	if l.hasPeer() { // it may be a place in the peer's log
		return
	}
	d.use.ofFollowers = d.use.ofFollowers || s.role != spec.Leader
	if d.use.ofFollowers {
		return
	}
	// Only leaders log it, so it may be an append. Then it is above all that was committed before this leader's term.
	earlier, _ := d.recall(subject{kind: lastIndexOf, event: l.title})
	_, isNotFirst := d.recall(subject{kind: lastIndexOf, event: l.title, term: s.term})
	d.show(subject{kind: lastIndexOf, event: l.title, term: s.term}, index)
	d.show(subject{kind: lastIndexOf, event: l.title}, index)
	if !isNotFirst && index < min(earlier.value, d.shared().committed) {
		d.askStep(fmt.Sprintf("shows index %d at a new leader, and later entries are committed", index), "Append")
	}
}

// testCommand asks about an unknown event that has shown another command at the same index.
func (d *decoder) testCommand() {
	l, index := d.l, d.l.number[names.Index]
	if !l.hasCommand() {
		return
	}
	if _, differs := d.show(subject{kind: commandOf, event: l.title, index: index}, d.commandOn(l).hash); differs {
		d.askStep(fmt.Sprintf("shows two commands at index %d", index), "Apply")
	}
}

// askStep asks whether the event is a step, because its values would then break a rule.
func (d *decoder) askStep(shows, step string) {
	title := d.l.title
	d.ask(title, fmt.Sprintf("the event %q %s. If it is no step of Raft, map it to ignore. If it is the step %s", title, shows, step),
		eventLine(title, step))
}
