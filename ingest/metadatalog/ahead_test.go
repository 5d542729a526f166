package metadatalog

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestRowsOutliveTheReader: a row keeps its text while later rows are decoded and the reader reuses its buffer.
func TestRowsOutliveTheReader(t *testing.T) {
	const batches = 8 * chunkRows
	var segment []byte
	for i := range int64(batches) {
		topic := append(fmt.Appendf([]byte{6}, "%05d", i), make([]byte, 17)...) // name, id, no tags
		segment = append(segment, made(i, 1, 1, false, framed(0, value(2, 0, topic...)))...)
	}
	texts := rows(t, folder(t, map[string][]byte{"00000000000000000000.log": segment}))[1:]
	require.Len(t, texts, 2*batches)
	for i := range batches {
		require.Contains(t, texts[2*i], fmt.Sprintf("baseOffset: %d ", i))
		require.Contains(t, texts[2*i+1], fmt.Sprintf(`"name":"%05d"`, i))
	}
}
