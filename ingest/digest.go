package ingest

import (
	"bytes"
	"slices"
	"sync/atomic"
	"unsafe"

	"github.com/tracecheck/tracecheck/spec"
)

// A long log may be read to its end to learn whose it is, and then again to check it. Skimming delivers few of its lines, so the
// first reader can keep them for the second, which then has nothing to search.

// digest is the records that skimming has delivered of a file, from its first line on.
type digest struct {
	how     Skim
	size    int64 // of the file
	records []Record
	whole   bool // the last line is among them

	room  *atomic.Int64 // the bytes that all digests may still take
	taken int64         // of those, by this one
}

// Digest is [Source.Skim] for a reader that has not begun, and will go on to the end. It keeps what it delivers for
// [File.WithDigestOf], unless that takes more than room has. Several sources may share a room, which counts bytes.
func (s *Source) Digest(how Skim, room *atomic.Int64) {
	s.Skim(how)
	if s.skimmer != nil && s.knownPlain {
		s.skimmer.digest = &digest{how: how, size: s.size, room: room}
	}
}

// WithDigestOf returns the same file, with what a source of it has kept; see [Source.Digest]. Call it before closing that.
func (f File) WithDigestOf(s *Source) File {
	if k := s.skimmer; k != nil && k.digest != nil && k.digest.whole {
		f.digest = k.digest
	}
	return f
}

// nextDigested is [Source.nextSkimmed] while a digest is made.
func (s *Source) nextDigested(rec *Record) bool {
	d := s.skimmer.digest
	if !s.nextSkimmed(rec) {
		d.whole = s.err == nil
		return false
	}
	if !d.add(rec) {
		d.room.Add(d.taken)
		s.skimmer.digest = nil
	}
	return true
}

// add keeps a record, and reports whether there was room for it.
func (d *digest) add(rec *Record) bool {
	size := int64(unsafe.Sizeof(*rec)) + int64(len(rec.Data))
	for _, kept := range rec.Kept.lines() {
		size += int64(unsafe.Sizeof(kept)) + int64(len(kept.Text))
	}
	own := *rec
	own.Data = bytes.Clone(rec.Data)
	d.records, d.taken = append(d.records, own), d.taken+size
	return d.room.Add(-size) >= 0
}

// useDigest makes a source deliver the records of its digest, if those are all that a reader needs which skims in this way.
func (s *Source) useDigest(how Skim) bool {
	d := s.digest
	if d == nil || s.line > 0 || d.size != s.size || !d.how.serves(how) {
		return false
	}
	all := &batch{records: slices.Clone(d.records), last: true}
	for i := range all.records {
		all.records[i].renumber(s.number)
	}
	s.ahead = &ahead{current: all, free: make(chan *batch)}
	s.mayGoAhead, s.raw.n = false, s.size
	return true
}

// renumber gives a copy of a record the number of another source.
func (r *Record) renumber(source int) {
	inSource := func(ref spec.Ref) spec.Ref {
		_, line := SplitRef(ref)
		return MakeRef(source, line)
	}
	r.Ref = inSource(r.Ref)
	if r.Kept == nil {
		return
	}
	r.Kept = &Kept{slices.Clone(r.Kept.Lines)}
	for i, kept := range r.Kept.Lines {
		r.Kept.Lines[i].Ref = inSource(kept.Ref)
	}
}
