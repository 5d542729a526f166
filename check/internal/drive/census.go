package drive

import (
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/census"
	"github.com/tracecheck/tracecheck/internal/health"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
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
	if g.Source != health.Answers { // saved output does not show who runs now
		g.Census = census.OfDisks(c, d.trace.replicas.LongestFirst)
	}
	return health.Assess(g)
}

// noteCensus sets the census of the report. Without answers of the quorum there is no health to tell it, so it gets notes.
func (d *Driver) noteCensus() {
	r := d.Report
	if h := d.statusHealth(); h != nil {
		r.Census = h.Census()
		return
	}
	r.Census = census.OfDisks(d.Checker.Census().Full(), d.trace.replicas.LongestFirst)
	if r.Census == nil {
		return
	}
	note := func(topic, text string) {
		r.Summary.Notes = append(r.Summary.Notes, replay.Note{Topic: topic, Text: text})
	}
	if counts := r.Census.Counts(); counts != nil {
		note("brokers", "at the end of the metadata log, "+strings.Join(counts, "; "))
	}
	for _, cause := range r.Census.Causes() {
		note("offline", cause)
	}
	if r.Census.Steps != nil {
		if slices.ContainsFunc(r.Findings, isAboutQuorum) {
			r.Census.Steps = slices.Insert(r.Census.Steps, 0, census.MetadataFirst)
		}
		note("next", census.Text(r.Census.Steps))
	}
}

// isAboutQuorum reports whether a finding is about an invariant of Raft or a rule of KRaft.
func isAboutQuorum(f *report.Finding) bool {
	return strings.HasPrefix(f.Rule.ID, "I") || strings.HasPrefix(f.Rule.ID, "K")
}
