package drive

import (
	"slices"
	"sync"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/check/internal/verdict"
	"github.com/tracecheck/tracecheck/internal/advice"
	"github.com/tracecheck/tracecheck/internal/health"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/story"
)

// This file gives a report its health, which says whether the cluster works at the end of the input. There are two sources: the
// story, which is the record of leaders and incidents that the logs show, and status output, such as that of kafka-metadata-quorum.

// statusHealth returns what the lines show if they are status output that the adapter reads, and otherwise nil.
func (d *Driver) statusHealth() *health.Health {
	if in, ok := d.trace.Input.(interface{ ClusterHealth() *health.Health }); ok {
		return d.withCensus(in.ClusterHealth())
	}
	return nil
}

// ClusterHealth returns the health of a live trace after the lines so far, or nil if they show nothing of it.
func (d *Driver) ClusterHealth() *health.Health {
	if state := d.State(); state != nil {
		storySoFar := sync.OnceValue(func() *story.Story { return d.story.Story(false, d.clock.skewed()) })
		return health.Join(d.withAlarms(state.Health.After(d.live.silence()), storySoFar), d.statusHealth())
	}
	return d.statusHealth()
}

// withAlarms makes a health that looks good unknown after an alarm that the members' data differ, unless the story shows a repair.
// Such a cluster may reject all requests without logging anything more. A story takes time to make, so only an alarm asks for it.
func (d *Driver) withAlarms(h *health.Health, storySoFar func() *story.Story) *health.Health {
	takesWrites := h.Word() == health.Works || h.Word() == health.Degraded
	isUnrepaired := func(f *report.Finding) bool {
		return f.Rule == adapters.DataDiffer && !storySoFar().IsRepaired(f.Ref, true)
	}
	if takesWrites && slices.ContainsFunc(d.Report.Findings, isUnrepaired) {
		return h.If("the alarm about different data was cleared")
	}
	return h
}

// assessHealth sets the health of the report, and reconciles it with the alarms: the lines in which a system says that it is broken.
//
// An alarm gets its repair instructions as soon as its line is read. If later lines show that the repair was done, they are replaced
// here.
func (d *Driver) assessHealth() {
	r := d.Report
	r.Health, r.Status = nil, nil
	if r.Story != nil && r.Story.State != nil {
		r.Health = d.withAlarms(r.Story.State.Health, func() *story.Story { return r.Story })
	}
	for _, f := range r.Findings {
		isRepair := advice.Numbered(f.Help) != nil && r.Story != nil
		if isRepair && r.Story.IsRepaired(f.Ref, f.Rule == adapters.DataDiffer) {
			f.Help = "the lines after it show a repair; find out what had happened to the data"
		}
	}
	verdict.AddStatus(r, d.statusHealth())
	d.noteCensus()
	d.noteAddresses()
}

// noteAddresses adds the addresses that the logs give to the members, if they may explain some trouble.
func (d *Driver) noteAddresses() {
	r := d.Report
	if r.Story == nil {
		return
	}
	if text := r.Story.Addresses(); text != "" {
		r.Summary.Notes = append(r.Summary.Notes, replay.Note{Topic: "peers", Text: text})
	}
}
