// Package charset turns the bytes of a file into UTF-8 text, however they are compressed and encoded.
package charset

import (
	"bufio"
	"cmp"
	"compress/bzip2"
	"fmt"
	"io"
	"sync/atomic"

	"github.com/dustin/go-humanize"
	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"
	"github.com/ulikunitz/xz"
)

// maxPacked is how often a file may have been compressed.
const maxPacked = 4

// DefaultLimit is the default of [Limit].
const DefaultLimit = 32 << 30

var limit atomic.Int64 // 0 stands for the default

// Limit returns how many bytes a compressed file may unpack to.
func Limit() int64 { return cmp.Or(limit.Load(), DefaultLimit) }

// SetLimit changes [Limit] for the whole process.
func SetLimit(size int64) { limit.Store(size) }

// TooLarge returns the error for input that unpacks to more than some bytes.
func TooLarge(limit int64) error {
	return fmt.Errorf("it unpacks to more than %s, which is the limit; --max-unpacked raises it", humanize.IBytes(uint64(limit)))
}

// limited fails once more than [Limit] bytes have been read.
type limited struct {
	r    io.Reader
	read int64
}

func (l *limited) Read(p []byte) (int, error) {
	n, err := l.r.Read(p)
	if l.read += int64(n); l.read > Limit() {
		return n, TooLarge(Limit())
	}
	return n, err
}

// Unpack decompresses gzip, zstd, bzip2 and xz. It returns in itself if that is not compressed.
func Unpack(in *bufio.Reader) (*bufio.Reader, error) {
	for range maxPacked + 1 {
		unpacked, err := decompressor(in)
		if err != nil {
			return nil, err
		}
		if unpacked == nil {
			return in, nil
		}
		in = bufio.NewReaderSize(&sticky{r: &limited{r: unpacked}}, 64<<10)
	}
	return nil, fmt.Errorf("it is compressed more than %d times over", maxPacked)
}

// decompressor returns nil if the input is not compressed.
func decompressor(in *bufio.Reader) (io.Reader, error) {
	head, _ := in.Peek(4) // a shorter file is plain text
	switch magic := string(head); {
	case len(magic) < 4:
	case magic[:2] == gzipMagic:
		return gzip.NewReader(in)
	case magic == "\x28\xb5\x2f\xfd":
		var header zstd.Header
		first, _ := in.Peek(zstd.HeaderMaxSize) // the reader reports a header that is cut
		if header.Decode(first) == nil && header.HasFCS && header.FrameContentSize > uint64(Limit()) {
			return nil, TooLarge(Limit())
		}
		return zstd.NewReader(in, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(128<<20))
	case magic[:3] == "BZh":
		return bzip2.NewReader(in), nil
	case magic == "\xfd7zX":
		return xz.NewReader(in)
	}
	return nil, nil
}

const gzipMagic = "\x1f\x8b"

// sticky repeats the first error of a reader. A bufio.Reader reports an error once, and that may be to a Peek.
type sticky struct {
	r   io.Reader
	err error
}

func (s *sticky) Read(p []byte) (n int, err error) {
	// Whole pages keep a file in step with the buffer. A few bytes out of step, some AMD processors copy five times as slowly.
	const page = 4 << 10
	if len(p) > page {
		p = p[:len(p)-len(p)%page]
	}
	if s.err == nil {
		n, s.err = s.r.Read(p)
	}
	return n, s.err
}

// Buffer returns a buffered reader on which looking ahead loses no error.
func Buffer(r io.Reader, size int) *bufio.Reader { return bufio.NewReaderSize(&sticky{r: r}, size) }
