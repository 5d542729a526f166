package recordbatch

import (
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io"
)

// The ways in which a file ends, or breaks off. Behind ErrTorn nothing more is read: the process ended, or the file was
// copied, while the batch was being written. ErrCRC stands for any damage behind which the next batch can be read.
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
	next       int64 // the offset after the last sound batch; 0 before the first
}

// NewReader returns a reader of the batches in r.
func NewReader(r io.Reader) *Reader { return &Reader{in: r, buf: make([]byte, window)} }

// Reset switches to another file.
func (s *Reader) Reset(r io.Reader) {
	*s = Reader{in: r, buf: s.buf}
}

// Next reads the next batch into b. It returns io.EOF at the end, [ErrTorn] or [ErrCRC], or the error of the reader.
func (s *Reader) Next(b *Batch) error {
	b.Position = s.at
	if !s.have(HeadSize) && s.ended != io.EOF {
		return s.ended
	}
	if s.begin == s.end {
		return io.EOF
	}
	var sound bool
	switch size, format := s.head(); {
	case format < 2 && size >= oldHeadSize && size <= MaxRecords:
		sound = s.old(b, size)
	case format != 2 || size < HeadSize || !s.have(HeadSize):
	case size > MaxRecords:
		return s.large(b, size)
	default:
		sound = s.current(b, size)
	}
	if !sound {
		return s.broken(b)
	}
	s.next = b.Last + 1
	s.skip(b.Size)
	return nil
}

// head returns the size and the message format of the next batch. The size is 0 if the file ends before them.
func (s *Reader) head() (size int, format byte) {
	if !s.have(formatAt + 1) {
		return 0, 0
	}
	head := s.buf[s.begin:]
	return int(int32(binary.BigEndian.Uint32(head[LengthAt:]))) + LengthAt + 4, head[formatAt]
}

// current reads a batch in message format 2, and reports whether it is sound. It does not move on.
func (s *Reader) current(b *Batch, size int) bool {
	b.fill(s.buf[s.begin:])
	b.Size = size
	if !s.have(size) {
		return false
	}
	all := s.buf[s.begin:][:size]
	b.Records = all[HeadSize:]
	return b.matches(crc32.Checksum(all[CheckedAt:], castagnoli))
}

// matches reports whether a batch has a checksum, and whether the fields that the checksum leaves out are possible.
func (b *Batch) matches(sum uint32) bool {
	return sum == b.CRC && b.Base >= 0 && b.Last >= b.Base && b.Count >= 0
}

// large verifies a batch that is too large to be kept.
func (s *Reader) large(b *Batch, size int) error {
	b.fill(s.buf[s.begin:])
	b.Size = size
	b.Records = nil
	s.skip(CheckedAt)
	var sum uint32
	left := size - CheckedAt
	for left > 0 && s.have(1) {
		n := min(left, s.end-s.begin)
		sum = crc32.Update(sum, castagnoli, s.buf[s.begin:][:n])
		s.skip(n)
		left -= n
	}
	if left == 0 && b.matches(sum) {
		s.next = b.Last + 1
		return nil
	}
	// Most likely its length is wrong, and other batches have passed by.
	switch {
	case s.ended != nil && s.ended != io.EOF:
		return s.ended
	case s.rewind(b.Position):
		return s.broken(b)
	case left > 0:
		return ErrTorn
	}
	return ErrCRC
}

// rewind goes back to a position, and reports whether the input allows that.
func (s *Reader) rewind(to int64) bool {
	file, ok := s.in.(io.Seeker)
	if !ok {
		return false
	}
	if _, err := file.Seek(to-s.at-int64(s.end-s.begin), io.SeekCurrent); err != nil {
		return false
	}
	*s = Reader{in: s.in, buf: s.buf, at: to, next: s.next}
	return true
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
