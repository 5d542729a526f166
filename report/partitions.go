package report

import (
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/tracecheck/tracecheck/internal/census"
	"github.com/tracecheck/tracecheck/internal/prose"
)

// partitionsDocument is how Kafka's partitions and brokers stand. Its keys follow the names of Kafka's own metrics.
type partitionsDocument struct {
	Total           int      `json:"total"`
	Offline         int      `json:"offline"`
	UnderReplicated int      `json:"underReplicated"`
	UnderMinIsr     int      `json:"underMinIsr"`
	Brokers         int      `json:"brokers"`
	Fenced          int      `json:"fencedBrokers"`
	FailedDirectory int      `json:"brokersWithOfflineLogDirectory"`
	Steps           []string `json:"steps,omitempty"`
}

func (r *Report) partitionsDocument() *partitionsDocument {
	c := r.Census
	if c == nil {
		return nil
	}
	return &partitionsDocument{
		Total: c.Partitions, Offline: c.Offline.Count, UnderReplicated: c.UnderReplicated.Count, UnderMinIsr: c.BelowMinimum.Count,
		Brokers: c.Brokers, Fenced: len(c.Fenced), FailedDirectory: len(c.FailedDirectory), Steps: c.Steps,
	}
}

// hasPartitionSteps reports whether a note says what to do about Kafka's partitions.
func (r *Report) hasPartitionSteps() bool { return slices.ContainsFunc(r.Summary.Notes, isPlan) }

// replicas writes the table of the partitions in doubt.
func (w *writer) replicas(r *Report) {
	lines, omitted := census.Cells(r.InDoubt)
	if lines == nil {
		return
	}
	var text strings.Builder
	columns := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	for _, cells := range lines {
		fmt.Fprintln(columns, "    "+strings.Join(cells, "\t"))
	}
	_ = columns.Flush() // a builder never fails
	w.printf("  What the replicas hold:\n")
	for line := range strings.Lines(text.String()) {
		w.printf("%s\n", strings.TrimRight(line, " \n"))
	}
	if omitted > 0 {
		w.printf("    and %s; -o json has them all\n", prose.Plural(omitted, "more partition"))
	}
}
