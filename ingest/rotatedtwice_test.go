package ingest

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestRotatedTwiceWhileOpened: the reader is paused right after it has opened the new file, which is then rotated twice.
func TestRotatedTwiceWhileOpened(t *testing.T) {
	path := filepath.Join(t.TempDir(), "x.log")
	rotate := func(text string) {
		for _, names := range [][2]string{{".2", ".3"}, {".1", ".2"}, {"", ".1"}} {
			_ = os.Rename(path+names[0], path+names[1]) // if there is one
		}
		require.NoError(t, os.WriteFile(path, []byte(text+"\n"), 0o600))
	}
	rotate("a")
	tail, err := NewTail(path, Spot{}, nil)
	require.NoError(t, err)
	defer tail.Close()
	tail.wait = func() bool { return false }
	rotate("b")
	tail.open = func(path string) (*os.File, error) {
		f, err := os.Open(path)
		tail.open = os.Open
		rotate("c")
		rotate("d")
		return f, err
	}
	text, err := io.ReadAll(tail)
	require.NoError(t, err)
	require.Equal(t, []string{"a", "b", "c", "d"}, strings.Fields(string(text)))
}
