package find

import (
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// This file proves the isolation of a server that the others miss. Their complaints would also fit a crash or a pause, so the proof is
// in its own log, which goes on meanwhile:
//
//	n1: failed to heartbeat to n3
//	n3: heartbeat timeout, campaigning      first
//	n3: election timeout, campaigning       proof
//	n1: failed to heartbeat to n3

// accused returns the isolation of a server that stayed alone while a leader complained of it, or nil.
func (s *server) accused(ep *episode) *isolation {
	if s.hostAnswered(ep) {
		return nil
	}
	var first *event // of its own trouble, since its last contact
	for _, line := range s.troubles(ep.from().minus(limit.Quiet), ep.until.plus(limit.Quiet)) {
		o := leadershipOf(ep.witnesses(), line.until())
		if !line.isSignOfIsolation(o) || s.recovering(line.at()) {
			continue
		}
		if first == nil || s.contactBetween(first.at(), line.at()) {
			first = line
		}
		if o == nil || !o.accuses(ep) || s.contactAmid(first.at(), ep.from()) {
			continue
		}
		if line.until().since(first.at()) >= s.timeToWake(ep, first) || s.isStillMissedAfter(line, ep) {
			return &isolation{first, line, o.leader, ep}
		}
	}
	return nil
}

// hostAnswered reports whether the errors of an episode show that the network worked, and the process stood still or had not started.
func (s *server) hostAnswered(ep *episode) bool {
	e := s.bestError(ep)
	if e == nil {
		return false
	}
	mayNotHaveStarted := e.Note.Cause == spec.Refused && !s.runsAt(e.at(), e.at())
	return mayNotHaveStarted || e.Note.Cause == spec.Unanswered
}

// isSignOfIsolation reports whether its writer is alone in a line of trouble, or gets no answer from a leader that runs. o may be nil.
func (e *event) isSignOfIsolation(o *leadership) bool {
	if e.Kind != record.LostPeer {
		return true
	}
	isAboutLeader := o != nil && e.peer == o.leader
	return isAboutLeader && e.Note.Cause != spec.Refused && !e.explained()
}

// timeToWake returns for how long a server may be alone only because it has just woken up. A leader that was replaced during a
// silence, without any other complaint, may take a while to step down.
func (s *server) timeToWake(ep *episode, first *event) limit.Span {
	_, wasSilent := s.silentBetween(ep.from(), ep.from())
	mayHaveSlept := wasSilent || !s.runsAt(ep.from(), ep.from())
	wasOnlyReplaced := !ep.any(func(e *event) bool { return e.Kind != record.BecameLeader })
	if mayHaveSlept && wasOnlyReplaced && first.at() > ep.from() {
		return limit.Settling
	}
	return limit.Round
}

// isStillMissedAfter reports whether the others go on complaining of a server well after one of its lines. After a pause, it would
// be in contact at once.
func (s *server) isStillMissedAfter(line *event, ep *episode) bool {
	return ep.after(line.at().plus(limit.Overlooked)).any(func(complaint *event) bool {
		ranAlone := s.runsAt(line.at(), complaint.at()) && !s.contactBetween(line.at(), complaint.at())
		return ranAlone && complaint.within() > 0 && complaint.Note.Cause != spec.Refused
	})
}

// accuses reports whether a leader complains in an episode while it has its majority. One that wakes up complains of everybody.
func (o *leadership) accuses(ep *episode) bool {
	return ep.any(func(e *event) bool {
		return e.by == o.leader && o.heldAt(e.at()) && o.sound(e.at()) && !o.wakesDeposed(e.at())
	})
}

// wakesDeposed reports whether a leader has just ended a silence at some time, and is about to leave its leadership.
func (o *leadership) wakesDeposed(t instant) bool {
	_, wasSilent := o.leader.silentBetween(t.minus(limit.Waking+limit.Overlooked), t.minus(limit.Waking))
	return wasSilent && !o.heldAt(t.plus(limit.Waking))
}

// supplanted returns the isolation of a leader that was alone until its successor failed to reach it, and came back without
// a start; or nil. Where a lease must run out first, nobody complains before that.
func (s *server) supplanted(ep *episode) *isolation {
	failure, back := s.bestError(ep), s.contact(ep.from())
	if failure == nil || back == nil || !s.succeededBy(ep) {
		return nil
	}
	hasNoContactSince := func(e *event) bool { return !s.contactBetween(e.at(), ep.from()) }
	alone := s.alone.between(ep.from().minus(2*limit.Quiet), back.at()).where(hasNoContactSince)
	first, last := alone.first(), alone.latest()
	if first == nil || s.starts.anyBetween(first.at(), back.at()+1) {
		return nil
	}
	gotNoAnswer := failure.Note.Cause == spec.TimedOut || failure.Note.Cause == spec.NoRoute
	wasAloneBefore := ep.from().since(first.at()) >= limit.Overlooked
	stayedAlone := ep.from().since(last.at()) <= limit.Quiet && last.at().since(first.at()) >= limit.Round
	if !gotNoAnswer || !wasAloneBefore || !stayedAlone {
		return nil
	}
	return &isolation{first: first, proof: last, episode: ep}
}
