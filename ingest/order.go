package ingest

import (
	"bytes"

	"github.com/tracecheck/tracecheck/ingest/internal/lines"
	"github.com/tracecheck/tracecheck/ingest/internal/spool"
)

// direction counts how often time goes on and back from one line to the next.
type direction struct {
	stamps         Stamps
	last           int64
	later, earlier int
}

func (d *direction) see(line []byte, wrapper int64) {
	time := wrapper
	if stamp, ok := d.stamps.Read(line); ok {
		time = stamp.Time
	}
	switch {
	case time == 0:
		return
	case d.last == 0:
	case time > d.last:
		d.later++
	case time < d.last:
		d.earlier++
	}
	d.last = time
}

// backwards reports whether the newest line comes first. Threads race to write their lines, so a few may go against
// the others. One step back alone is a clock that was set back, or two logs.
func (d *direction) backwards() bool {
	return d.earlier >= 2 && d.later == 0 || d.earlier >= 3 && d.earlier >= 4*d.later
}

// directionLines is how many lines decide on the direction of a log.
const directionLines = 1000

// NewestFirst reports whether lines are in reverse order, as log viewers export them: nearly every time stamp goes
// back. A file that begins with our header is in order, whatever dates its commands hold.
func NewestFirst(lines [][]byte) bool {
	if len(lines) > 0 && bytes.Contains(bytes.ToLower(lines[0]), []byte(`"tracecheck":`)) {
		return false
	}
	var d direction
	for _, line := range lines {
		if d.see(line, 0); d.later > 50 && d.earlier == 0 {
			break
		}
	}
	return d.backwards()
}

// OldestFirst returns a source of the lines of a file in the order in which they were written. That is s itself,
// unless its newest line comes first. Then s is read to its end and closed. The lines keep their numbers.
func (s *Source) OldestFirst() *Source {
	if s.size <= 0 || s.backwards || s.knownPlain || !NewestFirst(s.Head(directionLines)) {
		return s
	}
	return s.reversed()
}

// Backwards reports whether the file has these lines in reverse order.
func (s *Source) Backwards() bool { return s.backwards }

// OpenBackwards reads a file from its last line to its first. The lines keep their numbers.
func OpenBackwards(path string, number int) (*Source, error) {
	s, err := Open(path, number)
	if err != nil {
		return nil, err
	}
	return s.reversed(), nil
}

func (s *Source) reversed() *Source {
	defer s.Close()
	log := new(spool.Spool).New()
	var rec Record
	for s.Next(&rec) {
		keep(log, &rec)
	}
	return fromSpool(log, true, s.Err(), s.name, s.number, s.origin)
}

// keep adds a record to a spool, unless it is only a wrapper.
func keep(log *spool.Log, rec *Record) {
	if rec.Flaws&Lost != 0 {
		log.Add([]byte(rec.Aside), markOf(rec))
	} else if rec.Aside == "" {
		log.Add(rec.Data, markOf(rec))
	}
}

// markOf returns what the text of a record does not show.
func markOf(rec *Record) lines.Mark {
	_, number := SplitRef(rec.Ref)
	m := lines.Mark{
		Number: number, Time: rec.Time, Flaws: uint8(rec.Flaws & (TooLong | Unterminated | Lost | Unplaced)),
		Skipped: uint32(rec.Skipped), SkippedBytes: uint32(rec.SkippedBytes),
	}
	if rec.continues {
		m.Flaws |= spool.Continues
	}
	return m
}

// fromSpool returns the lines of a spool, and then the error that ended their file.
func fromSpool(log *spool.Log, backwards bool, end error, name string, number int, origin *Origin) *Source {
	s := fromMarked(log.Open(backwards, end), log.Size, name, number, origin)
	s.backwards = backwards
	return s
}

func fromMarked(r lines.Marked, size int64, name string, number int, origin *Origin) *Source {
	s := &Source{name: name, number: number, size: size, raw: &counter{r: r}, buf: make([]byte, roomFor(size)), mark: r.NextMark}
	s.r, s.origin = s.raw, origin
	return s
}
