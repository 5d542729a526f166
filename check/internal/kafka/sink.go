package kafka

import (
	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/spec"
)

// Sink takes the results of [Data.Check]. They go into the report of the cluster's logs.
type Sink struct {
	Checker *replay.Checker
	Line    func(*ingest.Record, adapters.Outcome) error // counts a line, or a batch that cannot be read
	Found   func(*replay.Finding) error
	Stop    func() bool // true ends the check early
}

// reportBreaches reports breaches that were found outside the replay, such as on disks.
func (to *Sink) reportBreaches(about string, rules []*spec.Rule, tallies []spec.Tally, breaches []spec.Breach) error {
	for _, f := range to.Checker.Judged(about, rules, tallies, breaches) {
		if err := to.Found(f); err != nil {
			return err
		}
	}
	return nil
}
