package drive

import (
	"slices"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/check/internal/verdict"
	"github.com/tracecheck/tracecheck/internal/advice"
	"github.com/tracecheck/tracecheck/internal/health"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/story"
)

// This file gives a report its health, which says whether the cluster works at the end of the input. There are two sources: the
// story, which is the record of leaders and incidents that the logs show, and status output, such as that of kafka-metadata-quorum.

// statusHealth returns what the lines show if they are status output that the adapter reads, and otherwise nil.
func (d *Driver) statusHealth() *health.Health {
	if in, ok := d.trace.Input.(interface{ ClusterHealth() *health.Health }); ok {
		return withCensus(in.ClusterHealth(), d.Checker.Census())
	}
	return nil
}

// ClusterHealth returns the health of a live trace after the lines so far, or nil if they show nothing of it.
func (d *Driver) ClusterHealth() *health.Health {
	if state := d.State(); state != nil {
		return health.Join(state.Health, d.statusHealth())
	}
	return d.statusHealth()
}

// assessHealth sets the health of the report, and reconciles it with the alarms: the lines in which a system says that it is broken.
//
// An alarm gets its repair instructions as soon as its line is read. If later lines show that the repair was done, they are replaced
// here. After an alarm that the members' data differ, a cluster may reject all requests without logging anything more, so a health
// that looks good holds only if that alarm was cleared.
func (d *Driver) assessHealth() {
	r := d.Report
	r.Health, r.Status = nil, nil
	if r.Story != nil && r.Story.State != nil {
		r.Health = r.Story.State.Health
	}
	word := r.Health.Word()
	for _, f := range r.Findings {
		isRepair := advice.Numbered(f.Help) != nil
		switch {
		case isRepair && word == health.Works && isRepaired(r.Story, f):
			f.Help = "the lines after it show a repair, and the cluster has a leader at the end; find out how it came about"
		case isRepair && wasReplaced(r.Story, f): // later trouble is no reason to replace it again
			f.Help = "the lines after it show that a member was removed, and that this server has started again; find out what had happened to its data"
		case word == health.Unknown || word == health.Down:
		case f.Rule == adapters.DataDiffer:
			r.Health = r.Health.If("the alarm about different data was cleared")
		}
	}
	verdict.AddStatus(r, d.statusHealth())
	d.noteCensus()
}

// isRepaired reports whether a member was replaced or came back after an alarm. The references of merged logs are in the order of
// the merge, so they compare across files.
func isRepaired(s *story.Story, alarm *report.Finding) bool {
	mends := func(i *story.Incident) bool {
		wasRemoved := i.Kind == story.Removed && i.From.Ref > alarm.Ref
		cameBack := i.Kind == story.Down && i.To.Ref > alarm.Ref
		return wasRemoved || cameBack && alarm.Rule != adapters.DataDiffer // a restart does not repair data that differ
	}
	return slices.ContainsFunc(s.Incidents, mends)
}

// wasReplaced reports whether the server that has died of an alarm has started again after a removal, and has not died since. The
// removal may name only its former id.
func wasReplaced(s *story.Story, alarm *report.Finding) bool {
	if s == nil {
		return false
	}
	var death, removal *story.Incident
	for _, i := range s.Incidents {
		diesAgain := death != nil && i.Server == death.Server
		if i.Kind == story.Down && (i.From.Ref == alarm.Ref || diesAgain) {
			death, removal = i, nil
		} else if i.Kind == story.Removed {
			removal = i
		}
	}
	return death != nil && removal != nil && removal.From.Time < death.To.Time
}
