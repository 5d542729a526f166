package archive

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/klauspost/compress/gzip"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

var small = Limits{Bytes: 64 << 10, Files: 8, Depth: 2}

// tarOf packs pairs of a name and a text. A text such as "-> target" makes a symbolic link.
func tarOf(t testing.TB, pairs ...string) string {
	var out bytes.Buffer
	w := tar.NewWriter(&out)
	for pair := range slices.Chunk(pairs, 2) {
		if target, ok := strings.CutPrefix(pair[1], "-> "); ok {
			require.NoError(t, w.WriteHeader(&tar.Header{Name: pair[0], Typeflag: tar.TypeSymlink, Linkname: target}))
			continue
		}
		require.NoError(t, w.WriteHeader(&tar.Header{Name: pair[0], Size: int64(len(pair[1]))}))
		_, err := io.WriteString(w, pair[1])
		require.NoError(t, err)
	}
	require.NoError(t, w.Close())
	return out.String()
}

func zipOf(t testing.TB, pairs ...string) string {
	var out bytes.Buffer
	w := zip.NewWriter(&out)
	for pair := range slices.Chunk(pairs, 2) {
		member, err := w.Create(pair[0])
		require.NoError(t, err)
		_, err = io.WriteString(member, pair[1])
		require.NoError(t, err)
	}
	require.NoError(t, w.Close())
	return out.String()
}

func gzipOf(t testing.TB, text string) string {
	var out bytes.Buffer
	w := gzip.NewWriter(&out)
	_, err := io.WriteString(w, text)
	require.NoError(t, err)
	require.NoError(t, w.Close())
	return out.String()
}

func list(t testing.TB, text string) (*Archive, error) {
	a := newArchive(small)
	t.Cleanup(func() { assert.NoError(t, a.Close()) })
	return a, a.read(io.NewSectionReader(strings.NewReader(text), 0, int64(len(text))))
}

func contents(t *testing.T, a *Archive) map[string]string {
	all := map[string]string{}
	for _, m := range a.Members {
		r, err := m.Open()
		require.NoError(t, err)
		text, err := io.ReadAll(r)
		require.NoError(t, err)
		all[m.Name] = string(text)
	}
	return all
}

func TestMembers(t *testing.T) {
	one, two := tarOf(t, "log/a", "1"), tarOf(t, "log/a", "2")
	for name, c := range map[string]struct {
		archive string
		want    map[string]string
	}{
		"joined":            {one + two, map[string]string{"log/a": "1", "log/(2)/a": "2"}},
		"joined and packed": {gzipOf(t, one) + gzipOf(t, two), map[string]string{"log/a": "1", "log/(2)/a": "2"}},
		"nested": {
			gzipOf(t, tarOf(t, "x.zip", zipOf(t, "a", "1"), "y.tgz", gzipOf(t, two), "b", "3")),
			map[string]string{"x.zip/a": "1", "y.tgz/log/a": "2", "b": "3"},
		},
		"zip in a zip":           {zipOf(t, "x.zip", zipOf(t, "a", "1")), map[string]string{"x.zip/a": "1"}},
		"names that lead out":    {tarOf(t, "../../a", "1", "/etc/b", "2"), map[string]string{"a": "1", "etc/b": "2"}},
		"names with backslashes": {zipOf(t, `..\log\a`, "1"), map[string]string{"log/a": "1"}},
	} {
		a, err := list(t, c.archive)
		require.NoError(t, err, name)
		assert.Equal(t, c.want, contents(t, a), name)
	}
}

// TestCut: an archive that ends before its end marker is an error, even between two members.
func TestCut(t *testing.T) {
	whole := tarOf(t, "a", "1", "b", strings.Repeat("2", blockSize))
	for size := blockSize; size <= len(whole)-2*blockSize; size += blockSize / 2 {
		for _, text := range []string{whole[:size], gzipOf(t, whole[:size])} {
			_, err := list(t, text)
			assert.ErrorContains(t, err, "cut off", "%d bytes", size)
		}
	}
}

func TestLimits(t *testing.T) {
	big := strings.Repeat("x", int(small.Bytes)+1)
	for _, c := range [][2]string{
		{tarOf(t, "a", big), "unpacks to more than 64 KiB"},
		{zipOf(t, "a", big), "unpacks to more than 64 KiB"},
		{gzipOf(t, tarOf(t, "a", "1")+string(make([]byte, len(big)))), "unpacks to more than 64 KiB"},
		{tarOf(t, slices.Repeat([]string{"a", "1"}, small.Files+1)...), "more than 8 files"},
		{tarOf(t, "a", zipOf(t, "b", tarOf(t, "c", "1"))), "more than 2 deep"},
	} {
		_, err := list(t, c[0])
		assert.ErrorContains(t, err, c[1])
	}
}

// TestExtract: no name and no link leads out of the folder, and a link to a missing file is listed.
func TestExtract(t *testing.T) {
	outer := t.TempDir()
	a, err := list(t, tarOf(t, "../a", "1", "up", "-> ..", "up/b", "2", "log/same", "-> ../a", "log/gone", "-> /var/log/c"))
	require.NoError(t, err)
	assert.Contains(t, a.Links, "log/gone")
	assert.NotContains(t, a.Links, "log/same")

	require.NoError(t, a.Extract(filepath.Join(outer, "inner")))
	entries, err := os.ReadDir(outer)
	require.NoError(t, err)
	assert.Len(t, entries, 1)
	assert.FileExists(t, filepath.Join(outer, "inner", "up", "b"))
}

// FuzzArchive: the members of any archive have different names inside it, and stay within the limits.
func FuzzArchive(f *testing.F) {
	f.Add(tarOf(f, "a", "1", "a", "2", "l", "-> a"))
	f.Add(gzipOf(f, tarOf(f, "x.zip", zipOf(f, "../a", "1"))))
	f.Add(zipOf(f, "a.tar", tarOf(f, "b", "1"), "..", "2"))
	f.Fuzz(func(t *testing.T, text string) {
		a, _ := list(t, text) // what comes before an error is read too
		names := map[string]bool{}
		var total int64
		for _, m := range a.Members {
			require.True(t, filepath.IsLocal(m.Name) && !names[m.Name], "%q", m.Name)
			names[m.Name] = true
			if r, err := m.Open(); err == nil {
				n, _ := io.Copy(io.Discard, r)
				total += n
			}
		}
		require.LessOrEqual(t, total, small.Bytes)
	})
}
