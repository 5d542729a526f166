package ingest

import (
	"io"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// TestRotationAtBadMoments: a file may be copied and truncated before its first byte is read.
// Every line must still come exactly once. Each case begins when line 1 has been read.
func TestRotationAtBadMoments(t *testing.T) {
	rotate := func(r *rotation, to, then string) {
		r.copyTruncate(to)
		require.NoError(r.t, os.WriteFile(r.path, []byte(then), 0o644))
	}
	for name, play := range map[string]func(r *rotation, readOnce, readAll func()){
		"while the copy before it is read": func(r *rotation, readOnce, _ func()) {
			rotate(r, "-20260101", "3\n")
			readOnce()
			rotate(r, "-20260102", "4\n")
		},
		"after it was last seen empty": func(r *rotation, _, readAll func()) {
			rotate(r, "-20260101", "")
			r.clock = r.clock.Add(time.Minute)
			readAll()
			require.NoError(r.t, os.WriteFile(r.path, []byte("3\n"), 0o644))
			rotate(r, "-20260102", "4\n")
		},
		"between its copy and its truncation": func(r *rotation, _, readAll func()) {
			rotate(r, "-20260101", "3\n")
			require.NoError(r.t, os.WriteFile(r.path+"-20260102", []byte("3\n"), 0o644))
			readAll()
			rotate(r, "-20260102", "4\n")
		},
		"while its copy is still empty": func(r *rotation, readOnce, _ func()) {
			rotate(r, "-20260101", "3\n")
			require.NoError(r.t, os.WriteFile(r.path+"-20260102", nil, 0o644))
			readOnce()
			rotate(r, "-20260102", "4\n")
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRotation(t)
			r.write("1\n")
			tail, err := NewTail(r.path, Spot{}, nil)
			require.NoError(t, err)
			defer tail.Close()
			tail.wait, tail.now = func() bool { return false }, func() time.Time { return r.clock }
			var got strings.Builder
			readAll := func() { io.Copy(&got, tail) }
			readAll()
			r.write("2\n")
			play(r, func() { io.CopyN(&got, tail, 2) }, readAll)
			readAll()
			require.Equal(t, []string{"1", "2", "3", "4"}, strings.Fields(got.String()))
		})
	}
}
