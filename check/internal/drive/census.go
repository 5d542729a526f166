package drive

import (
	"strings"

	"github.com/tracecheck/tracecheck/internal/census"
	"github.com/tracecheck/tracecheck/internal/health"
	"github.com/tracecheck/tracecheck/replay"
)

// This file gives a report the census of a Kafka cluster: how its partitions and brokers stand, why some are offline, and what to do.

// withCensus adds the partitions of a metadata log to the health of its quorum. h may be nil.
// If it has the partitions from a broker, no leader was reached to keep the log up to date.
func (d *Driver) withCensus(h *health.Health) *health.Health {
	c := d.Checker.Census().Full()
	if h == nil || c == nil || h.Census() != nil {
		return h
	}
	g := h.Groups[0].Group
	g.Census = c
	return health.Assess(g)
}

// noteCensus sets the census of the report. Without answers of the quorum there is no health to tell it, so it gets notes.
func (d *Driver) noteCensus() {
	r := d.Report
	if h := d.statusHealth(); h != nil {
		r.Census = h.Census()
		return
	}
	r.Census = d.Checker.Census().Full()
	counts := r.Census.Counts()
	if counts == nil {
		return
	}
	note := func(topic, text string) {
		r.Summary.Notes = append(r.Summary.Notes, replay.Note{Topic: topic, Text: text})
	}
	note("brokers", "at the end of the metadata log, "+strings.Join(counts, "; "))
	for _, cause := range r.Census.Causes() {
		note("offline", cause)
	}
	if r.Census.Offline.Count+len(r.Census.FailedDirectory) > 0 {
		note("next", census.Text(byTheLatestLog(r.Census.Steps)))
	}
}

// byTheLatestLog warns that an order of steps is only as recent as the copy of the log that it comes from.
func byTheLatestLog(steps []string) []string {
	if len(steps) == 1 {
		return steps
	}
	return append([]string{"make sure that no controller has a later metadata log, or check a controller's address: these steps are safe only by the latest one"}, steps...)
}
