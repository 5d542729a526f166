package find

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// A log may end although its server comes back. `kubectl logs -f` does not attach to the next container, for one:
//
//	n1  12:00:00  received signal; shutting down     the last line of its stream
//	n2  12:00:00  peer n1 became inactive
//	n2  12:00:09  peer n1 became active
//
// The last line ends the incident.

// returns finds the line of another log that shows a server back after its own log has ended.
func (q *analysis) returns(s *server) {
	gone := s.goneSince()
	if gone == forever {
		return
	}
	signs := s.reached.after(gone + 1).where(s.isNoLateContact)
	for _, o := range s.leaderships {
		if o.from.Note.Term > 0 && o.from.at() > gone.plus(limit.Overlooked) {
			signs = append(signs, o.from)
		}
	}
	signs.sort()
	back := signs.first()
	if back == nil || s.removedAt(q.end) {
		return
	}
	mayBeSuccessor := s.members.between(gone.minus(limit.Quiet), back.at()).any((*event).removes)
	if i := s.openEnding(); i != nil && !q.skewed && !mayBeSuccessor {
		i.close(back.Place)
		i.cite(back.Place, InContact)
		i.IsBackUnlogged = true
	}
}

// goneSince returns when a server's last process is known to have ended, or forever. A line without a time may be much later
// than the one before it, so then only the others show that.
func (s *server) goneSince() instant {
	if s.log == nil {
		return forever
	}
	lastLine := timeOf(s.log.Last)
	hasNoTime := func(e *event) bool { return e.Guessed && e.Kind != record.ShutDown } // a shutdown message has that of the next line
	if s.openEnding() != nil && !hasNoTime(events(s.own).latest()) {
		return lastLine
	}
	findsNoProcess := func(e *event) bool { return e.Note.Cause == spec.Refused || e.Note.Cause == spec.NoRoute }
	if first := s.lost.after(lastLine).where(findsNoProcess).first(); first != nil {
		return first.at()
	}
	return forever
}

// openEnding returns the incident in which a server's log says that its last process has ended, or nil.
func (s *server) openEnding() *Incident {
	for _, i := range slices.Backward(s.absences) {
		if _, isEnding := i.Detail.(Ending); isEnding && i.Ground == Stated && !i.To.Known() {
			if s.heard.anyBetween(timeOf(i.From).plus(limit.Settling), forever) { // the start of the next one is not logged
				return nil
			}
			return i
		}
	}
	return nil
}

// isNoLateContact reports whether a contact cannot be one with the process that is ending. Clocks differ a little, and connections
// come and go during a shutdown.
func (s *server) isNoLateContact(e *event) bool {
	isLostAgain := s.lost.anyBetween(e.at(), e.at().plus(limit.Settling))
	return e.at().since(timeOf(s.log.Last)) > limit.ClockSlack || !isLostAgain && e.answered()
}
