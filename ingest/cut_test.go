package ingest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestCutsAmong(t *testing.T) {
	line := "2026-03-01T10:00:00Z a line of a log\n"
	text := strings.Repeat(line, 80)
	for name, c := range map[string]struct {
		files map[string]string
		want  string // the name of the whole; empty if the files are no pieces
	}{
		"split -b":              {map[string]string{"xaz": text[:778], "xba": text[778:1556], "xbb": text[1556:1600]}, "x"},
		"two pieces":            {map[string]string{"n1.log.00": text[:2000], "n1.log.01": text[2000:]}, "n1.log"},
		"a suffix":              {map[string]string{"n1-aa.log": text[:2000], "n1-ab.log": text[2000:]}, "n1.log"},
		"split -l":              {map[string]string{"xaa": line, "xab": line, "xac": line}, ""},
		"servers of one size":   {map[string]string{"n01": line[:30], "n02": line[:30], "n03": line[:30]}, ""},
		"a longer log":          {map[string]string{"n01": text[:778], "n02": "other"}, ""},
		"logrotate counts down": {map[string]string{"log.1": text[:2000], "log.2": text[2000:]}, ""},
	} {
		folder := t.TempDir()
		var files []File
		for file, text := range c.files {
			files = append(files, File{Path: filepath.Join(folder, file)})
			require.NoError(t, os.WriteFile(filepath.Join(folder, file), []byte(text), 0o644))
		}
		cuts := CutsAmong(files)
		if c.want == "" {
			assert.Empty(t, cuts, name)
			continue
		}
		require.Len(t, cuts, 1, name)
		assert.Equal(t, filepath.Join(folder, c.want), cuts[0].Path, name)
		var whole strings.Builder
		require.NoError(t, cuts[0].Join(&whole))
		assert.Len(t, cuts[0].Pieces, len(c.files), name)
		assert.True(t, strings.HasPrefix(text, whole.String()), name)
	}
}
