package recordbatch

import (
	"encoding/binary"
	"errors"
)

// Records goes through the records of a batch.
type Records struct {
	rest       []byte
	Left       int32 // that were not returned yet
	Delay      int64 // the timestamp of the last record, less that of the batch
	base, last int64
}

// All returns the records of a batch; none of one that is compressed.
func (b *Batch) All() Records {
	if b.Codec != 0 {
		return Records{}
	}
	return Records{rest: b.Records, Left: b.Count, base: b.Base, last: b.Last}
}

// Decompressed is like [Batch.All], but also opens a compressed batch. If that fails, there are no records.
func (b *Batch) Decompressed() Records {
	if b.Codec == 0 {
		return b.All()
	}
	plain, err := decompress(b.Records, int(b.Codec))
	if err != nil {
		return Records{}
	}
	return Records{rest: plain, Left: b.Count, base: b.Base, last: b.Last}
}

// Append adds a record to a batch that is rebuilt from text.
func (b *Batch) Append(offset int64, key, value []byte) { b.appendRecord(offset, key, value, 0) }

// appendRecord adds a record. A key or value that is nil gets the length null: 0, or -1 for Kafka's null.
func (b *Batch) appendRecord(offset int64, key, value []byte, null int64) {
	record := binary.AppendVarint([]byte{0, 0}, offset-b.Base) // after the attributes and the timestamp
	for _, field := range [][]byte{key, value} {
		length := int64(len(field))
		if field == nil {
			length = null
		}
		record = append(binary.AppendVarint(record, length), field...)
	}
	record = append(record, 0) // no headers
	b.Records = append(binary.AppendVarint(b.Records, int64(len(record))), record...)
}

// SetMarker is the inverse of [Batch.Marker].
func (b *Batch) SetMarker(commit bool, coordinatorEpoch int32) {
	key := make([]byte, 4)
	if commit {
		key[3] = 1
	}
	b.Records = nil
	b.Append(b.Base, key, binary.BigEndian.AppendUint32([]byte{0, 0}, uint32(coordinatorEpoch)))
}

// ErrRecord: a record is not what Kafka's format says.
var ErrRecord = errors.New("a record cannot be read")

// Next returns the offset, the key and the value of the next record; of one that cannot be read the offset of the batch. ok is
// false at the end.
func (r *Records) Next() (offset int64, key, value []byte, ok bool, err error) {
	if r.Left <= 0 || len(r.rest) == 0 {
		r.Left = 0
		return r.base, nil, nil, false, nil
	}
	r.Left--
	record, end := blob(r.rest, 0)
	if record == nil {
		r.Left = 0
		return r.base, nil, nil, false, ErrRecord
	}
	r.rest = r.rest[end:]
	at := 1 // after the attributes
	r.Delay, at = varint(record, at)
	offset, at = varint(record, at)
	key, at = blob(record, at)
	value, at = blob(record, at)
	if offset += r.base; at == failed || offset < r.base || offset > r.last {
		return r.base, nil, nil, false, ErrRecord
	}
	return offset, key, value, true, nil
}

// failed is the position after something that cannot be read. Reading on from there fails too.
const failed = -1

// varint reads a number at a position, and returns the position after it. It is kept small enough to inline.
func varint(b []byte, at int) (n int64, next int) {
	var x uint64
	for shift := uint(0); shift < 64 && uint(at) < uint(len(b)); shift += 7 {
		c := b[at]
		x |= uint64(c&0x7f) << shift
		if at++; c < 0x80 {
			return int64(x>>1) ^ -int64(x&1), at
		}
	}
	return 0, failed
}

// blob reads a length and that many bytes. A length of -1 stands for null.
func blob(b []byte, at int) (value []byte, next int) {
	n, at := varint(b, at)
	switch {
	case at == failed || n == -1:
		return nil, at
	case n < 0 || n > int64(len(b)-at):
		return nil, failed
	}
	return b[at:][:n], at + int(n)
}
