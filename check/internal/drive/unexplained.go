package drive

import (
	"github.com/tracecheck/tracecheck/check/internal/unexplained"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/story"
)

// warnings returns the tallies of the trace's logs. An input that is no text has none.
func (d *Driver) warnings() []unexplained.Log {
	if in, ok := d.trace.Input.(interface{ Warnings() []unexplained.Log }); ok {
		return in.Warnings()
	}
	return nil
}

// unexplained returns the warnings and errors so far that nothing accounts for. s may be nil.
func (d *Driver) unexplained(s *story.Story) []report.Unexplained {
	duringIncident := func(time int64) bool { return s != nil && s.During(story.Place{Time: time}) != nil }
	return unexplained.Report(d.warnings(), duringIncident, d.trace.Place)
}

// Unreported says that only the findings of this pass are used, so its warnings need no tally.
func Unreported(d *Driver) {
	for _, l := range d.warnings() {
		l.Stop()
	}
}

// tallies returns those of the trace's logs, for a saved state.
func (d *Driver) tallies() (all []*unexplained.Tally) {
	for _, l := range d.warnings() {
		all = append(all, l.Tally)
	}
	return all
}

// resumeTallies makes the tallies of the logs go on from saved ones.
func (d *Driver) resumeTallies(saved []*unexplained.Tally) {
	for i, l := range d.warnings() {
		if i < len(saved) && saved[i] != nil && l.Tally != nil {
			*l.Tally = *saved[i]
		}
	}
}
