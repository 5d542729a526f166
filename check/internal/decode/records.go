package decode

import (
	"bytes"
	"cmp"
	"errors"
	"hash/crc32"
	"io"
	"iter"
	"slices"

	"github.com/tracecheck/tracecheck/ingest"
)

// Records turns the records of a partition, or of one of its keys, into the lines of a trace. It takes off their envelopes, and
// sets aside what a producer has sent twice. It can be saved, and its zero value is for records without envelopes.
type Records struct {
	head  [][]byte // the first records, if they have envelopes
	begun [][]byte // the records since a line began that has not ended yet

	recent []uint64 // hashes of the latest lines, oldest first
	next   int      // the place in recent after the last line, if that was sent again; otherwise 0
	newest int64    // the highest time so far
	last   int64    // the time of the last new line

	envelopes *ingest.Envelopes `state:"-"`
	stamps    ingest.Stamps     `state:"-"`
}

const (
	// MaxResent is how many lines a batch may have, and still be recognised if it comes again.
	MaxResent = 2048

	maxBegun = 1024 // a runtime cuts the longest line into so many records

	// WhyResent is why a line of such a batch is ignored.
	WhyResent = "sent twice"
)

// Records returns the reader of the records that begin with head.
func (j Recogniser) Records(head [][]byte) Records {
	r := Records{envelopes: j.envelopes(head)}
	if r.envelopes != nil {
		r.head = slices.Clone(head[:min(len(head), OpeningLines)])
	}
	return r
}

// Resume prepares a saved reader for its next record.
func (r *Records) Resume(j Recogniser) {
	if r.head == nil {
		return
	}
	r.envelopes = j.envelopes(r.head)
	for _, text := range r.begun {
		for range r.envelopes.Open(&ingest.Record{Data: text}) {
			continue // its lines were checked before the save
		}
	}
}

// Lines yields the lines of the next record, each with its origin. server is what its header names, or empty.
func (r *Records) Lines(server string, rec *ingest.Record) iter.Seq2[string, *ingest.Record] {
	return func(yield func(string, *ingest.Record) bool) {
		for origin, line := range r.envelopes.Open(rec) {
			if line.Aside == "" && r.isResent(cmp.Or(server, origin), line) {
				line = &ingest.Record{Ref: line.Ref, Aside: WhyResent}
			}
			if !yield(origin, line) {
				return
			}
		}
		if r.envelopes.WithinLine() && len(r.begun) < maxBegun {
			r.begun = append(r.begun, bytes.Clone(rec.Data))
		} else {
			r.begun = nil
		}
	}
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// isResent reports whether a line has come before. A server may write the same line twice, so the time must have moved on since,
// or the line must continue a batch of which that is known.
func (r *Records) isResent(origin string, line *ingest.Record) bool {
	if len(line.Data) == 0 {
		return false
	}
	stamp, isDated := r.stamps.Of(line)
	ofText := crc32.Update(crc32.ChecksumIEEE([]byte(origin)), castagnoli, line.Data)
	hash := uint64(ofText)<<32 ^ uint64(stamp.Time) // it is saved, so it must be the same in every process
	switch {
	case r.next > 0 && r.next < len(r.recent) && r.recent[r.next] == hash:
		r.next++
	case isDated && stamp.Time < r.newest && stamp.Time != r.last:
		r.next = slices.Index(r.recent, hash) + 1
	default:
		r.next = 0
	}
	if r.next > 0 {
		return true
	}
	if len(r.recent) == 2*MaxResent {
		r.recent = slices.Delete(r.recent, 0, MaxResent)
	}
	r.recent = append(r.recent, hash)
	r.newest, r.last = max(r.newest, stamp.Time), stamp.Time
	return false
}

// Partition waits until the first records of a partition decide how it is read, and returns its lines. The key of each is its
// origin, if its envelope names one.
func (j Recogniser) Partition(src *ingest.Source) (lines *ingest.Source, hasOrigins bool) {
	head := src.Head(OpeningLines)
	for !j.Decides(head) && src.More(MaxSearchBytes) {
		head = src.Head(OpeningLines)
	}
	src.Expect(j.Fields, j.judge())
	p := &partition{Source: src, records: j.Records(head), ahead: len(head)}
	return ingest.NewFeed(p, src.Name(), 0), src.JointOf(head) != nil
}

// partition is the [ingest.Feed] of the lines in some records.
type partition struct {
	*ingest.Source
	records Records
	ahead   int // so many records are read already
	rec     ingest.Record
	rows    []ingest.Row // the lines of the last record
	taken   int          // how many of those were delivered
	text    []byte       // of all rows
}

func (p *partition) Ready() bool { return p.ahead > 0 }

func (p *partition) Next() (*ingest.Row, error) {
	if p.taken == len(p.rows) {
		if !p.Source.Next(&p.rec) {
			return nil, cmp.Or(errors.Unwrap(p.Err()), io.EOF) // the source of these rows adds the name again
		}
		p.rows, p.text, p.taken = p.rows[:0], p.text[:0], 0
		if p.rec.Aside == "" {
			p.ahead--
		}
		for origin, line := range p.records.Lines("", &p.rec) {
			p.add(origin, line)
		}
	}
	p.taken++
	return &p.rows[p.taken-1], nil
}

func (p *partition) add(origin string, line *ingest.Record) {
	start := len(p.text)
	p.text = append(p.text, line.Data...)
	row := ingest.Row{Value: p.text[start:], Key: []byte(origin), Offset: ingest.SplitOffset(line.Ref), Aside: line.Aside, Lost: line.Flaws&ingest.Lost != 0}
	if line.Flaws&ingest.TooLong != 0 {
		row.Aside, row.Lost = WhyLong, true
	}
	p.rows = append(p.rows, row)
}
