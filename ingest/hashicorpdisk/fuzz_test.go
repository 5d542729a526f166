package hashicorpdisk

import (
	"encoding/binary"
	"hash/crc32"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/survivors"
)

// written is a segment of raft-wal with the payloads, each written by itself. The checksums are right.
func written(payloads ...[]byte) []byte {
	file := make([]byte, segmentHeader)
	binary.LittleEndian.PutUint32(file, segmentMagic)
	binary.LittleEndian.PutUint64(file[8:], 1)
	binary.LittleEndian.PutUint64(file[24:], 1)
	from := 0
	for _, p := range payloads {
		file = binary.LittleEndian.AppendUint32(file, frameEntry)
		file = binary.LittleEndian.AppendUint32(file, uint32(len(p)))
		file = append(append(file, p...), make([]byte, (8-len(p)%8)%8)...)
		sum := crc32.Checksum(file[from:], castagnoli)
		file = binary.LittleEndian.AppendUint32(file, frameCommit)
		file = binary.LittleEndian.AppendUint32(file, sum)
		from = len(file)
	}
	return file
}

// raw is an entry as raft-wal has it.
func raw(index, term byte, data string) []byte {
	return append([]byte{index, term, 0, byte(len(data))}, data...)
}

func read(file []byte, s segmentInfo) *survivors.Disk {
	r := newReader("")
	r.segment(file, s)
	r.joinSnapshot()
	r.configs()
	return r.disk
}

var open = segmentInfo{BaseIndex: 1, MinIndex: 1, Codec: 1}

// TestEnds: the newest segment may end with a write that is not whole, and another one may not.
func TestEnds(t *testing.T) {
	file := written(raw(1, 1, "a"), raw(2, 1, "b"), raw(3, 2, "c"))
	d := read(file, open)
	require.Equal(t, survivors.ID{Index: 3, Term: 2}, d.Last())
	require.Empty(t, d.Torn)

	d = read(file[:len(file)-frameHeader], open)
	require.Equal(t, survivors.ID{Index: 2, Term: 1}, d.Last())
	require.NotEmpty(t, d.Torn)
	require.Empty(t, d.Damage)

	sealed := open
	sealed.SealTime = time.Unix(1, 0)
	require.NotEmpty(t, read(file[:len(file)-frameHeader], sealed).Damage)

	cut := open
	cut.MaxIndex = 2
	require.Equal(t, survivors.ID{Index: 2, Term: 1}, read(file, cut).Last())
}

// FuzzEntries reads entries of both stores whose checksums are right, and a segment that is anything.
func FuzzEntries(f *testing.F) {
	f.Add(raw(2, 1, "data"))
	f.Add([]byte("\x85\xa5Index\x02\xa4Term\x01\xa4Type\x05\xa4Data\xa2\x81\xa0\xaaExtensions\xc0"))
	f.Add([]byte("\x81\xa7Servers\x91\x83\xa8Suffrage\x00\xa2ID\xa2n1\xa7Address\xa1a"))
	f.Add(written(raw(1, 1, "a"))[segmentHeader:])
	f.Fuzz(func(t *testing.T, text []byte) {
		parsePacked(text)
		parseConfiguration(text)
		for _, file := range [][]byte{written(raw(1, 1, "a"), text, raw(3, 1, "c")), append(written(), text...)} {
			d := read(file, open)
			for i := range d.Log {
				require.Equal(t, d.Log[0].Index+uint64(i), d.Log[i].Index, "a log has no gaps")
			}
		}
	})
}
