package ingest

import (
	"cmp"
	"errors"
	"io"

	"github.com/tracecheck/tracecheck/ingest/internal/lines"
	"github.com/tracecheck/tracecheck/ingest/internal/spool"
)

// A long log in a joined file is spooled whole only at its beginning, which shows its adapter. Of the rest, the spool gets
// what skimming would deliver. A reader that skims in the same way misses nothing. For any other, the quiet lines are
// fetched from the file again.

const (
	// The beginning has at least that much, so that a look at the first lines never needs the file.
	wholeLines = 3000
	wholeBytes = 1 << 20

	// mostThinned is how many logs of a file are thinned. Each may have to read the file once more.
	mostThinned = 9
)

// skimRecogniser is a [Judge] that knows how a log will be skimmed.
type skimRecogniser interface {
	// Skimming looks at the beginning of a log. It returns no words if every line is needed.
	Skimming(beginning *Source) Skim
}

// thinRest is a [Part] after its beginning.
type thinRest struct {
	how    Skim
	suited Words // to the lines of the file
	log    *spool.Log
	size   int64 // in bytes, with the quiet lines
}

// hasBeginning reports whether enough of a log is spooled, and it can only be read forwards.
func (p *Part) hasBeginning() bool {
	return p.log.Lines >= wholeLines && p.log.Size >= wholeBytes && p.direction.later > p.direction.earlier
}

// thin returns what takes the further lines of a log, or nil if all of them must be spooled.
func (p *Part) thin(t *Thinner, to *spool.Spool) *ThinLog {
	s := t.source
	recogniser, ok := s.recogniser.(skimRecogniser)
	canBeFetched := t.sweeps && s.size > 0 && s.form.Prefixed()
	if !ok || !canBeFetched || len(t.logs) == mostThinned || mayDropLines(t.origin().Container) {
		return nil
	}
	beginning := fromSpool(p.log, false, nil, p.File, 0, nil)
	how := recogniser.Skimming(beginning)
	if wrappedAgain := beginning.Form() != ""; wrappedAgain || how.Words == nil {
		return nil
	}
	rest := &thinRest{how: how, log: to.New()}
	thinned := t.Log(how, func(rec *Record) {
		rest.size += int64(rec.Size()) + int64(rec.SkippedBytes)
		keep(rest.log, rec)
	})
	t.sweeper.suit(s)
	p.rest, rest.suited = rest, thinned.suited()
	return thinned
}

// spooled returns the lines of a log that [Split] has spooled, and then an error, which may be nil.
func (p *Part) spooled(end error, name string, number int, origin *Origin) *Source {
	if p.rest == nil {
		return fromSpool(p.log, p.backwards, end, name, number, origin)
	}
	r := &thinReader{part: p, end: end, beginning: p.log.Open(false, nil)}
	s := fromMarked(r, p.log.Size+p.rest.size, name, number, origin)
	s.thin, s.closer = r, r
	return s
}

// thinReader reads a log with a [thinRest]. It implements [lines.Marked].
type thinReader struct {
	part  *Part
	end   error
	skims bool // the quiet lines are not wanted; it counts when the beginning has been read

	beginning *spool.Reader
	marked    int          // how many marks of the beginning were returned
	rest      lines.Marked // nil until the beginning has been read
	filler    *filler      // makes the rest if the quiet lines are wanted; otherwise nil
}

func (r *thinReader) Read(to []byte) (int, error) {
	if r.rest != nil {
		return r.rest.Read(to)
	}
	if n, err := r.beginning.Read(to); err != io.EOF {
		return n, err
	}
	if p := r.part; r.skims {
		r.rest = p.rest.log.Open(false, r.end)
	} else {
		r.filler = &filler{part: p, spooled: p.rest.log.Open(false, r.end)}
		r.filler.texts = lines.NewScanner(r.filler.spooled)
		r.rest = &lines.Reader{Next: r.filler.next}
	}
	return r.rest.Read(to)
}

func (r *thinReader) NextMark() lines.Mark {
	if r.marked == r.part.log.Lines {
		return r.rest.NextMark()
	}
	r.marked++
	return r.beginning.NextMark()
}

func (r *thinReader) Close() error {
	if r.filler == nil || r.filler.file == nil {
		return nil
	}
	return r.filler.file.Close()
}

// filler puts the quiet lines of a log back between those of its [thinRest].
type filler struct {
	part    *Part
	spooled *spool.Reader
	texts   *lines.Scanner // of spooled
	file    *Source        // nil until it is needed
	quiet   Record         // its last line

	text    []byte // the next spooled line, if waiting is set
	mark    lines.Mark
	waiting bool
	after   uint64 // the number of the spooled line before it
}

var errChanged = errors.New("the file has changed while it was read")

func (f *filler) next() (text []byte, m lines.Mark, err error) {
	if !f.waiting {
		if f.text, err = f.texts.Line(); err != nil {
			return nil, m, err
		}
		f.after, f.mark = f.mark.Number, f.spooled.NextMark()
	}
	if f.waiting = f.mark.Skipped > 0; !f.waiting {
		f.mark.SkippedBytes = 0
		return f.text, f.mark, nil
	}
	f.mark.Skipped--
	return f.nextQuiet()
}

// nextQuiet returns the next line of the log that lies between two spooled ones.
func (f *filler) nextQuiet() (text []byte, m lines.Mark, err error) {
	p := f.part
	if f.file == nil {
		if f.file, err = openJoined(p.in, 0, p.fields); err != nil {
			return nil, m, err
		}
	}
	rec := &f.quiet
	for f.file.stack != nil && f.file.Next(rec) && f.file.line < f.mark.Number {
		if rec.Flaws&(Lost|TooLong) != 0 { // it belongs to no log
			continue
		}
		if *f.file.stack.Origin() == *p.from && f.file.line > f.after {
			return rec.Data, markOf(rec), nil
		}
	}
	return nil, m, cmp.Or(f.file.Err(), errChanged)
}
