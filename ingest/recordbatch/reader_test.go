package recordbatch

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

// batch is a batch in format 2 with one record.
func batch(offset int64, value []byte) []byte {
	b := Batch{Base: offset}
	b.Append(offset, nil, value)
	all := append(make([]byte, HeadSize), b.Records...)
	binary.BigEndian.PutUint64(all, uint64(offset))
	binary.BigEndian.PutUint32(all[LengthAt:], uint32(len(all)-LengthAt-4))
	all[formatAt] = 2
	binary.BigEndian.PutUint32(all[57:], 1)
	binary.BigEndian.PutUint32(all[CRCAt:], Sum(all))
	return all
}

// oldFormat is a message in format 0 or 1 without a key.
func oldFormat(format, codec byte, offset int64, value []byte) []byte {
	body := []byte{format, codec}
	if format == 1 {
		body = binary.BigEndian.AppendUint64(body, 1_500_000_000_000)
	}
	body = append(body, 0xff, 0xff, 0xff, 0xff)
	body = append(binary.BigEndian.AppendUint32(body, uint32(len(value))), value...)
	all := binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint64(nil, uint64(offset)), uint32(len(body)+4))
	return append(binary.BigEndian.AppendUint32(all, crc32.ChecksumIEEE(body)), body...)
}

func zipped(plain ...[]byte) []byte {
	var out bytes.Buffer
	w := gzip.NewWriter(&out)
	w.Write(slices.Concat(plain...))
	w.Close()
	return out.Bytes()
}

// An outcome is what reading a file gives.
type outcome struct {
	spans   [][2]int64 // the first and the last offset of each sound batch
	damaged int
	end     error
}

var shared = NewReader(nil)

func readAll(file []byte) (o outcome) {
	shared.Reset(bytes.NewReader(file))
	for {
		var b Batch
		switch o.end = shared.Next(&b); {
		case o.end == nil:
			o.spans = append(o.spans, [2]int64{b.Base, b.Last})
		case errors.Is(o.end, ErrCRC):
			o.damaged++
		default:
			return o
		}
	}
}

func someBatches() (file []byte) {
	for offset := range int64(4) {
		file = append(file, batch(offset, []byte("some value"))...)
	}
	return file
}

// TestEveryBit: a changed bit never passes for a torn write, and costs at most its own batch.
func TestEveryBit(t *testing.T) {
	for _, zeros := range []int{0, 4096} { // log.preallocate
		file := append(someBatches(), make([]byte, zeros)...)
		for bit := range 8 * (len(file) - zeros) {
			file[bit/8] ^= 1 << (bit % 8)
			o := readAll(file)
			file[bit/8] ^= 1 << (bit % 8)
			require.Equal(t, io.EOF, o.end, "bit %d of byte %d", bit%8, bit/8)
			require.Equal(t, 4, len(o.spans)+o.damaged, "bit %d of byte %d", bit%8, bit/8)
			require.LessOrEqual(t, o.damaged, 1)
		}
	}
}

// TestEveryEnd: a segment that ends anywhere is torn, not damaged. Zeros in its middle are damage.
func TestEveryEnd(t *testing.T) {
	file := someBatches()
	size := len(file) / 4
	for end := range file {
		o := readAll(file[:end])
		require.Zero(t, o.damaged, "cut at byte %d", end)
		require.Len(t, o.spans, end/size)
	}
	require.Equal(t, ErrTorn, readAll(append(file[:len(file)-20:len(file)-20], make([]byte, 4096)...)).end)
	clear(file[size : 2*size])
	require.Equal(t, outcome{[][2]int64{{0, 0}, {2, 2}, {3, 3}}, 1, io.EOF}, readAll(file))
}

// TestBatchAsValue: a batch of another log inside a torn one is no sound batch after it.
func TestBatchAsValue(t *testing.T) {
	file := slices.Concat(batch(7, []byte("a")), batch(8, append(batch(3, []byte("inner")), "and more"...)))
	require.Equal(t, outcome{[][2]int64{{7, 7}}, 0, ErrTorn}, readAll(file[:len(file)-3]))
}

func TestOldFormats(t *testing.T) {
	v := []byte("v")
	file := slices.Concat(
		oldFormat(0, 0, 0, v),
		oldFormat(0, 1, 2, zipped(oldFormat(0, 0, 1, v), oldFormat(0, 0, 2, v))),
		oldFormat(1, 1, 5, zipped(oldFormat(1, 0, 0, v), oldFormat(1, 0, 1, v), oldFormat(1, 0, 2, v))),
		oldFormat(1, 3, 9, []byte("no frame that LZ4 reads")),
		batch(10, v),
		oldFormat(1, 0, 11, v),
	)
	require.Equal(t, outcome{[][2]int64{{0, 0}, {1, 2}, {3, 5}, {6, 9}, {10, 10}, {11, 11}}, 0, io.EOF}, readAll(file))
	require.Equal(t, ErrTorn, readAll(file[:len(file)-1]).end)

	var b Batch
	require.NoError(t, NewReader(bytes.NewReader(file)).Next(&b))
	records := b.All()
	_, key, value, _, err := records.Next()
	require.NoError(t, err)
	require.Nil(t, key)
	require.Equal(t, v, value)

	file[LengthAt+2] ^= 1
	o := readAll(file)
	require.Equal(t, 1, o.damaged)
	require.Len(t, o.spans, 5)
}

// FuzzReader: reading anything comes to an end.
func FuzzReader(f *testing.F) {
	f.Add(someBatches())
	f.Add(oldFormat(1, 1, 5, zipped(oldFormat(1, 0, 0, []byte("v")))))
	f.Fuzz(func(t *testing.T, file []byte) {
		o := readAll(file)
		require.LessOrEqual(t, len(o.spans)+o.damaged, len(file))
	})
}
