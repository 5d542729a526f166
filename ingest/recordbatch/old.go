package recordbatch

import (
	"encoding/binary"
	"hash/crc32"
)

// Message formats 0 and 1 have no batches. A message is its offset, its length, a CRC-32, the format, attributes, in
// format 1 a timestamp, and then key and value. The value of a compressed message is a row of messages, and its offset is
// that of the last of them.
const (
	oldCRCAt    = 12
	oldHeadSize = 26 // of a message in format 0 without key and value
)

// An oldMessage is a message in format 0 or 1.
type oldMessage struct {
	offset, time int64 // time is -1 in format 0
	attributes   byte
	key, value   []byte // nil stands for null
}

// parseOld reads a message that fills all. It does not verify the checksum.
func parseOld(all []byte) (m oldMessage, ok bool) {
	if len(all) < oldHeadSize {
		return m, false
	}
	m = oldMessage{offset: int64(binary.BigEndian.Uint64(all)), time: -1, attributes: all[formatAt+1]}
	rest := all[formatAt+2:]
	if all[formatAt] == 1 {
		m.time = int64(binary.BigEndian.Uint64(rest))
		rest = rest[8:]
	}
	for _, field := range []*[]byte{&m.key, &m.value} {
		if len(rest) < 4 {
			return m, false
		}
		n := int(int32(binary.BigEndian.Uint32(rest)))
		rest = rest[4:]
		if n < -1 || n > len(rest) {
			return m, false
		}
		if n >= 0 {
			*field, rest = rest[:n], rest[n:]
		}
	}
	return m, len(rest) == 0 && m.offset >= 0
}

// inner returns the messages in a compressed one, with their offsets in the log. It returns nil if they cannot be read.
func (m oldMessage) inner() (all []oldMessage) {
	plain, err := decompress(m.value, int(m.attributes&codecBits))
	if err != nil {
		return nil
	}
	for len(plain) >= oldHeadSize {
		size := int(int32(binary.BigEndian.Uint32(plain[LengthAt:]))) + LengthAt + 4
		if size < oldHeadSize || size > len(plain) {
			return nil
		}
		one, ok := parseOld(plain[:size])
		if !ok || len(all) > 0 && one.offset <= all[len(all)-1].offset {
			return nil
		}
		all = append(all, one)
		plain = plain[size:]
	}
	if len(all) == 0 {
		return nil
	}
	shift := m.offset - all[len(all)-1].offset // format 1 counts from 0 within the message
	if shift < 0 {
		return nil
	}
	for i := range all {
		all[i].offset += shift
	}
	return all
}

// old reads a message in format 0 or 1 as a batch, and reports whether it is sound. It does not move on.
func (s *Reader) old(b *Batch, size int) bool {
	if !s.have(size) {
		return false
	}
	all := s.buf[s.begin:][:size]
	m, ok := parseOld(all)
	sum := binary.BigEndian.Uint32(all[oldCRCAt:])
	if !ok || sum != crc32.ChecksumIEEE(all[formatAt:]) {
		return false
	}
	*b = Batch{
		Base: m.offset, Last: m.offset, CRC: sum, Time: m.time, MaxTime: m.time, Appended: m.attributes&appendTimeBit != 0,
		Epoch: -1, ProducerID: -1, ProducerEpoch: -1, Sequence: -1, Position: s.at, Size: size,
	}
	messages := []oldMessage{m}
	if m.attributes&codecBits != 0 {
		messages = m.inner()
	}
	if len(messages) == 0 { // such as LZ4 with the wrong frame checksum of format 0: it is taken to leave no gap
		b.Base = min(s.next, b.Last)
		b.Count = int32(min(b.Last-b.Base+1, 1<<30))
		return true
	}
	b.Base = messages[0].offset
	b.Count = int32(len(messages))
	for _, one := range messages {
		b.appendRecord(one.offset, one.key, one.value, -1)
	}
	return true
}
