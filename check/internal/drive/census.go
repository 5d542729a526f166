package drive

import (
	"fmt"
	"strings"

	"github.com/tracecheck/tracecheck/internal/health"
	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/spec/metadata"
)

// This file reports the census of a Kafka cluster: how many partitions are offline or below min.insync.replicas, and how many brokers
// are fenced, according to the metadata log.

// withCensus adds Kafka's brokers and partitions to the health of its quorum. Either may be nil. A fenced broker alone does not
// impair the cluster: one that was retired stays fenced until somebody unregisters it.
func withCensus(h *health.Health, c *metadata.Census) *health.Health {
	clauses := censusClauses(c)
	if h == nil || clauses == nil {
		return h
	}
	g := h.Groups[0].Group
	g.Service, g.Impaired = clauses, c.Offline.Count+c.BelowMinimum.Count > 0
	return health.Assess(g)
}

// noteCensus reports the state of the brokers and partitions at the end of a metadata log, unless the health already includes it.
func (d *Driver) noteCensus() {
	if clauses := censusClauses(d.Checker.Census()); clauses != nil && d.statusHealth() == nil {
		note := replay.Note{Topic: "brokers", Text: "at the end of the metadata log, " + strings.Join(clauses, "; ")}
		d.Report.Summary.Notes = append(d.Report.Summary.Notes, note)
	}
}

func censusClauses(c *metadata.Census) (clauses []string) {
	add := func(some metadata.Group, total int, noun, state string) {
		if some.Count > 0 {
			clauses = append(clauses, fmt.Sprintf("%s of %s %s %s (%s%s)", prose.Thousands(some.Count), prose.Plural(total, noun),
				prose.Choose(some.Count, "is", "are"), state, prose.Choose(some.Count, "", "such as "), some.First))
		}
	}
	if c != nil {
		add(c.Offline, c.Partitions, "partition", "offline")
		add(c.BelowMinimum, c.Partitions, "partition", "below min.insync.replicas")
		add(c.Fenced, c.Brokers, "broker", "fenced")
	}
	return clauses
}
