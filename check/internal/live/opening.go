package live

import (
	"bytes"
	"slices"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/pipe"
	"github.com/tracecheck/tracecheck/check/internal/unexplained"
	"github.com/tracecheck/tracecheck/ingest"
)

// A feed keeps its first bytes until they decide how it is read; see [decode.Recogniser.Decides]. Meanwhile the loop gets a
// preview of their lines, so that it can say what is not checked, and pass on the warnings in them.

// readOpening returns the first bytes, once they decide or the input has ended.
func (r *feedReader) readOpening() []byte {
	const gulp = 64 << 10
	var text []byte
	previewed, number := 0, uint64(0)
	for {
		text = slices.Grow(text, gulp)
		n, err := r.Read(text[len(text):cap(text)]) // the next read returns an error again
		text = text[:len(text)+n]
		whole := text[:bytes.LastIndexByte(text, '\n')+1]
		if err != nil || len(text) >= decode.OpeningBytes || pipe.Compressed(text) || r.decides(whole) {
			return text
		}
		for line := range bytes.Lines(whole[previewed:]) {
			number++
			r.add("", &ingest.Record{Data: bytes.TrimRight(line, "\r\n"), Ref: ingest.MakeRef(0, number)})
			r.next.isPreview = true
		}
		previewed = len(whole)
	}
}

func (r *feedReader) decides(text []byte) bool {
	src, err := ingest.NewReader(bytes.NewReader(text), "", 0)
	if err != nil {
		return true // the feed reports it
	}
	r.judge.Advise(src)
	inside := decode.Recogniser{Given: r.judge.Given, IsAlone: r.judge.IsAlone} // the fields are those of the records, which the source has opened
	return inside.Decides(src.Head(decode.OpeningLines))
}

// followPreview forgets the lines of a preview when the real ones come. What the user was told about them stays known.
func (c *liveCheck) followPreview(d *delivery) {
	f := d.from
	if len(d.lines) == 0 {
		return
	}
	if g := f.logs[""]; f.isPreviewed && !d.isPreview {
		g.kept, g.size, g.unknown.tally = nil, 0, unexplained.Tally{}
		if prefix := d.lines[0].prefix; prefix != "" {
			c.withdrawUnknown(g, prefix)
			c.logs = slices.DeleteFunc(c.logs, func(other *liveLog) bool { return other == g })
			f.logs, f.order = map[string]*liveLog{}, nil
		}
	}
	f.isPreviewed = d.isPreview
}
