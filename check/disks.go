package check

import (
	"slices"

	"github.com/tracecheck/tracecheck/check/internal/verdict"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec/kraft"
)

// doubtDisks makes the violations among Kafka's metadata logs inconclusive if only a guess has made them one cluster: they
// have no id, the user has not named them, and they differ from their first record on.
func (j *Job) doubtDisks(o Options, r *report.Report) {
	disks := j.planned.Disks
	if len(disks) < 2 || disks[0].Cluster != "" || len(o.Servers) > 0 || r.Summary.Violations == 0 {
		return
	}
	if slices.ContainsFunc(r.Findings, func(f *report.Finding) bool { return f.Rule == kraft.LogsMatch && f.Pos.Line == 0 }) {
		verdict.Doubt(r, "these are the disks of different clusters; put the meta.properties of each node beside its folder, "+
			"or name the nodes of one cluster with --node NAME=FOLDER")
	}
}
