package etcddisk

import (
	"encoding/binary"
	"hash/crc32"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/tracecheck/tracecheck/survivors"
)

// written is a segment with records, as etcd writes it: their checksums are right, whatever they hold. A record of text is its
// type, its length and its data.
func written(text []byte) []byte {
	var out []byte
	var crc uint32
	for len(text) >= 2 {
		kind, n := uint64(text[0]%7), min(int(text[1]), len(text)-2)
		data := text[2 : 2+n]
		text = text[2+n:]
		crc = crc32.Update(crc, castagnoli, data)
		rec := protowire.AppendVarint(protowire.AppendTag(nil, 1, protowire.VarintType), kind)
		rec = protowire.AppendVarint(protowire.AppendTag(rec, 2, protowire.VarintType), uint64(crc))
		rec = protowire.AppendBytes(protowire.AppendTag(rec, 3, protowire.BytesType), data)
		length, pad := uint64(len(rec)), (8-len(rec)%8)%8
		if pad > 0 {
			length |= uint64(0x80|pad) << 56
		}
		out = append(binary.LittleEndian.AppendUint64(out, length), rec...)
		out = append(out, make([]byte, pad)...)
	}
	return out
}

// message is a protobuf message with the fields 1, 2, 3 …
func message(fields ...uint64) (b []byte) {
	for i, v := range fields {
		b = protowire.AppendVarint(protowire.AppendTag(b, protowire.Number(i+1), protowire.VarintType), v)
	}
	return b
}

func record1(kind byte, data []byte) []byte { return append([]byte{kind, byte(len(data))}, data...) }

// read reads a segment that is the only one.
func read(file []byte) *survivors.Disk {
	r := newReader("")
	r.records(&segment{data: file, last: true}, "segment")
	return r.done()
}

// FuzzRecords reads segments whose checksums are right and whose content is anything, and then the same bytes as they are.
func FuzzRecords(f *testing.F) {
	whole := record1(typeMetadata, message(1, 2))
	for i := uint64(1); i < 5; i++ {
		whole = append(whole, record1(typeEntry, message(i/4, 1, i))...)
	}
	whole = append(whole, record1(typeState, message(1, 2, 3))...)
	whole = append(whole, record1(typeSnapshot, message(2, 1))...)
	f.Add(whole)
	f.Add(written(whole))
	f.Add(append(record1(typeEntry, message(0, 1, 9)), record1(typeEntry, message(0, 2, 5))...))
	f.Fuzz(func(t *testing.T, text []byte) {
		for _, file := range [][]byte{written(text), text} {
			d := read(file)
			for i := range d.Log {
				require.Equal(t, d.Log[0].Index+uint64(i), d.Log[i].Index, "a log has no gaps")
			}
			survivors.Compare([]*survivors.Disk{d, read(written(whole))})
		}
		openSnapshot(text)
		parseSnapshot(text)
	})
}

// TestRewrittenEntries: a new leader replaces the end of a log, and the replaced entries no longer count.
func TestRewrittenEntries(t *testing.T) {
	var text []byte
	for _, e := range [][2]uint64{{1, 1}, {1, 2}, {1, 3}, {2, 2}} { // term, index
		text = append(text, record1(typeEntry, message(0, e[0], e[1]))...)
	}
	d := read(written(text))
	require.Equal(t, survivors.ID{Index: 2, Term: 2}, d.Last())
	require.Empty(t, d.Damage)
}
