package find

import (
	"slices"

	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// suspensions finds when a process ran while its Raft did not, as a sealed Vault does.
func (q *analysis) suspensions(s *server) {
	all := s.split()
	showsRaft := q.system.StartsSealed() // or an earlier incarnation has a line for the start of Raft
	for k, l := range all {
		var next *incarnation
		if k+1 < len(all) {
			next = all[k+1]
		}
		late := q.lateRaft(s, l, next, showsRaft)
		q.statedSuspensions(s, l, next, late)
		showsRaft = showsRaft || l.find(record.RaftStarted) != nil
	}
}

// resumes reports whether an event ends a suspension.
func (e *event) resumes() bool { return e.Kind == record.Resumed || e.Kind == record.RaftStarted }

// lateRaft opens an incident if the Raft of an incarnation started long after its process, or never.
func (q *analysis) lateRaft(s *server, l, next *incarnation, showsRaft bool) *Incident {
	if l.start == nil || l.start.Kind != record.ProcessStarted || l.find(record.FoundNoData) != nil {
		return nil
	}
	raft, until := l.find(record.RaftStarted), q.end
	switch {
	case raft != nil:
		until = raft.at()
	case !showsRaft || l.find(record.Died) != nil || l.find(record.Resumed) != nil:
		return nil
	case l.find(record.ShutDown) != nil:
		until = l.find(record.ShutDown).at()
	case next != nil:
		until = timeOf(next.start.Proof)
	}
	tookPart := slices.ContainsFunc(l.events, func(e *event) bool { return e.Group != nil && e.at() < until.minus(limit.Preamble) })
	missed := len(s.lost.between(l.start.at().plus(limit.Settling), until)) > 0
	staysSealed := q.system.StartsSealed() && raft == nil && next == nil && l.find(record.ShutDown) == nil // then it writes nothing more
	isLate := until.since(l.start.at()) >= limit.LateRaft || staysSealed
	wasHeard := tookPart || s.contactBetween(l.start.at(), until.minus(limit.Preamble))
	matters := missed || q.system.StartsSealed()
	if !isLate || wasHeard || !matters {
		return nil
	}
	i := q.open(Suspended, s, l.start.Place, Inferred)
	i.Detail = LateRaft{}
	i.Next.Task = WhyNoRaft
	if q.system.StartsSealed() {
		i.Next.Task = Unseal
	}
	i.cite(l.start.Place, Starts)
	i.settled = until.plus(limit.Settling)
	if raft != nil {
		i.Ground = Proved
		i.close(raft.Place)
		i.cite(raft.Place, StartsRaft)
	}
	return i
}

// statedSuspensions opens an incident for each time that a server says that it takes no part. late is the incident with
// which its incarnation began, or nil.
func (q *analysis) statedSuspensions(s *server, l, next *incarnation, late *Incident) {
	open := late
	inStartup := l.start != nil && l.start.Kind == record.ProcessStarted && slices.ContainsFunc(l.events, (*event).resumes) // see lateRaft
	for _, e := range l.events {
		switch {
		case e.resumes():
			if open != nil && open != late {
				open.close(e.Place)
				open.cite(e.Place, Resumes)
			}
			open, inStartup = nil, false
		case e.Kind == record.ShutDown:
			return
		case e.Kind != record.Suspended:
			inStartup = inStartup && e.Group == nil
		case open == nil && s.justRemoved(e.at()): // that is the incident
		case open == nil && !inStartup:
			open = q.open(Suspended, s, e.Place, Stated)
			fallthrough
		case open != nil && (open == late && late.Ground != Stated):
			open.Ground = Stated
			open.Detail = Suspension{Name: e.Note.Text}
			open.Next = Step{Stated: e.Note.Next, Task: WhySuspended}
			open.cite(e.Place, SaysSo)
		}
	}
	if open != nil && open != late && next != nil {
		open.settled = next.start.at()
	}
}

// justRemoved reports whether a server was taken out of the cluster shortly before an instant.
func (s *server) justRemoved(t instant) bool {
	return s.removedAt(t) && len(s.members.between(t.minus(limit.Settling), t.plus(limit.ClockSlack))) > 0
}

// suspendsToStop turns a suspension into a shutdown message if the process ends right after it. Vault seals itself when it is
// told to stop, and may say the rest on another stream.
func (s *server) suspendsToStop() {
	for k, e := range s.own {
		if e.Kind != record.Suspended {
			continue
		}
		rest := s.own[k:]
		n := slices.IndexFunc(rest, func(later *event) bool { return later.Kind == record.ProcessStarted || later.resumes() })
		if n >= 0 && rest[n].Kind == record.ProcessStarted && timeOf(rest[n].Proof).since(e.at()) <= limit.Settling {
			stop := *e.Observation
			stop.Kind = record.ShutDown
			e.Observation = &stop
		}
	}
}
