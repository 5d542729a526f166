package plain

import (
	"fmt"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/ingest/lazy"
	"github.com/tracecheck/tracecheck/spec"
)

// Among the actions of a recording, other states may have any label. This file keeps our guess about a label from weakening its state.

// isOfRecording reports whether the input has our header. A whole run stands for that once it has shown an action with a whole state.
func (d *decoder) isOfRecording() bool { return d.headers != nil || d.recordsActions }

// isLabelled reports whether the current line is an event with a whole state in such an input. That state counts, whatever the event means.
func (d *decoder) isLabelled() bool {
	return d.l.role != spec.UnknownRole && d.labelsState() // most events have no role, and this much is inlined
}

// labelsState is [decoder.isLabelled] for a line with a role.
func (d *decoder) labelsState() bool {
	l := d.l
	isOfKafka := l.saysEpoch || d.headers != nil && d.headers.Common.IsKRaft // it has no recordings of states
	hasOwnTitle := l.title != "" && !l.isMapped
	return d.isOfRecording() && !isOfKafka && hasOwnTitle && l.hasWholeState()
}

// hasMereLabel reports whether the event of such a line is no sure step, as "Tick" and "DropMessage" are not. The line is then only a state.
func (d *decoder) hasMereLabel() bool {
	return d.l.role != spec.UnknownRole && d.isMereLabel() // as in [decoder.isLabelled], this much is inlined
}

func (d *decoder) isMereLabel() bool {
	l, e := d.l, &d.l.event
	switch {
	case !d.isLabelled():
		return false
	case e.Step == names.Heartbeat: // every server may have a timer of that name
		return !l.hasPeer() && l.role != spec.Leader
	case e.IsMessage():
		return d.mayNameHandler()
	case e.Step == names.Recover: // in another role, it has only been paused
		return l.role != spec.Follower || e.Certainty == names.Likely
	case e.Step.Topic() == names.OfState:
		return !l.hasAny(names.EntryTerm, names.Entries)
	}
	return e.Step.Topic() == names.NoTopic || e.Certainty == names.Likely
}

// mayNameHandler reports whether the line has only the name of a request, beside a role that cannot send it. Many programs give that name
// to its handler, but not if they have raft.tla's name for one.
func (d *decoder) mayNameHandler() bool {
	l, e := d.l, &d.l.event
	cannotSend := e.Step == names.RequestVote && l.role != spec.Candidate || e.Step == names.AppendEntries && l.role != spec.Leader
	hasOnlyName := !e.Receives && !e.Response && !l.pre && !l.hasPeer() && !l.has(names.MessageTerm)
	return cannotSend && hasOnlyName && !d.hasHandlers
}

// observeLabelled reads the state c beside such a label, and still allows for what the label suggests.
func (d *decoder) observeLabelled(c spec.State) {
	switch step := d.l.event.Step; {
	case step == names.Persist && c.CurrentTerm > d.s.term && (c.Role == d.s.role || d.precedesFirstTimeout(c)): // the role and the vote may change next
		d.observe(c)
	case (step == names.Restart || step == names.Recover && d.s.hasLostState(c)) && c.Role == spec.Follower && d.keepsStoredState(c):
		d.restart(c)
	default:
		if step == names.Unknown && d.takesEntriesUnasked(c) { // the label may name a request
			d.hidesRequests()
			d.testSentEntries(c)
		}
		d.observeState(c)
		d.followLabel(c)
	}
}

// precedesFirstTimeout reports whether c may be the first state of a whole run with only its term raised.
func (d *decoder) precedesFirstTimeout(c spec.State) bool {
	return d.c.WholeRun && !d.s.hasTerm && c.Role == spec.Follower && d.changesOnlyTerm(c) && d.mayTimeOut(c)
}

// takesEntriesUnasked reports whether a follower in the state c has new entries that its leader has shown, and its last request has not brought.
func (d *decoder) takesEntriesUnasked(c spec.State) bool {
	leader := d.leaderOf(c.CurrentTerm)
	if c.Role > spec.Follower || leader == nil {
		return false
	}
	if d.keepsLog() { // that saves parsing most logs
		return false
	}
	end, brought := d.endOnLine(), d.s.request.LogIndex+d.s.request.Entries
	if d.s.writes.term == c.CurrentTerm { // it has answered that request
		brought = max(brought, d.s.writes.reach)
	}
	return end > brought && end <= leader.end && (end > d.s.end || d.s.conflictsAt(end, leader) || !d.isRecorded())
}

// testSentEntries doubts such entries if the leader's requests have lines, and none has carried them.
func (d *decoder) testSentEntries(c spec.State) {
	leader, end := d.leaderOf(c.CurrentTerm), d.l.highestEnd()
	if d.c.WholeRun && d.knowsOrder() && leader.sentEnd != 0 && end > max(leader.sentEnd, leader.recorded.snapshot.Index) {
		d.raise("unsent entry", fmt.Sprintf("%s has entry %d, which no request of its leader %s has carried", d.c.NameOf(d.s.id), end, d.c.NameOf(leader.id)))
	}
}

// followLabel adds what a label suggests, and its state c cannot show.
func (d *decoder) followLabel(c spec.State) {
	l, sure := d.l, d.guesses
	if l.event.Step == names.Unknown && l.has(names.Index) && d.position(names.Index) <= c.CommitIndex { // it may apply that entry
		d.testCommand()
	}
	if l.has(names.Entries) && c.Role == spec.Leader { // it may send them
		d.s.sentEnd = spec.Any
	}
	switch step := l.event.Step; {
	case l.answersRead():
		d.step(spec.Read, c).Index = d.position(names.Index)
		d.keepOwnLog()
	case d.c.elected && l.mayChangeVoters():
		d.c.changeLabel = l.title
	case c.Role == spec.Follower && d.mayBeRestart():
		d.s.unknownLabel = l.title
	case step == names.Apply && l.has(names.Index):
		d.guess(d.eventIs(l.event))
		d.applies(c)
	case step == names.Acknowledge:
		d.guess(d.eventIs(l.event))
		d.acknowledges(c)
	}
	d.guesses = sure
}

// wordsOfChanges matches a label that may change the voters.
var wordsOfChanges = lazy.MustCompile(`(?i)reconfig|(conf|membership).?change`)

func (l *line) mayChangeVoters() bool {
	return l.event.Step == names.Reconfigure || l.event.Step == names.Unknown && wordsOfChanges().MatchString(l.title)
}

// doubtMajority marks a win or a leader's commit as a guess, once a label has suggested other voters.
func (d *decoder) doubtMajority() {
	if d.c.changeLabel == "" || d.l.role != spec.Leader {
		return
	}
	leader := d.leaderOf(d.recordedVote().CurrentTerm) // no voters explain a second one
	needsMajority := leader == nil || leader == d.s && d.ownCommit() > d.s.commit
	if needsMajority && d.l.number[d.l.keyOfCommit()] <= d.l.highestEnd() { // nor a commit beyond the log
		d.addLeadersLog() // the vote and the log need no majority
		d.guess(isNoStep(d.c.changeLabel))
	}
}

// keepsStoredState reports whether c has nothing new, as after a restart.
func (d *decoder) keepsStoredState(c spec.State) bool {
	d.readLog(&c)
	return c.CurrentTerm == d.s.term && c.LastIndex <= d.s.end && c.CommitIndex <= d.s.commit
}

// showsOwnValues reports whether the values on the current line are surely those that its server has.
func (d *decoder) showsOwnValues() bool { return d.l.isStated() || d.isLabelled() }

// addLeadersLog adds the vote and the log of a leader before a step that changes neither.
func (d *decoder) addLeadersLog() {
	step, c := d.l.event.Step, d.recordedVote()
	keepsLog := d.l.event.IsMessage() || step == names.AdvanceCommit || d.c.changeLabel != "" && d.hasMereLabel()
	if keepsLog && d.l.role == spec.Leader && d.s.leads(c.CurrentTerm) {
		setRole(&c, spec.Leader)
		d.step(spec.Observe, c)
	}
}
