package checkpoint

import (
	"io"
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOpenRemovesUnfinishedSaves(t *testing.T) {
	f := folder(t)
	save(t, open(t, f, form), 10, State{"a", 9, []byte("a at 9")})
	ours, others := f.path(3, "state/1234.part"), []string{f.path(3, "notes.part"), f.path(4, "state/1234.part")}
	for _, path := range append(others, ours) {
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o755))
		require.NoError(t, os.WriteFile(path, []byte("half"), 0o644))
	}
	require.Equal(t, []string{"a"}, open(t, f, form).Keys())
	require.NoFileExists(t, ours)
	for _, path := range others {
		require.FileExists(t, path)
	}
}

func TestSaveOutlivesTheStartOfAnotherProcess(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("Windows removes no open file")
	}
	f, tries := folder(t), 0
	require.NoError(t, open(t, f, form).SaveFrom("a", 9, func(w io.Writer) error {
		if tries++; tries == 1 {
			open(t, f, form)
		}
		_, err := io.WriteString(w, "a at 9")
		return err
	}))
	require.Equal(t, 2, tries)
	require.Equal(t, map[string]State{"a": {"a", 9, []byte("a at 9")}}, all(t, open(t, f, form)))
}
