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
	gone := func(w *writer) bool { return w.acts && !w.started }
	return allImpossible && r.lines >= longRound && slices.ContainsFunc(l.writers, gone)
}

// noteStart notes that a server starts.
func (l *lines) noteStart(w *writer) {
	w.settled = false
	l.noteFallAtStart(w)
	if w.at.has != 0 {
		w.fresh = true
		w.at.ended = true
		w.leave(w.at)
		w.at.ended = false
	}
	if !w.acts { // a first start is not a restart
		return
	}
	if w.started {
		l.endRound() // it starts for the second time, so this is another round
	}
	w.started = true
	w.met = false
	l.round.starts++
}

// noteFallAtStart takes a server out of a suspected seam if it starts in the term to which it has just fallen back. etcd shows
// the term from its disk one line before it says that it starts.
func (l *lines) noteFallAtStart(w *writer) {
	a := l.action
	hasData := w.at.term > l.group.Profile.BootstrapTerm
	if hasData && a.After.Has&spec.HasTerm != 0 && a.After.CurrentTerm == w.at.term {
		l.seam.fallen.Remove(a.Server)
	}
}

// checkBeginning checks the first lines of a server that is new or has just restarted.
func (l *lines) checkBeginning(w *writer, starts bool) {
	l.round.lines++
	term := w.at.shown&spec.HasTerm != 0
	if w.fresh {
		w.readsBack = l.action.Ref
	}
	if w.fresh && term {
		l.compareAcrossRestart(w, &w.left[w.last])
		w.fresh = starts // it stays fresh until the next line
	}
	switch {
	case !w.acts:
		w.acts = true
		w.started = l.round.starts > 0
		w.met = true
		w.past = past{term: l.led}
		l.acting++
	case l.round.starts > 0 && !w.started:
		l.endRound()
	}
	if w.heard.messages > 0 && term {
		l.checkLateBeginning(w)
	}
	w.settled = !w.fresh && w.heard.messages == 0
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
	if !w.started || w.met || before.has&w.at.has&spec.HasLastIndex == 0 {
		return
	}
	w.met = true
	if w.at.log == 0 && w.at.term < before.term { // it came back empty; see [lines.checkStartOver]
		w.lost = before.term
	}
	if !l.lostDurableState(&w.at, before) && !l.hasMore(&w.at, before) {
		return
	}
	l.round.impossibleStarts++
	if n := l.round.impossibleStarts; n > 1 && 2*n > l.acting {
		l.seemsMixed("one server after another starts with a state that it cannot have, as if it belonged to another cluster")
	}
}

// checkStartOver checks the next term of a server that restarted empty. Its old cluster would bring it back to at least its old
// term. Only a new cluster goes through the early terms again.
func (l *lines) checkStartOver(w *writer, a *spec.Action) {
	// Its own elections and its bootstrap say nothing about the cluster around it.
	if w.lost == 0 || a.Kind == spec.Timeout || w.at.term <= l.group.Profile.BootstrapTerm {
		return
	}
	if w.at.term < w.lost {
		l.signs.startedOver = true
		l.signs.at = a.Ref
	}
	w.lost = 0
}

// past says that a server is cut off from the history of its group: it has lost its own, or its first line comes after
// an election. It ends when a server with that history reaches it.
type past struct {
	term   uint64 // the highest term that had a leader at that time; 0 if the server is not cut off
	lost   bool   // it has lost its history; otherwise it is new
	helped bool   // a server of the same kind has reached it
}

// noteRepeatedPast notices a server that is cut off, and wins a term that is over with only the help of its own kind. The next
// cluster in the file does that. One lost disk does not: the winner then needs a vote from a server of another kind.
func (l *lines) noteRepeatedPast(w *writer, a *spec.Action) {
	switch {
	case w.at.term > w.past.term:
		w.past = past{}
	case a.Kind == spec.BecomeLeader && (w.past.helped || l.alone(a)):
		l.signs.wonAgain = true
		l.signs.at = a.Ref
	case a.Kind == spec.Receive:
		if from := l.writer(a.Message.From); from.past.term != 0 && from.past.lost == w.past.lost {
			w.past.helped = true
		} else {
			w.past = past{}
		}
	}
}

// alone reports whether the server of a line may be the only voter of its cluster, and so needs no votes.
func (l *lines) alone(a *spec.Action) bool {
	if c := l.group.ConfigOf(a.After.Config); c != nil {
		return c.Quorum(spec.SetOf(a.Server))
	}
	// Where receipts are not shown, a winner always looks alone.
	return l.group.Servers() == 1 || !l.group.Declared() && l.tallies[sentRule].Verified > 0
}

// lostDurableState reports whether a server comes back without its term or its vote, and without
// entries that it knew to be committed.
func (l *lines) lostDurableState(now, before *shownState) bool {
	lostVote := now.term == before.term && before.vote != "" && now.vote != before.vote
	lostEntries := now.log < before.commit || now.log == 0
	return (now.term < before.term || lostVote) && lostEntries
}

// hasMore reports whether a server comes back with more than it had when it stopped, as
// far as its last line showed all of that.
func (l *lines) hasMore(now, before *shownState) bool {
	const state = spec.HasTerm | spec.HasLastIndex | spec.HasCommit
	const facts = spec.ShowsTerm | spec.ShowsVote | spec.ShowsLastIndex | spec.ShowsCommit | spec.ShowsSends | spec.ShowsReceives
	// A line that only flags a restart also shows a later step.
	if l.action.Flags&spec.Restarted != 0 || before.shown&state != state || l.group.Shows&facts != facts {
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
	startMayBeLost := c.gaps > 0 && l.seam.open
	cameBackEmpty := slices.ContainsFunc(l.writers, func(w *writer) bool { return w.lost != 0 || w.past.lost })
	return startMayBeLost || cameBackEmpty || l.hasSeparateCluster()
}

// Stands reports whether a finding is a violation, by all lines so far.
func (c *Checker) Stands(f *Finding) bool { return f.strength >= c.trials[f.Group].needed(f.Rule) }
