package events

import (
	"time"

	"github.com/tracecheck/tracecheck/internal/health"
)

// Health takes the health of the trace, which may be nil, and publishes it if it has changed. logTime is the present by the clock of
// the logs; it is zero if their lines have no times.
func (p *Publisher) Health(h *health.Health, now, logTime time.Time) {
	if p.isCovered() || !p.healthNews().See(h, now) {
		return
	}
	e := Event{Kind: Health, Text: h.Line(), Next: h.Next().Text, Time: logTime}
	if logTime.IsZero() || h != nil && h.Groups[0].Source == health.Answers {
		e.Time = now
	}
	p.deliver(e)
}

// healthNews returns the record of which health was already published. When a live cluster gains a log or learns the name of a server,
// its check restarts as a new trace with a new Publisher. The record is therefore also kept under the title of each log, so that the
// new Publisher does not repeat what the old one has said.
func (p *Publisher) healthNews() *health.News {
	if p.health != nil {
		return p.health
	}
	p.health = &health.News{}
	seen := p.trace.Seen
	if seen == nil || p.trace.Logs == nil {
		return p.health
	}
	if seen.health == nil {
		seen.health = map[string]*health.News{}
	}
	for _, title := range p.trace.Logs.Titles() {
		if earlier := seen.health[title]; earlier != nil && !p.health.HasReported() {
			*p.health = *earlier
		}
		seen.health[title] = p.health
	}
	return p.health
}
