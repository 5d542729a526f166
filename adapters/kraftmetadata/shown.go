package kraftmetadata

import "github.com/tracecheck/tracecheck/internal/dumps"

// Dumped returns what the output of kafka-dump-log has shown so far, in all files.
func (d *decoder) Dumped() dumps.Shown {
	all := d.shown
	for _, file := range d.files {
		all.Batches += file.shown.Batches
		all.Records += file.shown.Records
		all.Decoded += file.shown.Decoded
		all.Snapshots += file.shown.Snapshots
	}
	return all
}
