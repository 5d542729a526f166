// Package standing gives a health the older form that releases have in their JSON report and their Go API.
package standing

import (
	"github.com/tracecheck/tracecheck/internal/health"
	"github.com/tracecheck/tracecheck/internal/states"
)

// Of returns how the members stand, or nil if h is.
func Of(h *health.Health) *states.Standing {
	if h == nil {
		return nil
	}
	s := &states.Standing{Text: h.Text(), Worst: h.Worst(), Words: states.Words(h.Groups[0].Words)}
	for _, m := range h.Rows() {
		role := states.Role(m.Role)
		switch { // the older form has no role "unknown"
		case m.Role == "unknown" && m.Condition == health.Stores:
			role = states.Follower
		case m.Role == "unknown", m.Condition == health.Absent:
			role = states.Absent
		}
		s.Members = append(s.Members, states.Member{
			Name: m.Name, Group: m.Group, Role: role, Term: m.Term, Position: m.Position, Errors: m.Note(), Differs: m.Differs,
		})
	}
	return s
}
