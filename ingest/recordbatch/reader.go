package recordbatch

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"

	"github.com/tracecheck/tracecheck/ingest/sector"
)

// The ways in which a file ends, or breaks off. Behind ErrTorn nothing more is read: the process ended, or the file was
// copied, while the batch was being written. Behind ErrCRC the next batch can be read.
var (
	ErrTorn = errors.New("the last batch is incomplete")
	ErrCRC  = errors.New("the checksum of the batch does not match")
)

// MaxRecords bounds the memory for one batch. The records of a larger one are verified, and not kept.
const MaxRecords = 64 << 20

// window is how much is read at once. It fits into the cache of a core, so that a checksum does not wait for memory.
const window = 256 << 10

// Reader reads the batches of a segment, one at a time.
type Reader struct {
	in         io.Reader
	buf        []byte
	begin, end int   // what is read and not delivered: buf[begin:end]
	at         int64 // the position of buf[begin] in the file
	ended      error // why in has no more bytes
}

// NewReader returns a reader of the batches in r.
func NewReader(r io.Reader) *Reader { return &Reader{in: r, buf: make([]byte, window)} }

// Reset switches to another file.
func (s *Reader) Reset(r io.Reader) {
	s.in, s.begin, s.end, s.at, s.ended = r, 0, 0, 0, nil
}

// Next reads the next batch into b. It returns io.EOF at the end, [ErrTorn] or [ErrCRC], or the error of the reader.
func (s *Reader) Next(b *Batch) error {
	if !s.have(HeadSize) {
		if s.ended != io.EOF {
			return s.ended
		}
		if sector.Zero(s.buf[s.begin:s.end]) {
			return io.EOF
		}
		return ErrTorn
	}
	head := s.buf[s.begin:][:HeadSize]
	size := int64(int32(binary.BigEndian.Uint32(head[LengthAt:]))) + LengthAt + 4
	switch {
	case size < HeadSize && sector.Zero(head): // a file that was made longer in advance, or was when the machine stopped
		return io.EOF
	case size < HeadSize:
		return fmt.Errorf("at byte %d: a batch of %d bytes: %w", s.at, size, ErrTorn)
	case head[16] != 2:
		return fmt.Errorf("at byte %d: message format %d: %w", s.at, head[16], ErrTorn)
	}
	b.fill(head)
	b.Position, b.Size = s.at, int(size)
	sum, err := s.body(b)
	if err != nil {
		return err
	}
	if sum != b.CRC || b.Base < 0 || b.Last < b.Base || b.Count < 0 {
		return ErrCRC
	}
	return nil
}

// body reads the rest of a batch and returns its checksum.
func (s *Reader) body(b *Batch) (sum uint32, err error) {
	if b.Size > MaxRecords {
		return s.pass(b)
	}
	if !s.have(b.Size) {
		return 0, s.torn()
	}
	all := s.buf[s.begin:][:b.Size]
	b.Records = all[HeadSize:]
	s.skip(b.Size)
	return crc32.Checksum(all[CheckedAt:], castagnoli), nil
}

// pass computes the checksum of a batch that is too large to be kept.
func (s *Reader) pass(b *Batch) (sum uint32, err error) {
	b.Records = nil
	s.skip(CheckedAt)
	for left := b.Size - CheckedAt; left > 0; {
		if !s.have(1) {
			return 0, s.torn()
		}
		n := min(left, s.end-s.begin)
		sum = crc32.Update(sum, castagnoli, s.buf[s.begin:][:n])
		s.skip(n)
		left -= n
	}
	return sum, nil
}

func (s *Reader) torn() error {
	if s.ended != io.EOF {
		return s.ended
	}
	return ErrTorn
}

func (s *Reader) skip(n int) {
	s.begin += n
	s.at += int64(n)
}

// have reads until n bytes are there. The buffer grows as they arrive, so that a length that is not true costs no memory.
func (s *Reader) have(n int) bool {
	for s.end-s.begin < n {
		if s.ended != nil {
			return false
		}
		if s.begin > 0 {
			s.end = copy(s.buf, s.buf[s.begin:s.end])
			s.begin = 0
		} else if s.end == len(s.buf) {
			s.buf = append(s.buf, make([]byte, len(s.buf))...)
		}
		var read int
		read, s.ended = s.in.Read(s.buf[s.end:])
		s.end += read
	}
	return true
}
