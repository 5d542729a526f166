package find

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/present"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// This file decides whether the repair that a fault calls for is over. Its steps are then no longer advised, whether the fault is an
// incident, a complaint or an alarm.

// dropFinishedRepair takes the repair from an incident if later lines show it.
func (q *analysis) dropFinishedRepair(i *Incident) {
	if i.Next.Repair != spec.NoRepair && q.isRepaired(q.named[i.Server], i.From) {
		i.Next = Step{Task: WhyRepaired}
	}
}

// isOver reports whether later lines show the repair that a complaint calls for. The alarm of a quota is one for all members.
func (q *analysis) isOver(m *record.Moment) bool {
	if m.Complaint.Repair == spec.RepairQuota {
		return !q.now().Quota().Full.Known()
	}
	log := record.WriterOf(m.Complaint)
	return log != nil && q.isRepaired(q.named[q.nameOfLog(log)], m.Complaint.Until)
}

// isAlarmOver reports whether later lines show the repair that an alarm calls for. If the alarm has not ended its writer, it may be
// about any member, and only the removal of one shows a repair. The references of merged logs are in the order of the merge.
func (q *analysis) isAlarmOver(alarm spec.Ref, needsNewMember bool, clusterWorks bool) bool {
	isReplaced := slices.ContainsFunc(q.incidents, func(i *Incident) bool { return i.Kind == Removed && i.From.Ref > alarm })
	k := slices.IndexFunc(q.incidents, func(i *Incident) bool { return i.Kind == Down && i.From.Ref == alarm })
	if k >= 0 && (isReplaced || !needsNewMember) && q.isRepaired(q.named[q.incidents[k].Server], q.incidents[k].From) {
		return true
	}
	return isReplaced && clusterWorks
}

// isRepaired reports whether a server runs at the end, and has accepted entries after a line, or has started again and heard from
// the others. So is one that now replicates to the others, as the first server does after a restore: they have their data from it.
func (q *analysis) isRepaired(s *server, fault record.Place) bool {
	if s == nil || len(s.starts) == 0 {
		return false
	}
	start := s.starts.latest().at()
	endedSince := slices.ContainsFunc(s.absences, func(i *Incident) bool { return i.Kind == Down && timeOf(i.From) >= start })
	since, replicates := max(start, timeOf(fault)), func(e *event) bool { return e.Note.Kind == spec.Replicates }
	hasCaughtUp := s.reached.after(since).any(replicates) || s.timed.after(since).any(replicates)
	isBack := start > timeOf(fault).plus(limit.Preamble) && s.answer(start) != nil
	return (hasCaughtUp || isBack) && !endedSince && q.now().StandingOf(s.name).Stance != present.Ended
}

// IsAlarmOver reports whether the lines after an alarm show its repair. needsNewMember says that a restart is none.
func (s *Analysis) IsAlarmOver(alarm spec.Ref, needsNewMember, clusterWorks bool) bool {
	return s.isAlarmOver != nil && s.isAlarmOver(alarm, needsNewMember, clusterWorks)
}
