package etcddisk

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"

	"google.golang.org/protobuf/encoding/protowire"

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
	data []byte
	at   int  // the position of the next record
	last bool // it is the newest segment, whose end may be torn
	crc  uint32
}

// lengthSize is the size of the length before each record.
const lengthSize = 8

// A record is walpb.Record.
type record struct {
	kind uint64
	crc  uint32
	data []byte
	size int // of the message
}

// follows reports whether a record is sound, given the checksum of the one before it.
func (rec record) follows(before uint32) bool {
	if rec.kind == typeCRC {
		return before == 0 || before == rec.crc
	}
	return crc32.Update(before, castagnoli, rec.data) == rec.crc
}

// next reads the next record. It returns io.EOF at the end, and errTorn if the last record was being written when the
// process ended. Any other error is damage, and reading goes on behind it.
func (s *segment) next() (record, error) {
	rec, end, ok := s.frame(s.at)
	if !ok || !rec.follows(s.crc) {
		return record{}, s.broken()
	}
	s.at = end
	s.crc = rec.crc
	return rec, nil
}

// bounds reads the length at a position, and returns where the message ends and where its padding does.
func (s *segment) bounds(at int) (message, end int, ok bool) {
	if at+lengthSize > len(s.data) {
		return 0, 0, false
	}
	length := binary.LittleEndian.Uint64(s.data[at:])
	size, pad := length<<8>>8, uint64(0)
	if length>>63 != 0 { // then the top byte also holds the length of the padding
		pad = length >> 56 & 7
	}
	at += lengthSize
	aligned := length>>56 == 0 || (size+pad)%8 == 0 // etcd 2 did not pad its records
	if size == 0 || !aligned || size+pad > uint64(len(s.data)-at) {
		return 0, 0, false
	}
	return at + int(size), at + int(size+pad), true
}

// frame reads the record at a position, without verifying its checksum.
func (s *segment) frame(at int) (rec record, end int, ok bool) {
	message, end, ok := s.bounds(at)
	if !ok {
		return rec, 0, false
	}
	text := s.data[at+lengthSize : message]
	rec, ok = parseRecord(text)
	return rec, end, ok && rec.size == len(text)
}

// parseRecord reads the record at the beginning of b. Its fields are always in the same order, so it needs no length.
func parseRecord(b []byte) (rec record, ok bool) {
	number := func(field protowire.Number) (v uint64, ok bool) {
		tag := byte(protowire.EncodeTag(field, protowire.VarintType))
		if rec.size == len(b) || b[rec.size] != tag {
			return 0, false
		}
		v, n := protowire.ConsumeVarint(b[rec.size+1:])
		rec.size += 1 + max(n, 0)
		return v, n > 0
	}
	if rec.kind, ok = number(1); !ok {
		return rec, false
	}
	crc, ok := number(2)
	rec.crc = uint32(crc)
	if ok && rec.size < len(b) && b[rec.size] == byte(protowire.EncodeTag(3, protowire.BytesType)) {
		data, n := protowire.ConsumeBytes(b[rec.size+1:])
		rec.data = data
		rec.size += 1 + max(n, 0)
		ok = n > 0
	}
	return rec, ok
}

// broken decides what it means that no sound record begins here. A torn write is at the end of the newest segment, so if
// a sound record follows, this is damage. It moves on to that record, or to the end.
func (s *segment) broken() error {
	at := s.at
	used := at + len(bytes.TrimRight(s.data[at:], "\x00"))
	if used == at { // space that was allocated in advance
		return io.EOF
	}
	// The message itself may be sound, and only its length wrong.
	if rec, ok := parseRecord(s.data[min(at+lengthSize, len(s.data)):]); ok && rec.follows(s.crc) {
		end := at + lengthSize + (rec.size+7)/8*8
		if s.last && end > len(s.data) { // or the file ends within its padding
			return errTorn
		}
		s.at = min(end, len(s.data))
		s.crc = rec.crc
		return fmt.Errorf("the length of the record at byte %d is wrong", at)
	}
	_, end, complete := s.bounds(at)
	switch found := s.findRecord(used); {
	case found && complete:
		return fmt.Errorf("the checksum of the record at byte %d does not match", at)
	case found:
		return fmt.Errorf("the record at byte %d cannot be read, and sound ones follow it", at)
	case s.last && (!complete || sector.Missing(s.data[at+lengthSize:end], int64(at+lengthSize))):
		return errTorn
	}
	s.at = len(s.data)
	s.crc = 0 // unknown, so the next segment may begin with any
	return fmt.Errorf("the last record, at byte %d, is damaged", at)
}

// findRecord moves on to the next sound record before some position, and reports whether there is one. A checksum builds
// on the one before it, so it takes two records in a row to prove the second.
func (s *segment) findRecord(limit int) bool {
	// The record here may still have its checksum, or its data.
	var before []uint32
	if rec, ok := parseRecord(s.data[min(s.at+lengthSize, len(s.data)):]); ok {
		before = append(before, rec.crc, crc32.Update(s.crc, castagnoli, rec.data))
	}
	budget := 16 * len(s.data) // records that only seem to begin somewhere must not take for ever
	for at := s.at + 8; at < limit && budget > 0; at += 8 {
		rec, _, ok := s.frame(at)
		if !ok || len(rec.data) == 0 {
			continue
		}
		for _, crc := range before {
			if crc32.Update(crc, castagnoli, rec.data) == rec.crc {
				s.at, s.crc = at, crc
				return true
			}
		}
		budget -= rec.size
		before = append(before[:0], rec.crc)
	}
	return false
}
