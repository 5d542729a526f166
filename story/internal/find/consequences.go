package find

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// This file decides which moments of a timeline only follow from an incident, and which say something of their own.

// separate reports whether a moment is trouble of its own, although it falls into an incident: it has its own
// next step, or the server fails to reach another one than that of the incident. That matters where most logs are absent.
func (s *Analysis) separate(part *Analysis, m *record.Moment) bool {
	if !s.lacksLogs || m.Kind != record.Troubled {
		return false
	}
	if m.Complaint.Kind != spec.CannotReach || m.Complaint.Cause == spec.NoCause {
		return m.Complaint.Next != "" && s.During(m.Place).Kind != SlowDisk
	}
	return !slices.ContainsFunc(s.Incidents, func(i *Incident) bool {
		return i.covers(timeOf(m.Place)) && (i.Server == part.peersKey(m) || i.Server == part.Label(m.Server))
	})
}

// DuringBootstrap reports whether a moment is a complaint of a new cluster that ended when the cluster was complete. A fault
// that needs a repair, such as a full quota, does not end by itself. Nor has one ended that lasts as long as the logs.
func (s *Analysis) DuringBootstrap(m *record.Moment) bool {
	mayPass := m.Kind == record.Troubled && m.Complaint.Repair == spec.NoRepair
	return mayPass && m.Time != 0 && timeOf(m.Complaint.Until) <= s.bootstrapped && !lastsUntil(m, s.end)
}

// EndsOutage reports whether a reign ends an outage that incidents explain.
func (s *Analysis) EndsOutage(r *record.Reign) bool {
	return slices.ContainsFunc(s.Outages, func(o Outage) bool { return o.To.Ref == r.Seen.Ref && len(o.Incidents) > 0 })
}

// Consequence reports whether a moment only follows from an incident, such as a complaint or a lost election.
func (s *Analysis) Consequence(m *record.Moment) bool {
	switch m.Kind {
	case record.Troubled:
		return s.During(m.Place) != nil && !s.StatesCause(m)
	case record.Refused, record.Over, record.Snapshot:
		return s.During(m.Place) != nil
	case record.Election:
		return !m.Won && !m.Rival && s.During(m.Place) != nil
	}
	return false
}

// StatesCause reports whether a moment names a cause of trouble that no incident reports already. A complaint that may
// merely follow from the fault of another server is marked as a symptom, or has no next step of its own.
func (s *Analysis) StatesCause(m *record.Moment) bool {
	if m.Kind != record.Troubled || m.Complaint.Kind != spec.Trouble || m.Complaint.Symptom {
		return false
	}
	if m.Complaint.Next == "" && m.Complaint.Repair == spec.NoRepair {
		return false
	}
	if m.Complaint.Took > 0 { // anything may be slow while a server is missing
		return false
	}
	return !slices.ContainsFunc(s.Incidents, func(i *Incident) bool {
		return i.covers(timeOf(m.Place)) && s.stepKey(i.Next, i.Server) == s.stepKey(s.StepFor(m), s.Label(m.Server))
	})
}

// stepKey is equal for two steps of messages that ask for the same.
func (s *Analysis) stepKey(step Step, server string) string {
	if step.Repair != spec.NoRepair {
		return step.Mend(server, s.System).Text
	}
	return step.Stated
}

// StepFor returns the next step for a complaint that brings its own.
func (s *Analysis) StepFor(m *record.Moment) Step {
	c := m.Complaint
	step := Step{Stated: c.Next, About: []*record.Moment{m}}
	if c.Repair != spec.NoRepair && !record.OverAt(c).Known() && (s.isOver == nil || !s.isOver(m)) {
		step.Repair, step.basis, step.proof = c.Repair, s.basisFor(record.WriterOf(c)), []spec.Ref{m.Ref}
	}
	return step
}

// Weight says how much a moment explains.
func Weight(m *record.Moment) int {
	if m.Kind != record.Troubled {
		return 3
	}
	return weights[m.Complaint.Kind]
}

// ShowsLeaderBeside reports whether a moment shows that another server has led, although its term is not known.
func ShowsLeaderBeside(m *record.Moment, leader spec.ID) bool {
	switch {
	case m.Kind == record.Over:
		return m.Server != leader
	case m.Kind == record.Refused:
		return m.By != spec.Nil && m.By != leader
	case m.Kind == record.Troubled && (m.Complaint.Kind == spec.LosesLeader || m.Complaint.Kind == spec.DropsLeader):
		namesAnother := len(m.With) > 0 && m.With[0] != leader
		anotherDropsIt := m.Complaint.Kind == spec.DropsLeader && m.Complaint.Text != "" && m.Server != leader
		return namesAnother || anotherDropsIt
	}
	return false
}

// WinsAround reports whether a server that is refused a vote is elected at about that time. A voter that already has the
// winner's first entry finds its request out of date.
func (s *Analysis) WinsAround(m *record.Moment) bool {
	return s.At(m.Server, m.Place).Role == spec.Leader || slices.ContainsFunc(s.Reigns, func(r *record.Reign) bool {
		gap := timeOf(record.Begun(r)).distanceTo(timeOf(m.Place))
		return r.Leader == m.Server && m.Time != 0 && gap <= limit.ClockSlack
	})
}

// NewCluster reports whether another server has started empty before a start. Then the later one may only be late.
func (s *Analysis) NewCluster(start *record.Moment) bool {
	return slices.ContainsFunc(s.Moments, func(m *record.Moment) bool {
		return m.Kind == record.Start && m.Empty && m.Server != start.Server && s.Compare(m.Place, start.Place) < 0
	})
}

// FarAhead is the first leader that is seen after a start, if its term is much later than that of
// the server that started. A new cluster does not reach such a term.
func (s *Analysis) FarAhead(m *record.Moment) *record.Reign {
	const much = 5
	for _, r := range s.Reigns {
		if r.Term > m.Term && s.Compare(r.Seen, m.Place) > 0 {
			if r.Leader == m.Server || r.Term < m.Term+much {
				return nil
			}
			return r
		}
	}
	return nil
}

// weights say which trouble explains most.
var weights = map[spec.NoteKind]int{
	spec.StartsEmpty: 6, spec.Misconfigured: 6, spec.Trouble: 5, spec.Lags: 5, spec.SlowDisk: 5, spec.Overdue: 5,
	spec.NoMajority: 4, spec.Leaderless: 4, spec.AsksFirst: 3, spec.CannotReach: 3, spec.LosesLeader: 2, spec.Because: 1,
}

// Unexplained returns the moments of an analysis, or of one of its parts, that do not follow from an incident.
func (s *Analysis) Unexplained(part *Analysis) []*record.Moment {
	noLeaderSeen := len(part.Reigns) == 0 && len(s.Outages) == 0 // then only the moments say what became of the elections
	return slices.DeleteFunc(slices.Clone(part.Moments), func(m *record.Moment) bool {
		troubled := m.Kind == record.Troubled
		harmless := troubled && Weight(m) == 0
		beganAtFirstStart := troubled && timeOf(m.Place) <= s.bootstrapped
		wentOn := beganAtFirstStart && s.During(m.Complaint.Until) != nil && !s.StatesCause(m) // into an incident, which it does not explain
		aboutElection := !troubled || m.Complaint.Kind == spec.NoMajority
		follows := s.Consequence(m) && !(noLeaderSeen && aboutElection) && !s.separate(part, m)
		return harmless || wentOn || follows || part.DuringBootstrap(m)
	})
}
