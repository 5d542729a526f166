package check

import (
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
)

// dated detects lines that are out of order because somebody sorted, joined or trimmed the log. The time stamps of
// each server must never go back.
type dated struct {
	always bool // the log writes a time on every line
	stamps ingest.Stamps
	newest map[writer]int64 // the latest time of its lines
	last   writer           // the writer of the last line; at is its latest time
	at     int64
	all    int64 // the latest time of all lines
	joined bool  // time went back between servers, so their logs were probably concatenated
	ties   ties
}

// writer is a server of a group.
type writer struct {
	group  uint32
	server spec.ID
}

// see marks an action whose line has no time, or an earlier one than a line before it.
func (d *dated) see(line []byte, a *spec.Action) {
	if w := (writer{a.Group, a.Server}); w != d.last {
		if d.newest == nil {
			d.newest = make(map[writer]int64)
		}
		d.newest[d.last] = d.at
		d.last, d.at = w, d.newest[w]
	}
	stamp, ok := d.stamps.Read(line)
	if !ok && d.always || ok && (stamp.Time < d.at || d.ties.shuffled(line, stamp, a)) {
		a.Flags |= spec.Undated
	}
	d.joined = d.joined || ok && stamp.Time < d.all && stamp.Time >= d.at
	d.at, d.all = max(d.at, stamp.Time), max(d.all, stamp.Time)
}
