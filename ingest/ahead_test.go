package ingest

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// longLog is long enough for many batches, and has every kind of odd line.
func longLog() []byte {
	var b bytes.Buffer
	for i := range 40_000 {
		fmt.Fprintf(&b, "line %d of a log that is long enough%s\n", i, []string{"", "\r", "\x00", "\xff", "\n"}[i%5])
		if i == 20_000 {
			b.WriteString(strings.Repeat("long", batchBytes))
		}
	}
	return append(b.Bytes(), "cut"...)
}

func openText(t *testing.T, path string, text []byte) *Source {
	cores := runtime.GOMAXPROCS(4)
	require.NoError(t, os.WriteFile(path, text, 0o600))
	s, err := Open(path, 3)
	require.NoError(t, err)
	t.Cleanup(func() { s.Close(); runtime.GOMAXPROCS(cores) })
	return s
}

func TestReadAheadDeliversTheSameLines(t *testing.T) {
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	w.Write(longLog())
	w.Close()
	for name, text := range map[string][]byte{"plain": longLog(), "cut gzip": packed.Bytes()[:packed.Len()-1000]} {
		path := filepath.Join(t.TempDir(), name)
		plain, ahead := openText(t, path, text), openText(t, path, text)
		ahead.ReadAhead(func(records []Record, _ any) any {
			for i := range records {
				records[i].Parsed = string(records[i].Data)
			}
			return nil
		})
		var want, got Record
		for plain.Next(&want) {
			require.True(t, ahead.Next(&got))
			if got.Parsed != nil {
				want.Parsed = string(want.Data)
			}
			require.Equal(t, want, got)
		}
		require.NotNil(t, got.Parsed, "nothing was read ahead")
		require.False(t, ahead.Next(&got))
		require.Equal(t, []any{plain.Err(), plain.Lines(), plain.Offset()}, []any{ahead.Err(), ahead.Lines(), ahead.Offset()})
	}
}

// TestReadAheadPassesOnPanics: a bug in a parser must end as exit status 5, like any other.
func TestReadAheadPassesOnPanics(t *testing.T) {
	s := openText(t, filepath.Join(t.TempDir(), "log"), longLog())
	s.ReadAhead(func([]Record, any) any { panic("bug") })
	require.Panics(t, func() {
		for s.Next(new(Record)) {
		}
	})
}
