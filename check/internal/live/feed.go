package live

import (
	"bytes"
	"context"
	"io"
	"os"
	"sync/atomic"
	"time"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/pipe"
	"github.com/tracecheck/tracecheck/check/internal/roster"
	"github.com/tracecheck/tracecheck/ingest"
)

// feed reads one live input on a goroutine of its own, and hands its lines to the loop in job.go. It is a followed
// file, a pipe, or a finished file that is checked together with those.
type feed struct {
	*Input
	tail     *ingest.Tail          // nil unless the file is followed
	judge    decode.Recogniser     // finds the lines of an export
	isSequel bool                  // it goes on from an earlier file, so its first lines need not show the adapter
	split    bool                  // joined logs are taken apart
	from     ingest.Spot           // where the tail begins
	resumed  bool                  // an earlier run has read the older pieces, and the lines up to from
	pieces   []*os.File            // the older ones, opened with the tail: a rotation may rename them before their turn
	stop     func()                // ends the tail once it has nothing to read; nil without one
	more     chan struct{}         // lets the goroutine go on after a delivery
	skims    atomic.Pointer[skims] // the loop stores it

	endsWithProcess atomic.Bool // see [ingest.Part.EndsWithProcess]; the goroutine stores it before it delivers a line

	// These belong to the loop.
	logs        map[string]*liveLog // by their prefix; that of an ordinary log is empty
	order       []*liveLog          // the same, in the order of their first lines
	line        uint64              // the number of the last line that was delivered
	passed      int64               // bytes of the tail up to its end
	behind      bool                // more lines are already written
	deliveredAt time.Duration       // when it delivered last
	ended       bool
	paused      bool  // it waits for more
	err         error // why the reading has ended early
	isPreviewed bool  // its lines so far are a preview; see opening.go
	reportedErr bool  // the user knows of it

	pauses []roster.Pause // between the older files and its own
}

// delivery is the lines that a feed has read at once.
type delivery struct {
	from   *feed
	lines  []prefixedLine
	passed int64
	behind bool // more lines are already written
	ended  bool
	err    error

	isPreview bool // the lines will come again; see opening.go
}

// prefixedLine is a line, without the prefix that names its log.
type prefixedLine struct {
	prefix string
	ingest.Record
}

// feedReader is a feed while its goroutine runs.
type feedReader struct {
	*feed
	ctx       context.Context
	reader    io.Reader
	piece     int    // the index in older of the piece that is read; its length for the file itself
	checked   uint64 // lines of a finished file that an earlier run has read. It may have grown since
	wasBehind bool
	to        chan<- *delivery
	next      *delivery
	text      []byte // of the lines in next, one after the other; it is used again for the next delivery
	skimmer   skimmer
	opening   bytes.Reader // the first bytes, which Read returns before those of reader
}

// openPieces opens the rotated files that are read before the feed's own.
func (f *feed) openPieces() error {
	for _, path := range f.older {
		piece, err := os.Open(path)
		if err != nil {
			return err
		}
		f.pieces = append(f.pieces, piece)
	}
	return nil
}

// close closes the files of a feed.
func (f *feed) close() {
	if f.tail != nil {
		f.tail.Close()
	}
	for _, piece := range f.pieces {
		piece.Close()
	}
}

// read delivers the lines of a feed until it ends or ctx is done. The last delivery says that it has ended. after is the
// number of the line before the first.
func (f *feed) read(ctx context.Context, after uint64, to chan<- *delivery) {
	r := &feedReader{feed: f, ctx: ctx, to: to, next: &delivery{from: f}, wasBehind: true}
	first := 0
	if f.resumed {
		first = len(f.older)
	}
	var err error
	for r.piece = first; r.piece <= len(f.older) && err == nil; r.piece++ {
		var src *ingest.Source
		if src, err = r.open(after); err == nil {
			f.judge.Advise(src)
			r.lines(src)
			err = src.Err()
			src.Close()
		}
		if r.piece < len(f.pieces) {
			f.pieces[r.piece].Close()
		}
	}
	r.next.ended, r.next.err = true, err
	r.send()
}

func (r *feedReader) open(after uint64) (*ingest.Source, error) {
	switch {
	case r.piece < len(r.older):
		return ingest.NewReader(r.pieces[r.piece], r.older[r.piece], 0)
	case r.Pipe != nil:
		r.reader = r.Pipe
	case r.tail != nil:
		r.reader = r.tail
	default:
		r.checked = after
		return ingest.Open(r.Path, 0)
	}
	if after > 0 {
		return ingest.Continue(r, r.Name, after), nil
	}
	if !r.isSequel && !r.resumed {
		r.opening.Reset(r.readOpening())
	}
	return ingest.NewReader(r, r.Name, 0)
}

// Read implements [io.Reader]. It first delivers the lines so far, because it may have to wait.
func (r *feedReader) Read(p []byte) (int, error) {
	if r.opening.Len() > 0 {
		return r.opening.Read(p)
	}
	if r.tail != nil {
		health := r.tail.Health()
		r.deliver(health.Behind > 0 && !health.Barred)
	} else {
		r.deliver(r.Pipe.Behind())
	}
	return r.reader.Read(p)
}

// Missing implements [ingest.Gapped].
func (r *feedReader) Missing(at int64) string {
	if r.tail == nil {
		return ""
	}
	return r.tail.Missing(at)
}

func (r *feedReader) lines(src *ingest.Source) {
	var rec ingest.Record
	drains := r.Pipe != nil && r.Pipe.Drains()
	next := func() bool { // an interrupt may have cut the line
		isOwed := drains || src.Passed() < r.opening.Size()
		return src.Next(&rec) && (isOwed && rec.Flaws&ingest.Unterminated == 0 || r.ctx.Err() == nil)
	}
	r.skimmer = skimmer{feed: r.feed, source: src, deliver: r.add}
	defer r.skimmer.flush()
	if joint := r.joint(src); joint != nil {
		r.skimmer.dealer = joint.Dealer()
		r.endsWithProcess.Store(joint.EndsWithProcess())
	}
	dealer, isExport, first := r.skimmer.dealer, r.split && src.Joined(), ""
	for next() {
		if _, number := ingest.SplitRef(rec.Ref); number <= r.checked {
			continue
		}
		if isExport && first == "" { // the first origin may remain the only one, so it is called after the file
			first = src.OriginName()
		}
		switch {
		case dealer != nil:
			server, texts := dealer.Deal(rec.Data)
			for _, rec.Data = range texts {
				r.skimmer.add(server, &rec)
			}
		case isExport && src.OriginName() != first:
			r.skimmer.add(src.OriginName(), &rec)
		default:
			r.skimmer.add("", &rec)
		}
		r.skimmer.sweep()
		if r.next.passed = src.Passed(); len(r.text) >= deliverySize {
			r.deliver(true)
		}
	}
}

// joint returns how the lines name their logs, or nil. It waits for a second line only if the first has a prefix.
func (r *feedReader) joint(src *ingest.Source) *ingest.Joint {
	if !r.split {
		return nil
	}
	head := src.Head(decode.SniffLines)
	for len(head) == 1 && ingest.Prefixed(head[0]) && src.More(pipe.HeadSize) {
		head = src.Head(decode.SniffLines)
	}
	const afterBanners = 200 // lines; each server may begin with a banner, which does not show where its prefix ends
	return src.JointOf(src.Head(afterBanners))
}

// deliverySize is the most bytes of lines that wait for a delivery.
const deliverySize = 64 << 10

func (r *feedReader) add(prefix string, rec *ingest.Record) {
	d := r.next
	_, number := ingest.SplitRef(rec.Ref)
	r.text = append(r.text, rec.Data...)
	d.lines = append(d.lines, prefixedLine{prefix, *rec})
	line := &d.lines[len(d.lines)-1]
	line.Ref = ingest.MakeRef(r.piece, number)
}

// send gives the next delivery to the loop, which may keep the texts of its lines. Until here, only their lengths are valid.
func (r *feedReader) send() {
	text := bytes.Clone(r.text)
	for i := range r.next.lines {
		line := &r.next.lines[i]
		n := len(line.Data)
		line.Data, text = text[:n:n], text[n:]
	}
	if r.text = r.text[:0]; cap(r.text) > 2*deliverySize { // do not hold on to the room for a huge line
		r.text = nil
	}
	r.to <- r.next
}

// deliver hands over the lines so far, and waits until the loop wants more. behind says that more are already written.
func (r *feedReader) deliver(behind bool) {
	r.skimmer.flush()
	if len(r.next.lines) == 0 && behind == r.wasBehind {
		return
	}
	r.next.behind, r.wasBehind = behind, behind
	lines := r.next.lines
	r.send()
	select {
	case <-r.more:
	case <-r.ctx.Done():
	}
	r.next = &delivery{from: r.feed}
	if r.ctx.Err() == nil { // the loop has taken the lines, and keeps only their text
		clear(lines)
		r.next.lines = lines[:0]
	}
}
