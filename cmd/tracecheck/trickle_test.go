package main

import (
	"io"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// TestJoinedLogsThatNeverPause: `docker compose logs -f` is checked even if its servers are never quiet.
func TestJoinedLogsThatNeverPause(t *testing.T) {
	for _, c := range []struct {
		name         string
		bytes, ticks int // so many bytes in each tick, and then the end
		live         bool
	}{
		{"a short paste", 100, 3, false},
		{"a long download", 1 << 20, 100, false},
		{"two lines a second", 100, 100, true},
		{"an endless flood", 1 << 20, 1000, true},
	} {
		p := &pipe{chunks: make(chan []byte), err: io.EOF}
		tick, chunk := make(chan time.Time), make([]byte, c.bytes)
		go func() {
			defer close(p.chunks)
			for range c.ticks {
				select {
				case p.chunks <- chunk:
					tick <- time.Time{}
				case <-t.Context().Done():
					return
				}
			}
		}()
		ended, err := p.copyUntilLive(io.Discard, tick)
		require.NoError(t, err)
		require.Equal(t, c.live, !ended, c.name)
	}
}
