package metadatalog

import (
	"fmt"
	"runtime/debug"

	"github.com/tracecheck/tracecheck/ingest"
)

// Decoding a record costs as much as checking it. So a second core decodes the next rows while these are checked.

// A chunk is full when it reaches one of these limits.
const (
	chunkRows  = 1024
	chunkBytes = 1 << 20
)

// chunk is a stretch of rows that share no memory with the nodes that read them.
type chunk struct {
	rows    []ingest.Row
	entries []*Entry // by row; kept for the next use of the chunk
	values  []byte   // of the records
	err     error    // what follows the rows: nil for more rows, io.EOF, or a failure
	crash   any      // a panic while it was filled, which Next raises again; mostly nil
}

// Next implements [ingest.Feed].
func (f *Feed) Next() (*ingest.Row, error) {
	for f.taken == len(f.current.rows) {
		if f.current.err != nil {
			return nil, f.current.err
		}
		f.swap()
	}
	f.taken++
	return &f.current.rows[f.taken-1], nil
}

// swap moves on to the coming chunk, and starts to refill the one that is used up.
func (f *Feed) swap() {
	if f.coming == nil {
		f.coming = new(chunk)
		f.fill(f.coming)
	}
	if f.filling.Wait(); f.coming.crash != nil {
		panic(f.coming.crash)
	}
	f.current, f.coming, f.taken = f.coming, f.current, 0
	if f.current.err == nil {
		f.filling.Go(func() { f.fill(f.coming) })
	}
}

// fill replaces the rows of a chunk with the next ones. It works on a copy of the chunk, so that the two cores do not
// share a cache line.
func (f *Feed) fill(to *chunk) {
	defer func() {
		if p := recover(); p != nil {
			to.crash = fmt.Sprintf("%v\n\n%s", p, debug.Stack())
		}
	}()
	c := chunk{rows: to.rows[:0], entries: to.entries, values: to.values[:0]}
	for nodes := f.nodes; len(c.rows) < chunkRows && len(c.values) < chunkBytes; {
		var n *node
		if n, c.err = earliest(nodes); c.err != nil {
			break
		}
		c.take(n)
		c.rows[len(c.rows)-1].Offset = n.row.Offset*uint64(len(nodes)) + uint64(n.index) // see [Feed.Place]
	}
	*to = c
}

// take moves a node's row to the end of the chunk. The node gets a spare entry in return for its own.
func (c *chunk) take(n *node) {
	i := len(c.rows)
	if i == len(c.entries) {
		c.entries = append(c.entries, new(Entry))
	}
	c.rows, n.hasRow = append(c.rows, n.row), false
	if n.row.Decoded == nil {
		return
	}
	e := n.entry
	n.entry, c.entries[i] = c.entries[i], e
	n.entry.Node, n.entry.fields, e.fields = e.Node, e.fields, nil
	if e.Batch != nil {
		e.head, e.Batch = *e.Batch, &e.head
		e.head.Records = nil // they are in the reader's buffer, and have rows of their own
		return
	}
	c.values = append(c.values, e.value...)
	e.value = c.values[len(c.values)-len(e.value):]
}
