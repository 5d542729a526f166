package verdict

import (
	"github.com/tracecheck/tracecheck/internal/health"
	"github.com/tracecheck/tracecheck/internal/states"
	"github.com/tracecheck/tracecheck/report"
)

// AddStatus merges the health that status output shows into that of a report. h may be nil. It also fills in r.Status, the older form
// of the same facts, which stays because released versions have it in their JSON report.
func AddStatus(r *report.Report, h *health.Health) {
	if h == nil {
		return
	}
	r.Health = health.Join(r.Health, h)
	r.Status = &states.Standing{Text: h.Text(), Worst: h.Worst(), Words: states.Words(h.Groups[0].Words)}
	for _, m := range h.Rows() {
		role := states.Role(m.Role)
		switch { // the older form has no role "unknown"
		case m.Role == "unknown" && m.Condition == health.Stores:
			role = states.Follower
		case m.Role == "unknown", m.Condition == health.Absent:
			role = states.Absent
		}
		r.Status.Members = append(r.Status.Members, states.Member{
			Name: m.Name, Group: m.Group, Role: role, Term: m.Term, Position: m.Position, Errors: m.Note(), Differs: m.Differs,
		})
	}
}
