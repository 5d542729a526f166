package dumps

import (
	"cmp"
	"fmt"
	"io"
	"math"

	"github.com/tracecheck/tracecheck/ingest"
)

// Reader delivers the lines of a replica. A snapshot comes right after the last batch that it covers, where it can be compared
// with the log.
type Reader struct {
	log, snapshots cursor
	reached        uint64 // the offset before which all batches are delivered
}

// Line is a line of a section. It is valid until the next one is read.
type Line struct {
	ingest.Record
	Of     *Section
	Offset uint64 // how far the log has come
}

// Open returns a reader of the replica. Close it.
func (r Replica) Open() *Reader {
	return &Reader{log: cursor{left: append(r.of(Segment), r.of(Foreign)...)}, snapshots: cursor{left: r.of(Snapshot)}}
}

// Next returns the next line, or io.EOF.
func (r *Reader) Next() (*Line, error) {
	err := r.log.peek()
	switch base, isBatch := BaseOffset(r.log.line.Data); {
	case err == io.EOF:
		r.reached = math.MaxUint64
	case err != nil:
		return nil, err
	case isBatch:
		r.reached = base
	}
	from, offset := &r.log, r.reached
	if due := r.snapshots.left; len(due) > 0 && due[0].end <= r.reached {
		from, offset = &r.snapshots, due[0].end
	}
	if err := from.peek(); err != nil {
		return nil, err
	}
	line := &from.line
	line.Of, line.Offset, from.hasLine = from.left[0], offset, false
	if from.read == line.Of.to {
		from.left, r.reached = from.left[1:], max(r.reached, line.Of.end)
	}
	return line, nil
}

// Close closes the files.
func (r *Reader) Close() {
	r.log.close()
	r.snapshots.close()
}

// cursor reads some sections one after the other. A file may be compressed, so it goes back by opening that again.
type cursor struct {
	left    []*Section // the first is being read
	source  *ingest.Source
	path    string // of source; empty if none is open
	read    uint64 // lines of source
	line    Line
	hasLine bool // it is not delivered yet
}

// peek reads the next line, unless one is waiting.
func (c *cursor) peek() (err error) {
	if c.hasLine {
		return nil
	}
	if len(c.left) == 0 {
		return io.EOF
	}
	s := c.left[0]
	if c.path != s.In.Path || c.read >= s.to {
		c.close()
		if c.source, err = s.In.Open(0); err != nil {
			return err
		}
		c.path, c.read = s.In.Path, 0
	}
	for ; !c.hasLine; c.read++ {
		if !c.source.Next(&c.line.Record) {
			return cmp.Or(c.source.Err(), fmt.Errorf("%s has become shorter while it was checked", c.path))
		}
		c.hasLine = c.read >= s.from
	}
	return nil
}

func (c *cursor) close() {
	if c.path != "" {
		c.source.Close()
		c.path = ""
	}
}
