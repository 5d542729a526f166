package hashicorpdisk

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

func someWrites() []byte {
	var entries [][]byte
	for i := range byte(8) {
		entries = append(entries, raw(i+1, 1, "some command"))
	}
	return written(entries...)
}

// TestEveryBit: a changed bit never passes for a torn write, and never shortens the log unnoticed.
func TestEveryBit(t *testing.T) {
	file := append(someWrites(), make([]byte, 4096)...)
	sound := read(file, open)
	for bit := range 8 * (len(file) - 4096) {
		file[bit/8] ^= 1 << (bit % 8)
		d := read(file, open)
		file[bit/8] ^= 1 << (bit % 8)
		require.Empty(t, d.Torn, "bit %d of byte %d", bit%8, bit/8)
		if len(d.Damage) == 0 {
			require.Equal(t, sound.Log, d.Log, "bit %d of byte %d", bit%8, bit/8)
		}
	}
}

// TestEveryEnd: a segment that ends anywhere is torn, not damaged. Zeros in its middle are damage.
func TestEveryEnd(t *testing.T) {
	file := someWrites()
	for end := range file {
		require.Empty(t, read(file[:end], open).Damage, "cut at byte %d", end)
	}
	for at := segmentHeader; at+64 < len(file)-32; at += 8 {
		holed := slices.Clone(file)
		clear(holed[at : at+64])
		require.NotEmpty(t, read(holed, open).Damage, "zeros at byte %d", at)
	}
}
