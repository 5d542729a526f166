package verdict

import (
	"github.com/tracecheck/tracecheck/check/internal/standing"
	"github.com/tracecheck/tracecheck/internal/health"
	"github.com/tracecheck/tracecheck/report"
)

// AddStatus merges the health that status output shows into that of a report. h may be nil. It also fills in r.Status, the older form
// of the same facts, which stays because released versions have it in their JSON report.
func AddStatus(r *report.Report, h *health.Health) {
	if h == nil {
		return
	}
	r.Health = health.Join(r.Health, h)
	r.Status = standing.Of(h)
}
