package main

import (
	"io"
	"os"
	"sync"
	"time"

	"github.com/mattn/go-isatty"
	"github.com/schollz/progressbar/v3"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/ingest"
)

// pipe is an interruptible reader for live input, which may be silent for hours.
type pipe struct {
	chunks chan []byte // filled by pump; closed at the end, with err set before
	err    error
	rest   []byte // the unread part of the last chunk
	done   <-chan struct{}
	tick   func() error // called regularly from Read, even without input; may be nil
	ticked time.Time
	turn   *sync.Mutex  // the reader holds it except while it waits; nil if there is only one trace
	tail   *ingest.Tail // nil unless a file is followed
	kept   *savedFile   // nil without --state
}

// Missing implements [ingest.Gapped].
func (p *pipe) Missing(at int64) string {
	if p.tail == nil {
		return ""
	}
	return p.tail.Missing(at)
}

// tick is how often a pipe calls its tick.
const tick = 250 * time.Millisecond

// stdin returns a pipe that reads r.
func (in *interrupt) stdin(r io.Reader) *pipe {
	p := &pipe{chunks: make(chan []byte), done: in.ctx.Done()}
	go p.pump(r)
	return p
}

// pump reads r on its own goroutine, because a blocked Read cannot be interrupted.
func (p *pipe) pump(r io.Reader) {
	for {
		chunk := make([]byte, 1<<16)
		n, err := r.Read(chunk)
		if n > 0 {
			select {
			case p.chunks <- chunk[:n]:
			case <-p.done:
				return
			}
		}
		if err != nil {
			p.err = err
			close(p.chunks)
			return
		}
	}
}

// Read implements [io.Reader].
func (p *pipe) Read(to []byte) (int, error) {
	if len(p.rest) == 0 {
		chunk, err := p.next()
		if err != nil {
			return 0, err
		}
		p.rest = chunk
	}
	n := copy(to, p.rest)
	p.rest = p.rest[n:]
	return n, nil
}

// next waits for the next chunk.
func (p *pipe) next() ([]byte, error) {
	timer := time.NewTicker(tick)
	defer timer.Stop()
	for {
		if now := time.Now(); p.tick != nil && now.Sub(p.ticked) >= tick {
			p.ticked = now
			if err := p.tick(); err != nil {
				return nil, err
			}
		}
		if chunk, err := p.await(timer.C); chunk != nil || err != nil {
			return chunk, err
		}
	}
}

// await waits for a chunk or the end. It returns nil, nil if the timer fires first.
func (p *pipe) await(timer <-chan time.Time) ([]byte, error) {
	if p.turn != nil {
		p.turn.Unlock()
		defer p.turn.Lock()
	}
	select {
	case chunk, ok := <-p.chunks:
		if !ok {
			return nil, p.err
		}
		return chunk, nil
	case <-p.done:
		return nil, io.EOF
	case <-timer:
		return nil, nil
	}
}

// colored says whether to colour what goes to w.
func colored(flag string, w io.Writer) bool {
	switch {
	case flag == "always":
		return true
	case flag == "never" || os.Getenv("NO_COLOR") != "":
		return false
	}
	return terminal(w)
}

func terminal(w io.Writer) bool {
	f, ok := w.(*os.File)
	return ok && isatty.IsTerminal(f.Fd())
}

// progress is a bar on a terminal, for an input that takes longer than a second.
type progress struct {
	trace *check.Trace
	w     io.Writer
	began time.Time
	lines uint
	bar   *progressbar.ProgressBar
}

// line counts a line, and redraws the bar every 4,096 lines.
func (p *progress) line() {
	if p.lines++; p.lines&0xfff != 0 || p.trace.Size() <= 0 || !terminal(p.w) {
		return
	}
	if p.bar == nil {
		if time.Since(p.began) < time.Second {
			return
		}
		p.bar = progressbar.NewOptions64(p.trace.Size(),
			progressbar.OptionSetWriter(p.w), progressbar.OptionShowBytes(true), progressbar.OptionClearOnFinish(),
			progressbar.OptionSetDescription(p.trace.Name), progressbar.OptionThrottle(100*time.Millisecond))
	}
	_ = p.bar.Set64(p.trace.Offset()) // a bar that cannot be drawn is no reason to stop
}

// clear removes the bar before anything else is written.
func (p *progress) clear() {
	if p.bar != nil {
		_ = p.bar.Clear()
	}
}
