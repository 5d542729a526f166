package main

import (
	"archive/tar"
	"compress/gzip"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestPublishedBugs checks the recordings of docs/bugs.md. Each bug must be reported for the kinds of evidence that its
// found-in.txt names, and for no others, so that the page stays true. Nothing may be reported for a fixed release.
func TestPublishedBugs(t *testing.T) {
	archives, err := filepath.Glob("../../samples/bugs/*/*.tar.gz")
	require.NoError(t, err)
	require.NotEmpty(t, archives)
	for _, archive := range archives {
		bug, side := filepath.Dir(archive), strings.TrimSuffix(filepath.Base(archive), ".tar.gz")
		t.Run(filepath.Base(bug)+"/"+side, func(t *testing.T) {
			var want, found []string
			if side == "affected" {
				text, err := os.ReadFile(filepath.Join(bug, "found-in.txt"))
				require.NoError(t, err)
				want = strings.Fields(string(text))
			}
			t.Chdir(unpackRecording(t, archive))
			// A run that restores a backup is a loss with any release, which says nothing of the bug.
			args := []string{"check", "--fail-on", "loss"}
			truth, err := os.ReadFile("truth.txt")
			require.NoError(t, err)
			if strings.Contains(string(truth), "restore a backup") {
				args = args[:1]
			}
			kinds, err := os.ReadDir(".")
			require.NoError(t, err)
			for _, kind := range kinds {
				if !kind.IsDir() {
					continue
				}
				out, summary, code := tracecheck(t, append(args, kind.Name())...)
				require.Contains(t, []int{0, 1, 4}, code, summary)
				if code == 1 {
					found = append(found, kind.Name())
					t.Log(out, summary)
				}
			}
			assert.ElementsMatch(t, want, found)
		})
	}
}

// unpackRecording returns a temporary folder with the files of the archive.
func unpackRecording(t *testing.T, archive string) string {
	file, err := os.Open(archive)
	require.NoError(t, err)
	defer file.Close()
	unzipped, err := gzip.NewReader(file)
	require.NoError(t, err)
	folder := t.TempDir()
	for files := tar.NewReader(unzipped); ; {
		header, err := files.Next()
		if err == io.EOF {
			return folder
		}
		require.NoError(t, err)
		data, err := io.ReadAll(files)
		require.NoError(t, err)
		path := filepath.Join(folder, header.Name)
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o755))
		require.NoError(t, os.WriteFile(path, data, 0o644))
	}
}

// TestStatusAndHistoryAreOneFault: the client's wrong answer came from the member that differs, or from one of the others.
func TestStatusAndHistoryAreOneFault(t *testing.T) {
	for _, bug := range []string{"nats-7549", "nats-7760"} {
		stdout, _, _ := tracecheck(t, "check", "../../samples/bugs/"+bug+"/affected.tar.gz")
		require.Regexp(t, `(?s)^violation I09 .*\n  also +n\d has broken H09`, stdout)
		require.NotContains(t, stdout, "violation H09")
	}
}

func TestLostWriteIsLostData(t *testing.T) {
	_, stderr, _ := tracecheck(t, "check", "../../samples/bugs/nats-7567/affected.tar.gz")
	require.Regexp(t, `Data\s+is\s+lost\.`, stderr)
}
