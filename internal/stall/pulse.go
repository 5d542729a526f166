package stall

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// pulse has the times at which a follower accepted the latest requests of its leader. No recording states the timeouts, so the
// intervals between those requests are the measure of what is recent.
type pulse struct {
	intervals [8]float64 // a ring
	count     int        // of all intervals so far
	latest    float64
	line      spec.Ref
}

func (p *pulse) add(now float64, at spec.Ref) {
	if p.latest != 0 {
		p.intervals[p.count%len(p.intervals)] = now - p.latest
		p.count++
	}
	p.latest, p.line = now, at
}

// isRecent reports whether the next request is not overdue yet.
func (p *pulse) isRecent(now float64) bool {
	if p.count < 2 || now < p.latest {
		return false
	}
	sorted := slices.Sorted(slices.Values(p.intervals[:min(p.count, len(p.intervals))]))
	median := (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
	return now-p.latest < min(
		2*median,
		1.4*sorted[len(sorted)-1], // a correct timeout may be as short as one and a half heartbeats
	)
}
