package decode

import (
	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
)

// Judge tells package ingest which field of an export holds a log: the one that an adapter reads.
type Judge struct {
	Given *Choice // nil to detect the adapter
}

// Understood implements [ingest.Judge]. A line counts if it is a step, a note or an alarm, and one more if an adapter
// recognises the lines at all.
func (j Judge) Understood(lines [][]byte) int {
	adapter := j.Given
	if adapter == nil {
		adapter = new(Detector).See(lines)
	}
	if adapter == nil || adapter.Against != "" {
		return 0
	}
	n := min(1, adapter.Sniff(lines))
	d := New(adapter, &spec.Groups{}, "", "log", lines)
	var a spec.Action
	for i, line := range lines {
		out := d.Decode(&ingest.Record{Data: line, Ref: ingest.MakeRef(0, uint64(i+1))}, &a)
		if out.Verdict == adapters.Checked || out.Why == adapters.WhyAlarm || a.Note.Kind != spec.NoNote {
			n++
		}
	}
	return n
}
