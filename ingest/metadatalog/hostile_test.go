package metadatalog

import (
	"encoding/binary"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/ingest/recordbatch"
)

// repaired gives every batch in data the checksum of what it holds, so that a damaged one is read as if it were whole.
func repaired(data []byte) []byte {
	for b := data; len(b) >= recordbatch.HeadSize; {
		size := int64(int32(binary.BigEndian.Uint32(b[recordbatch.LengthAt:]))) + recordbatch.LengthAt + 4
		if size < recordbatch.HeadSize || size > int64(len(b)) {
			break
		}
		binary.BigEndian.PutUint32(b[17:], recordbatch.Sum(b[:size]))
		b = b[size:]
	}
	return data
}

const snapshot = "00000000000000000051-0000000001.checkpoint"

// TestNegativeCount: a batch that claims to hold fewer than no records is damaged, in a snapshot as in the log.
func TestNegativeCount(t *testing.T) {
	for _, name := range []string{snapshot, first} {
		files := whole()
		binary.BigEndian.PutUint32(files[name][57:], 1<<31)
		repaired(files[name])
		require.NotEmpty(t, rows(t, folder(t, files)))
	}
}

// FuzzFolder: whatever a folder holds behind valid checksums, reading it ends.
func FuzzFolder(f *testing.F) {
	files := whole()
	f.Add(files[first], files[snapshot])
	f.Add(files[second], made(0, 0, 2, false, framed(0, value(20, 0, 0))))
	f.Fuzz(func(t *testing.T, log, image []byte) {
		files := whole()
		files[first], files[snapshot] = repaired(log), repaired(image)
		f, err := Look(folder(t, files))
		require.NoError(t, err)
		feed := Open([]*Folder{f})
		defer feed.Close()
		for err == nil {
			_, err = feed.Next()
		}
	})
}

// FuzzEntry: decoding a record and printing it accept the same bytes.
func FuzzEntry(f *testing.F) {
	f.Add(value(5, 0, append(make([]byte, 20), 2, 0, 9, 3, 0, 0, 0, 1, 0, 0, 0, 2, 1, 4, 0, 0, 0, 2)...))
	f.Add(value(0, 0, append(make([]byte, 28), 2, 2, 'n', 2, 'h', 0, 1, 0, 0, 0, 1, 0, 0, 0)...))
	f.Fuzz(func(t *testing.T, record []byte) {
		_, _, want := appendPayload(nil, record, func(uint64) bool { return true })
		_, got := new(Entry).read(0, record)
		require.Equal(t, want, got)
	})
}
