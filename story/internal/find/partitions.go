package find

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
)

// A server was cut off if it ran without a leader or a majority while the others had both. The lines can show that in two ways:
//
//   - The others miss it, and meanwhile it says that it is alone (accused.go).
//   - Nobody misses it, but it stays alone while the others go on (leftbehind.go).
//
// Either gives an [isolation], which this file turns into an incident.

// isolation is the proof that a server was cut off.
type isolation struct {
	first, proof *event   // two of its own lines. One is not enough: it is also what a server writes when it wakes up
	leader       *server  // nil if it is known to have lost more than the leader
	episode      *episode // the complaints of the others; nil if they have none
}

// partitions finds when a server was cut off.
func (q *analysis) partitions(s *server) {
	for _, ep := range s.episodes() {
		if ep.first().explained() { // by the one before it
			continue
		}
		if found := cmp.Or(s.accused(ep), s.supplanted(ep)); found != nil {
			q.cutOff(s, found)
		}
	}
	for _, alone := range s.leaderlessRuns() {
		if found := q.leftBehind(s, alone); found != nil {
			q.cutOff(s, found)
		}
	}
}

// cutOff opens the incident of an isolated server.
func (q *analysis) cutOff(s *server, found *isolation) {
	i := q.open(CutOff, s, found.beginning().Place, Inferred)
	i.Detail, i.Next.Task = found.extent(s), CheckNetwork
	if back := found.end(s); back != nil {
		i.close(back.Place)
	} else {
		i.settled = found.lastSign(s, forever).plus(limit.Settling)
	}
	switch {
	case found.episode != nil:
		i.quoteError(cmp.Or(s.bestError(found.episode), found.episode.first()))
	case found.first.losesMajority():
		i.cite(found.first.Place, LosesMajority)
	default:
		i.cite(found.first.Place, HasNoLeader)
	}
	i.cite(found.proof.Place, RunsAlone)
	i.cite(i.To, InContact)
}

// quoteError adds the complaint of a peer to a partition. If its error names a setting, that says more than our guess.
func (i *Incident) quoteError(complaint *event) {
	i.add(complaint.clue())
	if task, isSetting := settingTasks[complaint.Note.Cause]; isSetting {
		i.Kind, i.Ground, i.Next.Task = Misconfigured, Stated, task
		i.Detail = NoConnection{Error: complaint.Note.Text}
	}
}

// losesMajority reports whether a leader steps down in a line, because it has heard from no majority.
func (e *event) losesMajority() bool { return e.Note.Kind == spec.QuorumLost }

// beginning returns the first line that shows an isolation, whoever wrote it.
func (found *isolation) beginning() *event {
	if found.episode == nil {
		return found.first
	}
	return earlier(found.episode.first(), found.first)
}

// until returns the time of the last complaint of the others, or else that of the proof.
func (found *isolation) until() instant {
	if found.episode == nil {
		return found.proof.at()
	}
	return found.episode.until
}

// lastSign returns when any log last shows an isolation, up to some instant.
func (found *isolation) lastSign(s *server, latest instant) instant {
	return max(found.until(), s.aloneUntil(found.proof, latest))
}

// extent says from whom a server was cut off.
func (found *isolation) extent(s *server) Isolation {
	lostPeers := s.complaints.between(found.first.at(), found.until()).peers()
	switch {
	case len(lostPeers) > 1, found.first.losesMajority():
		return Isolation{FromAll: true}
	case found.leader != nil && !found.isMissedByFollower():
		return Isolation{FromLeader: found.leader.name}
	case found.episode == nil: // no line says whom else it lost
		return Isolation{}
	}
	return Isolation{FromAll: true}
}

func (found *isolation) isMissedByFollower() bool {
	return found.episode != nil && slices.ContainsFunc(found.episode.witnesses(), func(w *server) bool { return w != found.leader })
}

// end returns the line in which an isolated server is in contact again. It is nil if there is none, or only one long after the last
// sign of the isolation.
func (found *isolation) end(s *server) *event {
	back := s.contact(found.proof.at())
	if back != nil && back.peer == nil && s.starts.anyBetween(found.proof.at(), back.at()+1) {
		back = s.contacts(back.at(), forever).first() // a new process follows at first, and a forced one leads, without any contact
	}
	if back == nil || back.at().since(found.lastSign(s, back.at())) > limit.Quiet {
		return nil
	}
	return back
}

// troubles returns the lines in a stretch in which the server is alone or complains of another one.
func (s *server) troubles(from, to instant) events {
	own := slices.Concat(s.alone.between(from, to), s.complaints.between(from, to))
	own.sort()
	return own
}

// aloneUntil returns the time of the last line in a series of the server's own trouble, which begins with an event.
func (s *server) aloneUntil(first *event, latest instant) instant {
	until := first.until()
	for _, e := range s.troubles(first.at(), latest) {
		if e.at().since(until) <= limit.Quiet {
			until = max(until, e.until())
		}
	}
	return until
}

// recovering reports whether a server is in a known incident at some time, or has not been in contact since one.
func (s *server) recovering(t instant) bool {
	if i := s.absentAt(t); i != nil && i.To.Known() && !s.contactBetween(timeOf(i.To).minus(limit.Waking), t) {
		return true
	}
	return s.away(t, limit.Waking/2)
}

// contactAmid reports whether a server was in contact between two instants, whichever comes first.
func (s *server) contactAmid(a, b instant) bool { return s.contactBetween(min(a, b), max(a, b)) }
