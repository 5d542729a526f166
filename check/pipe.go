package check

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"time"
)

// pipe reads input that can be read only once, and that may be silent for hours. An interrupt ends it at once. While it
// has a copy, all that it reads goes there too.
type pipe struct {
	chunks chan []byte // filled by pump; closed at the end, with err set before
	err    error
	done   <-chan struct{}
	ended  bool // by itself, and not by an interrupt

	streamed bool // it holds a single log, which is read as a file is, in one pass

	copy     *os.File
	uncopied error  // why the copy does not hold all that was read; nil if it does
	size     int64  // bytes read so far
	kept     int64  // bytes in the copy
	head     []byte // the first bytes, up to headSize

	replayed int64  // bytes of the copy that Read has delivered
	rest     []byte // read, and neither delivered nor in the copy
	idle     func() // called by Read at least every [tick]; may be nil
	idled    time.Time
}

const (
	// tick is how often live input is looked after, even if it is silent.
	tick = 250 * time.Millisecond
	// A finished log arrives at full speed. A pipe that brings fewer bytes in a tick is taken to be live.
	fullSpeed = 256 << 10

	headSize = 256 << 10
	// A single log is checked as it arrives once it is longer than streamAfter, because a second look adds nothing.
	// Other live pipes are copied up to copyLimit, so that they cannot fill the disk.
	streamAfter = 16 << 20
	copyLimit   = 1 << 30
)

var errTooLong = fmt.Errorf("it is longer than %d MB", copyLimit>>20)

func newPipe(ctx context.Context, r io.Reader) *pipe {
	p := &pipe{chunks: make(chan []byte), done: ctx.Done()}
	go p.pump(r)
	return p
}

// pump reads r on its own goroutine, because a blocked Read cannot be interrupted.
func (p *pipe) pump(r io.Reader) {
	defer close(p.chunks)
	// The reader of a chunk is done with it when it takes the next one, so two buffers are enough.
	buffer, other := make([]byte, 128<<10), make([]byte, 128<<10)
	for {
		n, err := r.Read(buffer)
		if n > 0 {
			select {
			case p.chunks <- buffer[:n]:
				buffer, other = other, buffer
			case <-p.done:
				err = io.EOF
			}
		}
		if err != nil {
			p.err = err
			return
		}
	}
}

// await waits for a chunk or the end. It returns nil, nil if the timer fires first.
func (p *pipe) await(timer <-chan time.Time) ([]byte, error) {
	select {
	case chunk, open := <-p.chunks:
		if !open {
			p.ended = p.err == io.EOF && !p.interrupted()
			return nil, p.err
		}
		p.size += int64(len(chunk))
		return chunk, nil
	case <-p.done:
		return nil, io.EOF
	case <-timer:
		return nil, nil
	}
}

func (p *pipe) interrupted() bool {
	select {
	case <-p.done:
		return true
	default:
		return false
	}
}

// keep adds a chunk to the copy, and reports whether it could.
func (p *pipe) keep(chunk []byte) bool {
	if p.uncopied == nil {
		_, p.uncopied = p.copy.Write(chunk)
	}
	if p.uncopied != nil {
		return false
	}
	p.kept += int64(len(chunk))
	return true
}

// copied reports whether the pipe has ended, and the copy holds all of it.
func (p *pipe) copied() bool { return p.ended && p.uncopied == nil }

// patience says how long a pipe is copied before it is checked.
type patience struct {
	mustEnd bool // the check needs all lines before it begins
	live    bool // see [Source.Live]
	alone   bool // there is no other input
	twice   bool // a violation gets a second opinion
	named   bool // the user has named the servers of its prefixes, so only the live job can read it
	split   bool // joined logs are taken apart
}

// settle copies a pipe until it ends, or until it is better checked as it arrives.
func (p *pipe) settle(how patience) error {
	ticker := time.NewTicker(tick)
	defer ticker.Stop()
	return p.settleBy(ticker.C, how)
}

func (p *pipe) settleBy(ticks <-chan time.Time, how patience) error {
	if how.named {
		p.stopCopying(errStreamed)
		return nil
	}
	var atLastTick int64
	for {
		chunk, err := p.await(ticks)
		if err != nil && err != io.EOF && p.size == 0 {
			return err
		}
		if err != nil && p.uncopied == nil { // Read reports any error, after the lines before it
			p.streamed = how.alone && shapeOf(p.head) != joinedLogs
			return nil
		}
		p.head = append(p.head, chunk[:min(len(chunk), headSize-len(p.head))]...)
		if !p.keep(chunk) {
			p.rest = append(p.rest, chunk...)
		}
		slow := chunk == nil && p.size-atLastTick < fullSpeed
		if chunk == nil {
			atLastTick = p.size
		}
		passed := func(size int64) bool { return p.size >= size && p.size-int64(len(chunk)) < size }
		full := p.uncopied != nil && (p.size >= headSize || err != nil)
		if !slow && !full && !passed(streamAfter) && !passed(copyLimit) {
			continue
		}
		switch s := shapeOf(p.head); {
		case how.streams(s) && (full || !slow || how.live):
			p.streamed = true
			return nil
		case !how.mustEnd && s.canStream(how.alone && err == nil) && (full || how.live && (slow || p.size >= copyLimit)):
			return nil
		case full:
			return fmt.Errorf("it must be read as a whole, and cannot be copied: %w; set TMPDIR to a folder with free space", p.uncopied)
		}
	}
}

// streams reports whether one look at each line gives the verdict that the file would get.
func (how patience) streams(s shape) bool {
	return how.alone && !how.twice && (s == oneLog || s == joinedLogs && !how.split)
}

// Read implements [io.Reader]. It delivers the pipe from its first byte.
func (p *pipe) Read(to []byte) (int, error) {
	if p.replayed < p.kept {
		n, err := p.copy.ReadAt(to[:min(int64(len(to)), p.kept-p.replayed)], p.replayed)
		p.replayed += int64(n)
		return n, err
	}
	if len(p.rest) == 0 {
		if err := p.next(); err != nil {
			return 0, err
		}
	}
	n := copy(to, p.rest)
	p.rest = p.rest[n:]
	return n, nil
}

// next waits for the next chunk.
func (p *pipe) next() (err error) {
	ticker := time.NewTicker(tick)
	defer ticker.Stop()
	for {
		if p.idle != nil && time.Since(p.idled) >= tick/2 {
			p.idled = time.Now()
			p.idle()
		}
		if p.rest, err = p.await(ticker.C); err != nil {
			return err
		}
		if p.rest != nil {
			break
		}
	}
	if p.size > copyLimit {
		p.stopCopying(errTooLong)
	}
	if p.uncopied != nil && p.kept > 0 {
		_ = p.copy.Truncate(0) // at worst the space is freed at the end
		p.kept = 0
	}
	p.keep(p.rest)
	p.replayed = p.kept
	return nil
}

// behind reports whether Read has more to deliver at once.
func (p *pipe) behind() bool { return p.replayed < p.kept || len(p.rest) > 0 }

// stopCopying gives up the copy. It is deleted once Read has delivered it.
func (p *pipe) stopCopying(why error) {
	if p.uncopied == nil {
		p.uncopied = why
	}
}

// isNamedPipe reports whether a path can be read only once, such as /dev/fd/63 for <(command).
func isNamedPipe(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode()&(os.ModeNamedPipe|os.ModeSocket|os.ModeCharDevice) != 0
}

// namedPipe opens its path at the first Read, because that waits for a writer.
type namedPipe struct {
	path string
	file *os.File
}

func (p *namedPipe) Read(to []byte) (n int, err error) {
	if p.file == nil {
		if p.file, err = os.Open(p.path); err != nil {
			return 0, err
		}
	}
	if n, err = p.file.Read(to); err != nil {
		p.file.Close()
	}
	return n, err
}

// wholeLines cuts off a last line that has not ended yet.
func wholeLines(text []byte) []byte { return text[:bytes.LastIndexByte(text, '\n')+1] }
