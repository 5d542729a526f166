package etcddisk

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"

	"github.com/tracecheck/tracecheck/ingest/protobuf"
	"github.com/tracecheck/tracecheck/ingest/sector"
)

// The types of the records in a write-ahead log.
const (
	typeMetadata = iota + 1
	typeEntry
	typeState
	typeCRC
	typeSnapshot
)

// errTorn says that a record was not written to its end.
var errTorn = errors.New("the last record is incomplete")

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// A segment is a file of the write-ahead log. Each record is a length, a message in protobuf, and zeros up to a multiple
// of 8 bytes. The checksum of a record covers the data of all records before it.
type segment struct {
	r    *bufio.Reader
	left int64 // unread bytes
	at   int64 // the position of the next record
	last bool  // it is the newest segment, whose end may be torn
	crc  uint32
	buf  []byte
}

// A record is valid until the next one is read.
type record struct {
	kind int64
	data []byte
}

// errRecord is an error after which the next record can be read.
type errRecord struct{ at int64 }

func (e errRecord) Error() string {
	return fmt.Sprintf("the checksum of the record at byte %d does not match", e.at)
}

// next reads the next record. It returns io.EOF at the end, errTorn if the last record was being written when the process
// ended, an [errRecord] for a damaged one, and another error if nothing more can be read.
func (s *segment) next() (rec record, err error) {
	var head [8]byte
	if _, err := io.ReadFull(s.r, head[:]); err == io.EOF || err == io.ErrUnexpectedEOF {
		return rec, io.EOF
	} else if err != nil {
		return rec, err
	}
	length := binary.LittleEndian.Uint64(head[:])
	if length == 0 { // space that was allocated in advance
		return rec, io.EOF
	}
	size, pad := int64(length<<8>>8), int64(0)
	// If the top bit is set, the top byte also holds the length of the padding.
	if length>>63 != 0 {
		pad = int64(length >> 56 & 7)
	}
	at := s.at
	if size+pad > s.left-8 {
		return rec, s.broken(fmt.Errorf("the record at byte %d is longer than the file", at))
	}
	if int64(cap(s.buf)) < size+pad {
		s.buf = make([]byte, size+pad)
	}
	all := s.buf[:size+pad]
	if _, err := io.ReadFull(s.r, all); err != nil {
		return rec, s.broken(err)
	}
	s.at += 8 + size + pad
	s.left -= 8 + size + pad
	var crc uint32
	if !protobuf.Fields(all[:size], func(number int, v uint64, b []byte) {
		switch number {
		case 1:
			rec.kind = int64(v)
		case 2:
			crc = uint32(v)
		case 3:
			rec.data = b
		}
	}) {
		if s.last && sector.Missing(all, at+8) {
			return rec, errTorn
		}
		return rec, errRecord{at}
	}
	before := s.crc
	if rec.kind != typeCRC {
		before = crc32.Update(before, castagnoli, rec.data)
	}
	s.crc = crc // even if it is wrong, because the next checksum builds on it
	if before != crc && (rec.kind != typeCRC || before != 0) {
		// A sector of zeros means an interrupted write, not corruption.
		if s.last && sector.Missing(all, at+8) {
			return rec, errTorn
		}
		return rec, errRecord{at}
	}
	return rec, nil
}

// broken classifies a truncated record: normal in the newest segment, damage in any other.
func (s *segment) broken(err error) error {
	if s.last {
		return errTorn
	}
	return err
}
