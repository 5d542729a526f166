package drive

import (
	"bytes"
	"slices"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec/loss"
)

// A broker of Kafka says when it drops committed records. If the account of the partitions has that loss, or an unclean
// election that allows it, the account says more than the line. Otherwise the line is an alarm.

// truncation is such a line.
type truncation struct {
	line  ingest.Record
	alarm adapters.Alarm
}

// truncated takes such a line. In a finished trace it waits for the end, since later lines and the disks add to the account.
func (d *Driver) truncated(rec *ingest.Record, alarm adapters.Alarm) error {
	samePartition := func(t truncation) bool { return t.alarm.Partition == alarm.Partition }
	if !slices.ContainsFunc(d.truncations, samePartition) {
		d.truncations = append(d.truncations, truncation{ingest.Record{Data: bytes.Clone(rec.Data), Ref: rec.Ref}, alarm})
	}
	if d.live != nil {
		return d.raiseTruncations()
	}
	return nil
}

// raiseTruncations raises the alarms that the account does not cover.
func (d *Driver) raiseTruncations() error {
	if len(d.truncations) == 0 {
		return nil
	}
	covered := partitionsIn(d.Checker.Ledger().Account())
	waiting := d.truncations
	d.truncations = nil
	for _, t := range waiting {
		if covered[t.alarm.Partition] {
			continue
		}
		if err := d.raise(&t.line, t.alarm); err != nil {
			return err
		}
	}
	return nil
}

// partitionsIn returns the partitions that have lost committed records, or had an unclean election. a may be nil.
func partitionsIn(a *loss.Account) map[string]bool {
	partitions := make(map[string]bool)
	if a == nil {
		return partitions
	}
	for i := range a.Losses {
		if l := &a.Losses[i]; l.Committed > 0 {
			partitions[l.Of] = true
		}
	}
	for _, e := range a.Elections {
		partitions[e.Of] = true
	}
	return partitions
}
