package recordbatch

import (
	"encoding/binary"
	"errors"
	"sync"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/tracecheck/tracecheck/ingest/message"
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

var decompressor = sync.OnceValue(func() kgo.Decompressor { return kgo.DefaultDecompressor() })

// Decompressed is like [Batch.All], but also opens a compressed batch. If that fails, there are no records.
func (b *Batch) Decompressed() Records {
	if b.Codec == 0 {
		return b.All()
	}
	plain, err := decompressor().Decompress(b.Records, kgo.CompressionCodecType(b.Codec))
	if err != nil {
		return Records{}
	}
	return Records{rest: plain, Left: b.Count, base: b.Base, last: b.Last}
}

// Append adds a record to a batch that is rebuilt from text.
func (b *Batch) Append(offset int64, key, value []byte) {
	record := binary.AppendVarint([]byte{0, 0}, offset-b.Base) // after the attributes and the timestamp
	record = append(binary.AppendVarint(record, int64(len(key))), key...)
	record = append(binary.AppendVarint(record, int64(len(value))), value...)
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
	c := message.Cursor{B: r.rest}
	length := c.Varint()
	if c.Failed || length < 0 || length > int64(len(c.B)) {
		r.Left = 0
		return r.base, nil, nil, false, ErrRecord
	}
	r.rest = c.B[length:]
	c.B = c.B[:length]
	c.Take(1) // attributes
	r.Delay = c.Varint()
	offset = r.base + c.Varint()
	key, value = c.Blob(), c.Blob()
	if c.Failed || offset < r.base || offset > r.last {
		return r.base, nil, nil, false, ErrRecord
	}
	return offset, key, value, true, nil
}
