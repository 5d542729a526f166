package find

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/present"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// Package present decides how the cluster stands. The incidents only add to its words: why a member is away, and since when.

// State is how a cluster stands at the end of its logs.
type State struct {
	*present.State
	Away    []Absence
	Ongoing []*record.Moment // the causes of trouble that servers still report
}

// Absence is a member that takes no part at the end.
type Absence struct {
	Server string
	Kind   IncidentKind
	Since  record.Place
}

// presentOf resolves the names of the present. A live check has had no line for some time.
func presentOf(w *record.Watch, skewed bool, silence limit.Span) *present.Cluster {
	return present.Read(w, present.Setting{System: systemOf(w), Basis: basisOf(w), Skewed: skewed, Silence: silence})
}

// StateAfter returns how the cluster stands some time after the lines so far, or nil if they do not show that.
func StateAfter(w *record.Watch, silence limit.Span) *State {
	if !w.Printed {
		return nil
	}
	return stateOf(presentOf(w, w.Skewed != nil && w.Skewed(), silence).State(w.HasTwoLeaders()))
}

func stateOf(now *present.State) *State {
	if now == nil {
		return nil
	}
	s := &State{State: now}
	for _, a := range now.Away {
		s.Away = append(s.Away, Absence{a.Server, IncidentKind(a.Reason), a.Since})
	}
	return s
}

// state is the state at the end, in the words of the incidents. unclear says that the logs may not be those of one cluster.
func (q *analysis) state(unclear bool) *State {
	s := stateOf(q.now().State(unclear))
	if s == nil {
		return nil
	}
	for k, a := range s.Away {
		if i := q.named[a.Server].openAbsence(); i != nil {
			s.Away[k].Kind, s.Away[k].Since = i.Kind, i.From
		}
	}
	for k, m := range s.Members {
		if n := slices.IndexFunc(s.Away, func(a Absence) bool { return a.Server == m.Name }); n >= 0 && m.Why != "" {
			s.Members[k].Why, s.Members[k].Line = string(s.Away[n].Kind), s.Away[n].Since.Ref
		}
	}
	if n := len(q.leaderships); n > 0 && s.Leaderless.Known() && q.leaderships[n-1].outage {
		s.Leaderless = q.leaderships[n-1].lostAt
	}
	return s
}

// openAbsence returns the last absence of a server if no line shows it to be over, or nil. s may be nil.
func (s *server) openAbsence() *Incident {
	if s == nil || len(s.absences) == 0 {
		return nil
	}
	i := s.absences[len(s.absences)-1]
	if i.To.Known() || i.Kind != Suspended && s.starts.anyBetween(timeOf(i.From).plus(limit.ClockSlack), forever) {
		return nil
	}
	return i
}

// lastsUntil reports whether a complaint has gone on for a while, and up to the end of the logs.
func lastsUntil(m *record.Moment, end instant) bool {
	last := timeOf(m.Complaint.Until)
	return last.since(timeOf(m.Place)) >= limit.Stuck && end.since(last) <= limit.Settling && !record.OverAt(m.Complaint).Known()
}

// findTroubles adds to the state what servers still complain of at the end.
func (s *Analysis) findTroubles(end instant) {
	for _, m := range s.Moments {
		if m.Kind != record.Troubled || m.Complaint.Repair == spec.RepairQuota {
			continue
		}
		if lastsUntil(m, end) && (m.Complaint.Kind == spec.Lags || s.StatesCause(m)) {
			s.State.Ongoing = append(s.State.Ongoing, m)
		}
	}
}
