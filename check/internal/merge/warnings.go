package merge

import (
	"github.com/tracecheck/tracecheck/check/internal/unexplained"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
)

// Warnings returns the unexplained warnings and errors of each log, as far as it is read.
func (c *Merge) Warnings() (logs []unexplained.Log) {
	for _, m := range c.members {
		for _, l := range m.Stream.Warnings() {
			if len(c.members) > 1 {
				l.Server = m.label()
			}
			l.Locate = m.locate
			logs = append(logs, l)
		}
	}
	return logs
}

// locate returns the ref and the corrected time that a line of this log has in the trace.
func (m *member) locate(ref spec.Ref, stamp ingest.Stamp) (spec.Ref, int64) {
	ref = m.merge.refs.of(ingest.SplitRef(ref))
	if stamp.Time == 0 {
		return ref, 0
	}
	if m.stamps != nil {
		stamp.Time = m.withYear(stamp)
	}
	return ref, stamp.Time - m.ahead
}
