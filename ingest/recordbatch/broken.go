package recordbatch

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"io"
	"math"

	"github.com/tracecheck/tracecheck/ingest/sector"
)

const (
	// lookAhead is how far zeros are followed before they count as space that was allocated in advance.
	lookAhead = 4 << 20
	// cutZeros is how many zeros at the end of a batch show that it was not written to its end. A sound one ends with fewer.
	cutZeros = 16
)

// damage is an [ErrCRC] that has more to say.
type damage string

func (d damage) Error() string { return string(d) }
func (damage) Unwrap() error   { return ErrCRC }

// broken decides what it means that no sound batch begins here. A torn write is at the end, so if a sound batch follows,
// this is damage. It moves on to that batch, and b stands for what lies before it.
func (s *Reader) broken(b *Batch) error {
	start := s.at
	size, format := s.head()
	plausible := format == 2 && size >= HeadSize || format < 2 && size >= oldHeadSize
	complete := plausible && size <= MaxRecords && s.have(size)
	cut := !complete || sector.Zero(s.buf[s.begin:][size-cutZeros:size])

	s.have(lookAhead)
	rest := s.buf[s.begin:s.end]
	if s.ended != nil && s.ended != io.EOF {
		return s.ended
	}
	if sector.Zero(rest) {
		return io.EOF
	}
	onlyHeadIsWrong := isWhole(rest)

	next, found := s.findBatch()
	b.Base, b.Last = s.next, s.next-1
	if found {
		b.Last = next - 1
	}
	switch {
	case s.ended != nil && s.ended != io.EOF:
		return s.ended
	case found && complete && s.at >= start+int64(size):
		return ErrCRC
	case found:
		return damage("the batch cannot be read, and sound ones follow it")
	case onlyHeadIsWrong:
		return damage("the last batch is complete, but its header is wrong")
	case !cut:
		return ErrCRC
	}
	return ErrTorn
}

// isWhole reports whether the rest of a file is one batch with the right checksum, whatever its length field says. Zeros
// may follow it.
func isWhole(rest []byte) bool {
	end := max(len(bytes.TrimRight(rest, "\x00")), HeadSize)
	if end > len(rest) || sector.Zero(rest[CRCAt:HeadSize]) {
		return false
	}
	want := binary.BigEndian.Uint32(rest[CRCAt:])
	sum := crc32.Checksum(rest[CheckedAt:end], castagnoli)
	for stop := min(len(rest), end+cutZeros); sum != want && end < stop; end++ {
		sum = crc32.Update(sum, castagnoli, rest[end:end+1])
	}
	return sum == want
}

// findBatch moves on to the next sound batch, and returns its first offset. If there is none, it moves to the end.
func (s *Reader) findBatch() (offset int64, found bool) {
	// Checksums of batches that only seem to begin somewhere must not take for ever.
	budget := 16 * MaxRecords
	for zeros := 0; zeros < lookAhead && budget > 0 && s.have(oldHeadSize+1); {
		s.skip(1)
		if zeros++; s.buf[s.begin] != 0 {
			zeros = 0
		}
		// The offset must go on from ours: a record may hold a batch of another log as its value.
		offset = int64(binary.BigEndian.Uint64(s.buf[s.begin:]))
		size, format := s.head()
		fits := offset >= s.next && (s.next == 0 || offset-s.next <= math.MaxInt32)
		if !fits || format > 2 || size < oldHeadSize || size > MaxRecords || !s.seemsToBegin(size, format) {
			continue
		}
		budget -= size
		var b Batch
		if format == 2 && s.current(&b, size) || format < 2 && s.old(&b, size) {
			return b.Base, true
		}
	}
	s.skip(s.end - s.begin)
	if s.ended == nil {
		s.ended = io.EOF
	}
	return 0, false
}

// seemsToBegin is a quick test of whether the fields of a header fit each other.
func (s *Reader) seemsToBegin(size int, format byte) bool {
	if !s.have(size) {
		return false
	}
	all := s.buf[s.begin:][:size]
	if format < 2 {
		_, ok := parseOld(all)
		return ok
	}
	if size < HeadSize {
		return false
	}
	var b Batch
	b.fill(all)
	return b.Epoch >= -1 && b.Codec <= 4 && b.Count >= 0 && int64(b.Count) <= b.Last-b.Base+1
}
