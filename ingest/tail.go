package ingest

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"reflect"
	"sync"
	"time"

	"github.com/tracecheck/tracecheck/ingest/internal/charset"
)

// Tail reads a growing file. At the end it waits for more, and it follows the log through rotations. It
// implements [io.Reader], so its lines are split like those of any other source.
//
// A renamed file is read until the new file has content, because the writer may still have it open. After
// several rotations, all files in between are read (succession.go). An empty line marks where lines may be
// lost, and [Tail.Missing] says why.
type Tail struct {
	path string
	wait func() bool // for the next look; false ends the reading
	now  func() time.Time
	open func(path string) (*os.File, error)

	f      *os.File  // the log, whatever it is called by now
	at     *Spot     // up to where it was read
	before *Spot     // the end of the file before f; nil until the first rotation
	looked time.Time // when the log was last seen at its path
	hole   bool      // f has had only zeros so far: it was truncated, and the writer kept its offset
	ahead  []*piece  // rotated files to read before f

	due []byte // line ends that are delivered next
	end byte   // the last byte delivered

	mu     sync.Mutex       // the reader of the lines also uses the fields below
	out    int64            // bytes that were delivered
	files  []begun          // the files that Where may still be asked about
	recent []*Spot          // the latest files that were begun
	gaps   map[int64]string // why lines may be missing, by offset in the delivered bytes
	barred bool             // the file at the path may not be read
}

// Spot is a position in a log file that can be found again after the file is renamed or compressed.
type Spot struct {
	Head   []byte // its first bytes
	Last   []byte // the bytes before Offset; empty if they are not known
	Offset int64
	File   uint64 // its inode; 0 if unknown
}

// begun marks where a file begins in the delivered bytes.
type begun struct {
	at   int64 // in the delivered bytes
	from int64 // in the file
	file *Spot // up to where the file was read
}

const (
	// tailEvery is how often the end of a file is polled.
	tailEvery = 100 * time.Millisecond
	// headKept and lastKept are how many bytes a [Spot] holds.
	headKept, lastKept = 512, 64
	// recentFiles is how many files [Tail.Heads] knows.
	recentFiles = 256
	// unseen is the longest pause in which we assume that no file was both created and removed.
	unseen = 2 * time.Second
)

// NewTail follows the file at path, from its beginning or from where another Tail was. done ends it: then Read returns
// io.EOF.
func NewTail(path string, from Spot, done <-chan struct{}) (*Tail, error) {
	t := &Tail{path: path, end: '\n', now: time.Now, open: os.Open, gaps: make(map[int64]string)}
	t.wait = func() bool {
		select {
		case <-done:
			return false
		case <-time.After(tailEvery):
			return true
		}
	}
	// In the middle of a rotation there is no file at the path.
	f, err := os.Open(path)
	for tries := unseen / tailEvery; errors.Is(err, os.ErrNotExist) && tries > 0 && t.wait(); tries-- {
		f, err = os.Open(path)
	}
	if err != nil {
		return nil, err
	}
	t.f = f
	t.begin(&from)
	known := from.File
	from.File = inode(f)
	if t.at = &from; !t.same() {
		t.overtaken(known == from.File) // otherwise it was renamed
	}
	return t, nil
}

// Read implements [io.Reader]. It returns as soon as there is something.
func (t *Tail) Read(p []byte) (int, error) {
	for {
		if n := copy(p, t.due); n > 0 {
			t.due = t.due[n:]
			return t.deliver(p[:n]), nil
		}
		if len(t.ahead) > 0 {
			if n := t.older(p); n > 0 {
				return t.deliver(p[:n]), nil
			}
			continue
		}
		n, err := t.f.ReadAt(p, t.at.Offset)
		if n > 0 && len(t.at.Head) == 0 && t.before != nil {
			t.firstBytes()
			continue
		}
		if n > 0 {
			// The file may have been truncated and refilled past our offset. Then these bytes do not continue the old ones.
			if !t.same() {
				if !t.overtaken(true) && !t.wait() {
					return 0, io.EOF
				}
				continue
			}
			if n = t.filled(p, n); n > 0 {
				return t.deliver(p[:n]), nil
			}
			continue
		}
		if err != nil && err != io.EOF {
			return 0, err
		}
		if !t.turn() && !t.wait() {
			return 0, io.EOF
		}
	}
}

func (t *Tail) deliver(p []byte) int {
	t.end = p[len(p)-1]
	t.mu.Lock()
	t.out += int64(len(p))
	t.mu.Unlock()
	return len(p)
}

// filled advances the position. It drops the leading zeros of a file that was truncated under its writer.
func (t *Tail) filled(p []byte, n int) int {
	t.hole = t.hole || t.at.Offset == 0 && p[0] == 0
	t.add(t.at, p[:n])
	if !t.hole {
		return n
	}
	text := bytes.TrimLeft(p[:n], "\x00")
	t.hole = len(text) == 0
	t.mu.Lock()
	t.files[len(t.files)-1].from += int64(n - len(text))
	t.mu.Unlock()
	return copy(p, text)
}

// add advances a spot past the bytes that were read.
func (t *Tail) add(s *Spot, read []byte) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if have := int64(len(s.Head)) - s.Offset; have >= 0 && have < int64(len(read)) { // the head ends within these bytes
		s.Head = append(s.Head, read[have:min(int(have)+headKept-len(s.Head), len(read))]...)
	}
	s.Last = append(s.Last, read[max(0, len(read)-lastKept):]...)
	s.Last = bytes.Clone(s.Last[max(0, len(s.Last)-lastKept):])
	s.Offset += int64(len(read))
}

// in reports whether a file holds the same up to the spot.
func (s *Spot) in(r io.ReaderAt) bool {
	for _, part := range []struct {
		text []byte
		at   int64
	}{{s.Head, 0}, {s.Last, s.Offset - int64(len(s.Last))}} {
		have := make([]byte, len(part.text))
		if n, _ := r.ReadAt(have, part.at); n < len(have) || !bytes.Equal(have, part.text) {
			return false
		}
	}
	return true
}

// same reports whether the log still holds the bytes that were read from it.
func (t *Tail) same() bool {
	info, err := t.f.Stat()
	if err != nil || info.Size() < t.at.Offset || !t.at.in(t.f) {
		return false
	}
	looking := t.now() // the process may be paused right after the look
	if now, err := os.Stat(t.path); err == nil && os.SameFile(now, info) {
		t.looked = looking
	}
	return true
}

// turn switches files after a rotation or truncation. It reports whether there is something to read.
func (t *Tail) turn() bool {
	now, err := os.Stat(t.path)
	if err != nil { // it is between two files
		return false
	}
	open, err := t.f.Stat()
	if err != nil {
		return false
	}
	if os.SameFile(now, open) {
		// An empty file has no bytes to recognise its copy by, so wait a moment for the first ones.
		early := now.Size() == 0 && t.now().Sub(t.looked) < unseen
		return !t.same() && !early && t.overtaken(true)
	}
	if now.Size() == 0 || open.Size() > t.at.Offset { // the writer may have the old one still
		return false
	}
	return t.overtaken(false)
}

// begin records that the next bytes come from another file.
func (t *Tail) begin(file *Spot) {
	if file.Offset == 0 { // otherwise it is a copy of the one before, and may go on in the middle of a line
		t.endLine()
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.files = append(t.files, begun{t.out + int64(len(t.due)), file.Offset, file})
	t.recent = append(t.recent[max(0, len(t.recent)-recentFiles+1):], file)
}

// Heads returns the first bytes of the latest files that the tail has read or is reading. They tell which rotated files
// have nothing new, whatever those are called by now.
func (t *Tail) Heads() (heads [][]byte) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, file := range t.recent {
		heads = append(heads, bytes.Clone(file.Head))
	}
	return heads
}

// HeadOf returns the first bytes of a file as [Tail.Heads] has them, or as many as can be read. A compressed file is unpacked.
func HeadOf(path string) []byte {
	f, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer f.Close()
	text, err := charset.Unpack(charset.Buffer(f, 4<<10))
	if err != nil {
		return nil
	}
	head := make([]byte, headKept)
	n, _ := io.ReadFull(text, head) // it may be shorter
	return head[:n]
}

// gap delivers an empty line that marks a possible loss.
func (t *Tail) gap(format string, args ...any) {
	t.endLine()
	t.mu.Lock()
	defer t.mu.Unlock()
	t.gaps[t.out+int64(len(t.due))] = fmt.Sprintf(format, args...)
	t.due = append(t.due, '\n')
}

// endLine ends a line that its writer did not end, so that it does not run into the next file's first.
func (t *Tail) endLine() {
	last := t.end
	if n := len(t.due); n > 0 {
		last = t.due[n-1]
	}
	if last != '\n' {
		t.due = append(t.due, '\n')
	}
}

// Missing says why lines may be missing at an offset of the delivered bytes, or returns "". Call it once
// for each empty line.
func (t *Tail) Missing(at int64) string {
	t.mu.Lock()
	defer t.mu.Unlock()
	why := t.gaps[at]
	delete(t.gaps, at)
	return why
}

// Where returns the file position of a delivered byte. Later calls must not ask for earlier bytes.
func (t *Tail) Where(at int64) Spot {
	t.mu.Lock()
	defer t.mu.Unlock()
	// Between two files, choose the end of the first: the start of a file has no bytes to recognise it by.
	for len(t.files) > 1 && t.files[1].at < at {
		t.files = t.files[1:]
	}
	b := t.files[0]
	offset := min(b.from+max(0, at-b.at), b.file.Offset) // the mark of a gap is in no file
	return Spot{Head: bytes.Clone(b.file.Head), Offset: offset, File: b.file.File}
}

// inode is the number of a file, where files have one.
func inode(f *os.File) uint64 {
	info, err := f.Stat()
	if err != nil {
		return 0
	}
	// Reflection avoids build tags: Windows has no syscall.Stat_t.
	if sys := reflect.Indirect(reflect.ValueOf(info.Sys())); sys.Kind() == reflect.Struct {
		if ino := sys.FieldByName("Ino"); ino.IsValid() && ino.CanUint() {
			return ino.Uint()
		}
	}
	return 0
}

// Health is the condition of a followed file.
type Health struct {
	Behind int64 // bytes that are yet to be read
	Barred bool  // the file may not be read
}

// Health returns the current condition.
func (t *Tail) Health() Health {
	t.mu.Lock()
	defer t.mu.Unlock()
	h := Health{Barred: t.barred}
	if info, err := os.Stat(t.path); err == nil {
		h.Behind = max(0, info.Size()-t.files[len(t.files)-1].file.Offset)
	}
	return h
}

// Close closes the file.
func (t *Tail) Close() error {
	for _, p := range t.ahead {
		p.f.Close()
	}
	return t.f.Close()
}
