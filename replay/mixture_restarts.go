package replay

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// This file detects clusters that follow each other in one log; see mixture.go.
//
// Tests often run one cluster after another, with the same names and the same log file. Then all servers restart, and
// some come back with an impossible state. One such server may just have lost its disk. A
// majority of them is a different cluster.
//
// There are three independent signs:
//
//  1. In one [round] of restarts, most servers load a state that they cannot have stored ([lines.compareAcrossRestart]).
//  2. A server restarts empty, and then goes through the early terms again ([lines.checkStartOver]).
//  3. Servers without the group's history elect a leader in a term that is over ([lines.noteRepeatedPast]).
//
// A restart may take several lines to show what was loaded, so four flags of its [writer] follow it. [lines.noteStart] sets started,
// which lasts until the round ends, and isStarting, which lasts until a later line shows the term. isCompared is set once the loaded state
// has been compared with the old one. settled is set last, when [lines.checkBeginning] has nothing left to check.

// round is a stretch of the trace in which only restarted servers write lines.
type round struct {
	starts           int // servers that have started
	impossibleStarts int // and how many of them have an impossible state
	lines            int // lines that they have written since
}

// longRound is the number of lines after which a silent server counts as gone.
const longRound = 16

// onlyImpossibleStartsRemain reports whether only servers with an impossible start are still writing, and other servers are gone.
func (l *lines) onlyImpossibleStartsRemain() bool {
	r := &l.round
	allImpossible := r.impossibleStarts > 0 && r.impossibleStarts == r.starts
	gone := func(w *writer) bool { return w.hasLines && !w.started }
	return allImpossible && r.lines >= longRound && slices.ContainsFunc(l.writers, gone)
}

// noteStart notes that a server starts.
func (l *lines) noteStart(w *writer) {
	w.settled = false
	l.noteFallAtStart(w)
	if w.at.has != 0 { // keep the state before the restart, for the comparison
		w.isStarting = true
		w.at.ended = true
		w.leave(w.at)
		w.at.ended = false
	}
	if !w.hasLines { // a first start is not a restart
		return
	}
	if w.started {
		l.endRound() // it starts for the second time, so this is another round
	}
	w.started = true
	w.isCompared = false
	l.round.starts++
}

// noteFallAtStart withdraws a fall of the term as a sign of misordered lines (a [seam]), if the server now starts in that term. etcd
// shows the term from its disk one line before it says that it starts.
func (l *lines) noteFallAtStart(w *writer) {
	a := l.action
	hasData := w.at.term > l.group.Profile.BootstrapTerm
	if hasData && a.After.Has&spec.HasTerm != 0 && a.After.CurrentTerm == w.at.term {
		l.seam.fallen.Remove(a.Server)
	}
}

// checkBeginning checks the first lines of a server that is new or has just restarted.
func (l *lines) checkBeginning(w *writer, isStart bool) {
	l.round.lines++
	showsTerm := w.at.shown&spec.HasTerm != 0
	if w.isStarting {
		w.readsBack = l.action.Ref
	}
	if w.isStarting && showsTerm {
		beforeRestart := &w.left[w.last]
		l.compareAcrossRestart(w, beforeRestart)
		w.isStarting = isStart // the line after the start may show more of what was loaded
	}
	switch {
	case !w.hasLines: // its first line in the trace
		w.hasLines = true
		w.started = l.round.starts > 0
		w.isCompared = true // there is no earlier state to compare
		w.past = past{term: l.highestLedTerm}
		l.serversWithLines++
	case l.round.starts > 0 && !w.started: // a server goes on without a restart, so the old cluster is still there
		l.endRound()
	}
	if w.heard.messages > 0 && showsTerm { // others received its messages before its first line
		l.checkLateBeginning(w)
	}
	w.settled = !w.isStarting && w.heard.messages == 0
}

// endRound ends the current round of restarts.
func (l *lines) endRound() {
	l.round = round{}
	for _, w := range l.writers {
		w.started = false
	}
}

// compareAcrossRestart compares a server's state after a restart with its state before.
func (l *lines) compareAcrossRestart(w *writer, before *shownState) {
	bothShowLog := before.has&w.at.has&spec.HasLastIndex != 0
	if !w.started || w.isCompared || !bothShowLog {
		return
	}
	w.isCompared = true
	if w.at.log == 0 && w.at.term < before.term { // it came back empty; see [lines.checkStartOver]
		w.termBeforeWipe = before.term
	}
	if !l.lostDurableState(&w.at, before) && !l.gainedWhileDown(&w.at, before) {
		return
	}
	l.round.impossibleStarts++
	if n := l.round.impossibleStarts; n > 1 && 2*n > l.serversWithLines { // a majority, and at least two servers
		l.reportSignOfMixture("one server after another starts with a state that it cannot have, as if it belonged to another cluster")
	}
}

// checkStartOver checks the next term of a server that restarted empty. Its old cluster would bring it back to at least its old
// term. Only a new cluster goes through the early terms again.
func (l *lines) checkStartOver(w *writer, a *spec.Action) {
	oldTerm := w.termBeforeWipe // 0 unless it restarted empty
	// Its own elections and its bootstrap say nothing about the cluster around it.
	if oldTerm == 0 || a.Kind == spec.Timeout || w.at.term <= l.group.Profile.BootstrapTerm {
		return
	}
	if w.at.term < oldTerm {
		l.signs.startedOver = true
		l.signs.at = a.Ref
	}
	w.termBeforeWipe = 0
}

// past says that a server is cut off from the history of its group: it has lost its own, or its first line comes after
// an election. It ends when a server with that history reaches it.
type past struct {
	term   uint64 // the highest term that had a leader at that time; 0 if the server is not cut off
	lost   bool   // it has lost its history; otherwise it is new
	helped bool   // it has received a message from a server that is cut off for the same reason
}

func (w *writer) isCutOff() bool { return w.past.term != 0 }

// noteRepeatedPast notices a server that is cut off, and wins an old term with the help of only such servers. The next cluster in
// the file does that. One lost disk does not: the winner then needs the vote of a server that has kept its history.
func (l *lines) noteRepeatedPast(w *writer, a *spec.Action) {
	switch {
	case w.at.term > w.past.term: // it has left the old terms behind
		w.past = past{}
	case a.Kind == spec.BecomeLeader && (w.past.helped || l.mayBeOnlyVoter(a)):
		l.signs.wonAgain = true
		l.signs.at = a.Ref
	case a.Kind == spec.Receive:
		if from := l.writer(a.Message.From); from.isCutOff() && from.past.lost == w.past.lost {
			w.past.helped = true
		} else {
			w.past = past{}
		}
	}
}

// mayBeOnlyVoter reports whether the server of a line may be the only voter of its cluster, and so needs no votes.
func (l *lines) mayBeOnlyVoter(a *spec.Action) bool {
	if c := l.group.ConfigOf(a.After.Config); c != nil {
		return c.Quorum(spec.SetOf(a.Server))
	}
	showsReceipts := l.tallies[sentRule].Verified > 0 // without them, every winner would look alone
	return l.group.Servers() == 1 || !l.group.Declared() && showsReceipts
}

// lostDurableState reports whether a server comes back without its term or its vote, and without
// entries that it knew to be committed.
func (l *lines) lostDurableState(now, before *shownState) bool {
	lostVote := now.term == before.term && before.vote != "" && now.vote != before.vote
	lostEntries := now.log < before.commit || now.log == 0
	return (now.term < before.term || lostVote) && lostEntries
}

// gainedWhileDown reports whether a server comes back with more than it had when it stopped, as
// far as its last line showed all of that.
func (l *lines) gainedWhileDown(now, before *shownState) bool {
	const state = spec.HasTerm | spec.HasLastIndex | spec.HasCommit
	const facts = spec.ShowsTerm | spec.ShowsVote | spec.ShowsLastIndex | spec.ShowsCommit | spec.ShowsSends | spec.ShowsReceives
	includesLaterStep := l.action.Flags&spec.Restarted != 0 // the restart has no line of its own
	mayHaveGrownUnseen := before.shown&state != state || l.group.Shows&facts != facts
	if includesLaterStep || mayHaveGrownUnseen {
		return false
	}
	further := now.term > before.term || now.log > before.log || now.commit > before.commit
	newVote := now.term == before.term && now.vote != before.vote && now.vote != ""
	return further || newVote
}

// StartedEmpty reports whether a server of a group has come back empty, or has begun empty apart from the others, and it
// is still open whether its cluster is the old one. A server that falls back to an earlier term may have done so in lines that
// were lost.
func (c *Checker) StartedEmpty(group uint32) bool {
	if int(group) >= len(c.trials) || c.trials[group] == nil {
		return false
	}
	l := &c.trials[group].lines
	startMayBeLost := c.gaps > 0 && l.seam.open // lines are missing, and a server's term has fallen
	cameBackEmpty := slices.ContainsFunc(l.writers, func(w *writer) bool { return w.termBeforeWipe != 0 || w.past.lost })
	return startMayBeLost || cameBackEmpty || l.hasSeparateCluster()
}
