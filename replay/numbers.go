package replay

import (
	"fmt"

	"github.com/tracecheck/tracecheck/spec"
)

// This file checks the line numbers or time stamps of each server, to find lines that are missing, repeated or late.

// checkNumber checks the number of a line and reports whether to replay it. Repeated and late lines are skipped.
func (l *lines) checkNumber(w *writer, a *spec.Action) bool {
	if a.Flags&spec.LinesLost != 0 {
		l.flaw(numberRule, nil, "lines are missing before line %d (server %s); the steps of all servers in that gap are unknown",
			a.Seq, l.name())
	}
	last := w.seq
	sparse := a.Flags&spec.SparseSeq != 0 // the numbers may skip, as when servers share a counter
	w.counts = !sparse
	switch {
	case last == 0, a.Seq == last+1, sparse && a.Seq > last:
		l.tallies[numberRule].Verified++
	case countsAnew(a, last):
		l.tallies[numberRule].Verified++
		w.countsAnew = !l.group.Complete
		w.mayLackSends = w.mayLackSends || w.countsAnew // the crash may have taken its last lines, and sends among them
	case a.Seq <= last:
		l.flaw(numberRule, inServer, "line %d of server %s is repeated or late and was skipped; the line before it was %d",
			a.Seq, l.name(), last)
		if l.hasGuessedNumbers() { // its reader has ruled out a second server of that name, and a new count
			return false
		}
		l.noteLate(w, a.Seq)
		if a.Seq < last { // the server may count anew, after a restart whose line is missing
			w.gap = true
			w.steady = nil
		}
		return false
	default:
		l.reportGap(last)
		w.gap = true
		w.mayLackSends = true
		w.steady = nil
	}
	w.seq = a.Seq
	return true
}

// hasGuessedNumbers reports whether the lines are states, alone or beside their events.
func (l *lines) hasGuessedNumbers() bool { return l.group.OfStates || l.group.Plain }

// checkNumberOfState is [lines.checkNumber] for a state, whose reader has seen to restarts and copies. That reader only guesses
// that the numbers are those of lines, so the action says nothing of a gap, and the first reading goes on checking all.
func (l *lines) checkNumberOfState(w *writer, a *spec.Action) bool {
	switch {
	case a.Flags&spec.LinesLost != 0:
		l.flaw(numberRule, inServer, "the numbers of server %s break off before its line %d, so some of its lines may be missing", l.name(), a.Seq)
		a.Flags &^= spec.LinesLost
		l.hasNumberGap, l.followsGap = true, true
	case a.Flags&spec.SparseSeq != 0:
		l.tallies[numberRule].Verified++
	case w.seq == 0, a.Seq <= w.seq+1: // a copy, or a native action among the states
		return l.checkNumber(w, a)
	default:
		l.reportGap(w.seq)
		l.followsGap = true
	}
	w.seq = a.Seq
	return true
}

// acrossGap returns an action as the readings get it that allow for missing lines.
func (l *lines) acrossGap(a *spec.Action) *spec.Action {
	if !l.followsGap {
		return a
	}
	later := *a
	later.Flags |= spec.LinesLost
	if a.Kind != spec.BecomeLeader { // the state right after a restart or a timeout may be among the missing ones
		later.Kind = spec.Observe
	}
	return &later
}

func (l *lines) reportGap(last uint64) {
	missing := fmt.Sprintf("lines %d to %d of server %s are", last+1, l.action.Seq-1, l.name())
	if l.action.Seq == last+2 {
		missing = fmt.Sprintf("line %d of server %s is", last+1, l.name())
	}
	l.flaw(numberRule, inServer, "%s missing; its steps in that gap are unknown", missing)
	l.hasNumberGap = true
}

// countsAnew reports whether a restart explains why the number of a line does not follow the last one.
func countsAnew(a *spec.Action, last uint64) bool {
	if a.Seq == 1 && starts(a) {
		return true
	}
	return a.Flags&spec.Restarted != 0 && (a.Seq < last || a.Flags&spec.SparseSeq != 0)
}

// mayLackTail reports whether a line shows what a server has read from its disk, and the server counts its lines anew. A
// crash may then have taken the last lines before the restart, and no number shows that.
func (l *lines) mayLackTail(a *spec.Action) bool {
	w := l.writer(a.Server)
	showsDisk := a.Kind == spec.Restart || a.Kind == spec.BecomeFollower
	return w.countsAnew && w.readsBack == a.Ref && showsDisk
}

// enoughLate is how many consecutive lines must go back in time before we blame the one stamp before them instead.
const enoughLate = 4

// checkTime is [lines.checkNumber] for time stamps. If one goes back, lines are out of order and the server's state is
// unknown.
func (l *lines) checkTime(w *writer, a *spec.Action) bool {
	if a.Seq >= w.seq {
		if a.Seq > w.seq {
			w.before = w.seq
		}
		w.seq = a.Seq
		w.lateInOrder = 0
		l.tallies[timeRule].Verified++
		return true
	}
	w.gap = true
	w.steady = nil
	// In 10, 99, 11, 12, 13, 14 the wrong stamp is 99. So count the late lines that continue in order from 10.
	if a.Seq < w.before || w.lateInOrder > 0 && a.Seq < w.late { // older than 10, or than the previous late line
		w.lateInOrder = 0
	} else {
		w.lateInOrder++
	}
	l.noteLate(w, a.Seq)
	if w.lateInOrder == enoughLate {
		w.seq = a.Seq
		w.lateInOrder = 0
		return true
	}
	l.flaw(timeRule, inServer, "this line of server %s is older than the one before it and was skipped: it is repeated or late, or the clock was set back",
		l.name())
	return false
}

// noteLate records a late line. A single one can have many causes. But if two servers share a name, two rising sequences
// alternate.
func (l *lines) noteLate(w *writer, seq uint64) {
	// In 50, 7, 51, 8, the late lines rise (7, 8), and so do the others (50, 51). That is one turn.
	lateLinesRise := seq >= w.late && seq < w.seqAtLateLine
	otherLinesRise := w.seqAtLateLine < w.seq
	if lateLinesRise && otherLinesRise {
		l.signs.turns++
		if l.signs.turns == enoughTurns {
			l.reportSignOfMixture("its time stamps or line numbers keep going back and forth")
		}
	}
	w.late = seq
	w.seqAtLateLine = w.seq
}
