package plain

import (
	"cmp"
	"fmt"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// Only a leader takes the step ClientRequest. But many programs log each request under that name, also one that they refuse or
// forward. Only its log tells which it is.

// passesRequestOn reports whether a ClientRequest with the state c has reached a server that does not lead, and may have left its log as it was.
func (d *decoder) passesRequestOn(c spec.State) bool {
	if d.readLog(&c); c.Role == spec.UnknownRole || c.Role == spec.Leader || !has(&c, spec.HasLastIndex) && !d.l.hasNullLog {
		return false
	}
	s := d.s
	hasNoNewEntry := c.LastIndex <= max(s.end, s.unwritten.last.Index)
	followsEarlyHandler := (d.c.earlyHandler != "" || d.c.logsEarly) && s.followed == s.term // whose write this line is the first to show
	mayBeMereLabel := d.isOfRecording() && (d.l.hasWholeState() || !d.c.WholeRun)
	return hasNoNewEntry || followsEarlyHandler || mayBeMereLabel && d.mayHaveReceived(c)
}

// createsNothing reports whether a ClientRequest with the state c and some entries is refused or forwarded. If it has an index all the
// same, the line must explain that. Its log must then be as it was, and not from before the step.
func (d *decoder) createsNothing(c spec.State, entries []spec.Entry) bool {
	if entries == nil {
		return !d.l.event.OfSpec || d.passesRequestOn(c)
	}
	mayPrecedeAppend := d.c.requestsPrecede || d.c.logsEarly || d.use.showsBefore&spec.HasLastIndex != 0
	isExplained := d.quotesLeader(c.CurrentTerm, entries[0]) || d.l.mayRefuse()
	return isExplained && d.isAction() && !mayPrecedeAppend && d.showsLogEnd() && d.keepsLog() && d.passesRequestOn(c)
}

// mayRefuse reports whether a line has an error, or a flag that we cannot read, such as "redirected".
func (l *line) mayRefuse() bool { return l.has(names.Error) || l.hidesFlag }

// quotesLeader reports whether the entry e of a follower's ClientRequest may be the one that the leader of a term has made of that request.
func (d *decoder) quotesLeader(term uint64, e spec.Entry) bool {
	leader := d.leaderOf(term)
	if leader == nil || leader == d.s {
		return false
	}
	created := *leader.createdNear(e.Index)
	mayOverwrite := e.Index <= d.s.end && e.Index < created.Index // that command is not remembered
	return MayHaveCreated(created, e) && !mayOverwrite
}

// observeRequest adds the state c of a line that creates none of its entries. Only a result, or a leader that has created them, proves that.
func (d *decoder) observeRequest(c spec.State, entries []spec.Entry) {
	if entries != nil && d.l.result != spec.Fails && !d.quotesLeader(c.CurrentTerm, entries[0]) {
		conventions.Raise(&d.c.Recording, UnplacedRequest(d.c.NameOf(d.s.id), d.rec.Ref))
	}
	d.step(spec.Observe, c)
	if d.l.namesAction() {
		d.s.forwardedIn = d.s.term
	}
}

// UnplacedRequest is the doubt about a server that does not lead, and whose log lacks the entry of its ClientRequest.
func UnplacedRequest(name string, line spec.Ref) conventions.Doubt {
	why := name + ` gives a ClientRequest an index that no leader has given it; if it refuses that request, leave out "index"`
	return conventions.Doubt{About: "request of a follower", Line: uint64(line), Why: why}
}

// createdNear returns the place of the entry that s has created at an index. A later one may have taken it.
func (s *server) createdNear(index uint64) *spec.Entry {
	return &s.created[index%uint64(len(s.created))]
}

// MayHaveCreated reports whether a leader may have made the entry e of a request, given that one or a later one that it has made.
func MayHaveCreated(last, e spec.Entry) bool {
	isOtherCommand := e.HasHash && last.HasHash && e.Hash != last.Hash
	return e.Index < last.Index || e.Index == last.Index && !isOtherCommand
}

// dropIndexOfRefusal reads the index -1 of a ClientRequest, or 0 on a follower. A function that refuses a request often returns those.
func (d *decoder) dropIndexOfRefusal() {
	switch l := d.l; {
	case l.event.Step != names.ClientRequest:
	case l.hasNegative(names.Index) && cmp.Or(l.role, d.s.role) != spec.Leader:
		l.present[names.Index] = false
		if !d.showsLogEnd() || d.endOnLine() <= d.s.end { // otherwise the new entry needs a cause
			l.result = spec.Fails
		}
	case l.role == spec.Follower && l.isZero(names.Index) && !d.holds(conventions.IndexesFromZero):
		l.present[names.Index] = false
	}
}

// mayHaveReceived reports whether the new last entry in c may have come from a leader.
func (d *decoder) mayHaveReceived(c spec.State) bool {
	mayWriteLate := d.s.recorded.hasRequest && !conventions.LogsFollowWrites(&d.c.Recording)
	switch leader := d.leaderOf(c.LastTerm); {
	case !d.c.Complete, mayWriteLate:
		return true
	case leader == nil: // it may have won before an excerpt begins
		return !d.c.WholeRun
	default:
		return leader != d.s && c.LastIndex <= leader.end
	}
}

// testForwarded doubts the log in c, if it has grown since such a request, and no leader has brought the new entry.
func (d *decoder) testForwarded(c spec.State) {
	s, term := d.s, d.s.forwardedIn
	s.forwardedIn = 0
	mayTakeEntries := d.l.event.Step == names.AppendEntries || d.l.event.Step.Topic() == names.OfLog || max(s.led, s.followed, s.writes.unansweredIn) >= term
	if d.c.Complete && c.LastIndex > s.end && c.LastTerm == term && !mayTakeEntries && !s.writes.hasSnapshot {
		d.raise("forwarded", fmt.Sprintf("the log of %s has grown since its ClientRequest, although it does not lead term %d", d.c.NameOf(s.id), term))
	}
}
