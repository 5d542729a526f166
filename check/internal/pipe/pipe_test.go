package pipe

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// TestWhenAPipeIsLive: a pipe is copied while it arrives at full speed. `docker compose logs -f` is checked at the
// first tick, even if its servers are never quiet.
func TestWhenAPipeIsLive(t *testing.T) {
	const joined, archive = "n1-1  | a line\n", "PK\x03\x04 and more\n"
	const native = `{"server":"n1","action":"Timeout","after":{"currentTerm":2}}` + "\n"
	for _, c := range []struct {
		name         string
		line         string
		bytes, ticks int // so many bytes in each tick, and then the end
		how          Needs
		live         bool
	}{
		{"a download", joined, 1 << 20, 20, Needs{Live: true, Alone: true, Split: true}, false},
		{"two lines a second", joined, 30, 100, Needs{Live: true, Alone: true, Split: true}, true},
		{"a slow reader of the library", joined, 30, 100, Needs{Alone: true, Split: true}, false},
		{"constants are learned from it", joined, 30, 100, Needs{Live: true, MustEnd: true, Twice: true}, false},
		{"a slow archive", archive, 30, 100, Needs{Live: true, Alone: true}, false},
		{"one long log", "a line\n", 1 << 20, 20, Needs{Alone: true}, true},
		{"a native trace from a file", native, 5 << 20, 5, Needs{Live: true, Alone: true}, false},
		{"a native trace from a busy cluster", native, 1 << 20, 20, Needs{Live: true, Alone: true}, true},
	} {
		file, err := os.Create(filepath.Join(t.TempDir(), "copy"))
		require.NoError(t, err)
		defer file.Close()
		p := &Pipe{chunks: make(chan []byte), err: io.EOF, copy: file}
		ticks, settled := make(chan time.Time), make(chan struct{})
		chunk := bytes.Repeat([]byte(c.line), c.bytes/len(c.line))
		go func() {
			defer close(p.chunks)
			for range c.ticks {
				p.chunks <- chunk
				select {
				case ticks <- time.Time{}:
				case <-settled:
				}
			}
		}()
		require.NoError(t, p.settleBy(ticks, c.how))
		close(settled)
		require.Equal(t, c.live, !p.Copied(), c.name)
		all, err := io.ReadAll(p)
		require.NoError(t, err)
		require.True(t, bytes.Equal(bytes.Repeat(chunk, c.ticks), all), "%s: no byte is lost", c.name)
	}
}
