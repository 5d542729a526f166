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

// TestReadAheadOfASparseLog: the workers leave the few lines of a sparse stretch to the reader, and parse again where the log is dense.
func TestReadAheadOfASparseLog(t *testing.T) {
	quiet := strings.Repeat("2026-03-01T10:00:00Z an application says something of its own\n", 10_000)
	text := strings.Repeat(quiet+"a lone vote\n", 20) + strings.Repeat("one vote of many\n", 20*batchLines)
	path := filepath.Join(t.TempDir(), "log")
	plain, ahead := openText(t, path, []byte(text)), openText(t, path, []byte(text))
	plain.Skim(Skim{Words: votes{}})
	ahead.Skim(Skim{Words: votes{}})
	ahead.ReadAhead(func(records []Record, _ any) any {
		for i := range records {
			records[i].Parsed = true
		}
		return nil
	})
	parsed := map[string]int{}
	var want, got Record
	for plain.Next(&want) {
		require.True(t, ahead.Next(&got))
		if got.Parsed != nil {
			parsed[string(got.Data)]++
		}
		got.Parsed = nil
		require.Equal(t, want, got)
	}
	require.False(t, ahead.Next(&got))
	require.LessOrEqual(t, parsed["a lone vote"], 4, "only those in the batch that reaches the dense part")
	require.Greater(t, parsed["one vote of many"], 18*batchLines)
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
