package drive

import (
	"fmt"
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
		g.Census = census.OfDisks(c, d.disks())
	}
	return health.Assess(g)
}

// disks returns what the replicas hold. It is nil if there are no disks, or if the user does not wait until they are read.
func (d *Driver) disks() census.Disks {
	if d.trace.replicas == nil || d.Stop() {
		return nil
	}
	names := d.trace.userNames()
	return func(p *census.Partitions, brokers map[int32]*census.Broker) []census.Log {
		logs := d.trace.replicas.Logs(p, brokers)
		for k := range logs {
			logs[k].Directory = names.In(logs[k].Directory)
		}
		return logs
	}
}

func (d *Driver) addNote(topic, text string) {
	d.Report.Summary.Notes = append(d.Report.Summary.Notes, replay.Note{Topic: topic, Text: text})
}

// noteCensus sets the census of the report. Without answers of the quorum there is no health to tell it, so it gets notes.
func (d *Driver) noteCensus() {
	r := d.Report
	d.noteFormatted()
	if h := d.statusHealth(); h != nil {
		r.Census, r.InDoubt = h.Census(), census.TableOf(h.Census())
		return
	}
	r.Census = census.OfDisks(d.Checker.Census().Full(), d.disks())
	if counts := r.Census.Counts(); counts != nil {
		d.addNote("brokers", "at the end of the metadata log, "+strings.Join(counts, "; "))
	}
	for _, cause := range r.Census.Causes() {
		d.addNote("offline", cause)
	}
	var steps []string
	switch {
	case r.Census != nil:
		if r.Census.Partitions > 0 && slices.ContainsFunc(r.Findings, isAboutQuorum) {
			r.Census.Steps = slices.Insert(r.Census.Steps, 0, census.MetadataFirst)
		}
		r.InDoubt, steps = census.TableOf(r.Census), r.Census.Steps
	case d.trace.replicas != nil:
		r.InDoubt = census.WithoutMetadata(d.trace.replicas.Partitions, d.disks())
		steps = census.Steps(r.InDoubt)
	}
	if steps != nil {
		d.addNote("next", census.Text(steps))
	}
}

func (d *Driver) noteFormatted() {
	if d.trace.replicas == nil {
		return
	}
	for _, dir := range d.trace.replicas.Formatted {
		d.addNote("empty", fmt.Sprintf("%s is formatted for node %s, and holds no log", d.trace.userNames().In(dir.Path), dir.Node))
	}
}

// isAboutQuorum reports whether a finding is about an invariant of Raft or a rule of KRaft.
func isAboutQuorum(f *report.Finding) bool {
	return strings.HasPrefix(f.Rule.ID, "I") || strings.HasPrefix(f.Rule.ID, "K")
}
