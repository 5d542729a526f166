package ingest

import (
	"bytes"
	"iter"

	"github.com/tracecheck/tracecheck/ingest/internal/wrap"
)

// Envelopes takes off what was put around lines that come one at a time, as the records of a topic do. It knows the same
// wrappers and prefixes as a [Source].
type Envelopes struct{ source Source }

// EnvelopesOf returns the envelopes that some first records show, or nil if they have none. For fields and recogniser, see
// [Source.Expect]. Without a recogniser, prefixes stay.
func EnvelopesOf(head [][]byte, fields Fields, recogniser Judge) *Envelopes {
	e := &Envelopes{}
	s := &e.source
	s.Expect(fields, recogniser)
	if s.form = wrap.Detect(head[:min(len(head), wrap.Seen)], s.exportFields(), recogniser != nil); s.form.Plain() {
		return nil
	}
	s.stack = s.form.Stack()
	return e
}

// Open yields the lines in the next record, nearly always one, each with the name of its origin if the record has one. A line
// lasts until the next. If e is nil, it yields the record itself.
func (e *Envelopes) Open(rec *Record) iter.Seq2[string, *Record] {
	return func(yield func(string, *Record) bool) {
		if e == nil || rec.Aside != "" || rec.Flaws&(Lost|TooLong) != 0 {
			yield("", rec)
			return
		}
		s, line := &e.source, *rec
		s.clean(&line, s.peel(&line, bytes.TrimPrefix(rec.Data, bom)))
		for yield(s.OriginName(), &line) && s.rest != nil {
			s.nextLine(&line)
		}
	}
}

// WithinLine reports whether the records so far end within a line that a runtime has cut into several.
func (e *Envelopes) WithinLine() bool { return e != nil && e.source.stack.WithinLine() }
