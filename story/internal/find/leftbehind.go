package find

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
)

// This file proves the isolation of a server that nobody misses. A leader need not complain of one follower, and a short partition is
// over before any connection times out. The proof is that the server stays alone while the others have a leader and a majority.

// leaderlessRuns divides the lines in which a server is alone into series without any contact. Each begins with a step of Raft:
// that a request found no leader may be old news.
func (s *server) leaderlessRuns() (all []events) {
	var run events
	for _, line := range s.alone {
		switch {
		case run != nil && s.staysAloneUntil(run, line):
			run = append(run, line)
			all[len(all)-1] = run
		case line.Note.Kind == spec.Leaderless:
			run = nil
		default:
			run = events{line}
			all = append(all, run)
		}
	}
	return all
}

// staysAloneUntil reports whether a line continues a series in which a server is alone.
func (s *server) staysAloneUntil(run events, line *event) bool {
	from, until := run.first().at(), run.latest().until()
	hadContact := s.contactBetween(from, line.at()) || s.losesLeaderElectedAfter(from, line)
	restarted := s.starts.anyBetween(until, line.at()+1)
	return line.at().since(until) <= 2*limit.Quiet && !hadContact && !restarted
}

// losesLeaderElectedAfter reports whether the server loses a leader in a line, and that leader was elected after an instant. It
// has then followed that one in between, which not every system logs.
func (s *server) losesLeaderElectedAfter(t instant, line *event) bool {
	isNew := func(o *leadership) bool { return o.group == line.Group && t < o.from.at() && o.from.at() <= line.at() }
	return s.complaints.between(line.at(), line.at()).any(func(e *event) bool {
		return e.losesLeader() && slices.ContainsFunc(e.peer.leaderships, isNew)
	})
}

// leftBehind returns the isolation of a server that stayed alone while the others went on without it, or nil.
func (q *analysis) leftBehind(s *server, alone events) *isolation {
	first, last := alone.first(), alone.latest()
	from, to := first.at(), last.at()
	if to.since(from) < limit.Round || !s.hadCompany(first) || s.hasReasonToBeAlone(from, to) {
		return nil
	}
	for _, o := range q.leadershipsBetween(from, to) {
		proof := q.wentOn(o, s, alone)
		if proof == nil {
			continue
		}
		found := &isolation{first: first, proof: proof, episode: s.episodeBetween(from.minus(limit.Quiet), to.plus(limit.Quiet), first)}
		if o.from.at() <= from { // otherwise it has also missed an election
			found.leader = o.leader
		}
		return found
	}
	if first.losesMajority() && q.deserted(s, from, to.minus(limit.Round)) {
		return &isolation{first: first, proof: last}
	}
	return nil
}

// hadCompany reports whether a server was in contact with others before it was alone. One that has just come back may
// have to wait until they try it again.
func (s *server) hadCompany(alone *event) bool {
	hadLeader := s.complaints.between(alone.at(), alone.at().plus(limit.Round)).any((*event).losesLeader)
	if hadLeader || alone.losesMajority() {
		return true
	}
	lastStart := s.starts.between(0, alone.at()).until()
	return s.contactBetween(lastStart, alone.at()) && !s.recovering(alone.at())
}

// hasReasonToBeAlone reports whether an incident explains a stretch, or an error shows that the network works or names a setting.
func (s *server) hasReasonToBeAlone(from, to instant) bool {
	namesReason := func(e *event) bool {
		return (e.Note.Cause == spec.Refused || settingTasks[e.Note.Cause] != NoTask) && !e.explained()
	}
	hasIncident := s.absentBetween(from, to) || s.removedAt(to) || s.cutFrom(nil, from)
	return hasIncident || s.complaints.between(from, to).any(namesReason)
}

// wentOn returns a line in which a server is still alone, although another one has led a majority for a while; or nil.
func (q *analysis) wentOn(o *leadership, s *server, alone events) *event {
	alone = alone.where(func(e *event) bool { return e.Group == o.group || e.Group == nil && q.groups <= 1 })
	wasForced := o.leader.forcings.anyBetween(0, o.from.at())
	if o.leader == s || alone == nil || wasForced {
		return nil
	}
	aloneSince := alone.first().at()
	isElectedWithoutIt := o.from.at() > aloneSince
	since := max(aloneSince, o.from.at())
	for _, line := range alone.after(since.plus(limit.Round)) {
		if !o.isSeenToLead(since, line.at()) {
			return nil
		}
		if isElectedWithoutIt || line.Note.Kind != spec.Leaderless && q.undisturbed(o, aloneSince, line.at()) {
			return line
		}
	}
	return nil
}

// isSeenToLead reports whether the log of a leader covers a stretch, and shows no fault in it.
func (o *leadership) isSeenToLead(from, to instant) bool {
	ran := o.leader.runsAt(o.from.at(), to) && !o.leader.absentBetween(from, to)
	return ran && o.heldAt(to) && o.sound(to)
}

// undisturbed reports whether a leader and a majority had no trouble in a stretch. A leader that stands still is silent too,
// but it finds itself replaced or alone when it goes on.
func (q *analysis) undisturbed(o *leadership, from, to instant) bool {
	if wakes, isSilent := o.leader.silentBetween(from, to); isSilent {
		isReplaced := !o.heldAt(to.plus(limit.Settling)) && o.outlasted()
		if isReplaced || o.leader.alone.anyBetween(to, wakes.plus(limit.Overlooked)) {
			return false
		}
	}
	return q.majority(to, func(w *server) bool {
		ran := w.runsAt(from, to) && !w.absentBetween(from, to)
		wasAlone := w.aloneAt(from) || w.alone.anyBetween(from, to)
		missedLeader := slices.Contains(w.complaints.between(from, to).peers(), o.leader)
		return ran && !wasAlone && !missedLeader
	})
}

// deserted reports whether a majority heard each other in a stretch in which their former leader heard nobody.
func (q *analysis) deserted(leader *server, from, to instant) bool {
	return q.groups == 1 && q.majority(to, func(w *server) bool {
		return w != leader && !w.absentBetween(from.minus(limit.Overlooked), to) && w.contactBetween(from, to)
	})
}

// episodeBetween returns the first episode that begins in a stretch, with no contact between it and a line; or nil.
func (s *server) episodeBetween(from, to instant, line *event) *episode {
	for _, ep := range s.episodesOf(s.lost.between(from, to)) {
		if !s.contactAmid(ep.from(), line.at()) {
			return ep
		}
	}
	return nil
}
