package drive

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/health"
	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/spec/metadata"
)

// This file reports the census of a Kafka cluster: how many partitions are offline or below min.insync.replicas, and how many brokers
// are fenced, according to the metadata log. For offline partitions it gives the cause and the next step.

// withCensus adds Kafka's brokers and partitions to the health of its quorum. Either may be nil. A fenced broker alone does not
// impair the cluster: one that was retired stays fenced until somebody unregisters it.
func withCensus(h *health.Health, c *metadata.Census) *health.Health {
	clauses := censusClauses(c)
	if h == nil || clauses == nil {
		return h
	}
	g := h.Groups[0].Group
	g.Service, g.Impaired = clauses, c.Offline.Count+c.BelowMinimum.Count > 0
	var steps []string
	for _, o := range toldOutages(c) {
		g.Service = append(g.Service, capitalised(o.Text))
		if o.Step != "" && !slices.Contains(steps, o.Step) {
			steps = append(steps, o.Step)
		}
	}
	g.Remedy = strings.Join(steps, ". Also, ")
	return health.Assess(g)
}

// noteCensus reports the state of the brokers and partitions at the end of a metadata log, unless the health already includes it.
func (d *Driver) noteCensus() {
	c, s := d.Checker.Census(), d.Report.Summary
	clauses := censusClauses(c)
	if clauses == nil || d.statusHealth() != nil {
		return
	}
	s.Notes = append(s.Notes, replay.Note{Topic: "brokers", Text: "at the end of the metadata log, " + strings.Join(clauses, "; ")})
	for _, o := range toldOutages(c) {
		if o.Step != "" {
			o.Text += ". " + capitalised(o.Step)
		}
		s.Notes = append(s.Notes, replay.Note{Topic: "offline", Text: o.Text})
	}
}

// toldOutages returns the first few causes of offline partitions, and one entry without a step for all others.
func toldOutages(c *metadata.Census) []metadata.Outage {
	const most = 5
	all := c.Outages()
	if len(all) <= most {
		return all
	}
	rest := 0
	for _, o := range all[most:] {
		rest += o.Partitions
	}
	text := fmt.Sprintf("other causes keep %s offline; `kafka-topics --describe --unavailable-partitions` lists all", prose.Plural(rest, "more partition"))
	return append(all[:most:most], metadata.Outage{Text: text})
}

func capitalised(text string) string { return strings.ToUpper(text[:1]) + text[1:] }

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
