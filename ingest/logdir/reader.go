package logdir

import (
	"errors"
	"io"
	"iter"
	"os"

	"github.com/tracecheck/tracecheck/ingest/recordbatch"
)

// Reader reads the batches of one segment after another, from a disk or from a dump. The zero value is ready to use.
type Reader struct {
	file    *os.File // nil for a dump
	batches *recordbatch.Reader
	printed []printedBatch
}

// Open closes the current segment and opens another one.
func (r *Reader) Open(segment File) (err error) {
	r.Close()
	if r.printed = segment.printed; r.printed != nil {
		return nil
	}
	if r.file, err = os.Open(segment.Path); err != nil {
		return err
	}
	if r.batches == nil {
		r.batches = recordbatch.NewReader(nil)
	}
	r.batches.Reset(r.file)
	return nil
}

// Next works like [recordbatch.Reader.Next].
func (r *Reader) Next(b *recordbatch.Batch) error {
	if r.file != nil {
		return r.batches.Next(b)
	}
	if len(r.printed) == 0 {
		return io.EOF
	}
	*b, r.printed = r.printed[0].Batch, r.printed[1:]
	return nil
}

// Close closes the current segment, if there is one.
func (r *Reader) Close() {
	if r.file != nil {
		r.file.Close()
		r.file = nil
	}
}

// Record is a record with its batch. It is valid until the next one is read.
type Record struct {
	Offset, Time int64
	Key, Value   []byte // nil stands for null
	Batch        *recordbatch.Batch
}

// Records returns all records of a copy, decompressed. What cannot be read leaves a gap in the offsets.
func (p *Partition) Records() iter.Seq[*Record] {
	return func(yield func(*Record) bool) {
		var in Reader
		defer in.Close()
		r := &Record{Batch: new(recordbatch.Batch)}
		for _, segment := range p.Segments {
			for err := in.Open(segment); err == nil || errors.Is(err, recordbatch.ErrCRC); {
				if err = in.Next(r.Batch); err == nil && !r.each(yield) {
					return
				}
			}
		}
	}
}

// each yields the records of r's batch. It returns false if yield does.
func (r *Record) each(yield func(*Record) bool) bool {
	for all := r.Batch.Decompressed(); ; {
		var ok bool
		if r.Offset, r.Key, r.Value, ok, _ = all.Next(); !ok {
			return true
		}
		if r.Time = r.Batch.Time + all.Delay; r.Batch.Appended {
			r.Time = r.Batch.MaxTime
		}
		if !yield(r) {
			return false
		}
	}
}
