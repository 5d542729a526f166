//go:build unix

package pipe

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAKilledWatcherLeavesNoCopy(t *testing.T) {
	const lines = "one\ntwo\n"
	path := filepath.Join(t.TempDir(), "stdin")
	p := New(t.Context(), strings.NewReader(lines))
	p.CopyTo(os.Create(path))
	defer p.copy.Close()
	_, err := io.ReadAll(p)
	require.NoError(t, err)
	require.NoFileExists(t, path)

	require.True(t, p.Copied())
	copied, err := os.ReadFile(p.Path())
	require.NoError(t, err)
	require.Equal(t, lines, string(copied))
}
