package roster

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
)

// TestFree: the first lines of a file are the same after they were freed, also after a survey of the whole file.
func TestFree(t *testing.T) {
	l := Read(ingest.File{Path: "../../../samples/etcd-server/kills-and-restarts/trace.log"}, nil, nil)
	require.NoError(t, l.Err)
	whole := string(l.head)
	require.Equal(t, 10, l.Free(10))
	l.read(func() bool { return false }, l.skim)
	require.Empty(t, l.head)
	require.False(t, l.Empty())
	require.Equal(t, whole, string(l.firstLines()))
}

// TestDigestOfSurvey: after a survey to the end of a long log, its check gets the lines without a search.
func TestDigestOfSurvey(t *testing.T) {
	text, err := os.ReadFile("../../../samples/etcd-server/kills-and-restarts/trace.log")
	require.NoError(t, err)
	quiet := `{"level":"info","ts":"2027-03-01T10:00:00Z","msg":"` + strings.Repeat("old ", 50) + "\"}\n"
	text = append(text, strings.Repeat(quiet, 20_000)...)
	file := ingest.File{Path: filepath.Join(t.TempDir(), "n1.log")}
	require.NoError(t, os.WriteFile(file.Path, text, 0o644))
	src, err := file.Open(0)
	require.NoError(t, err)
	l := Read(file.AsSeen(src), nil, nil)
	require.NoError(t, src.Close())
	l.Room = new(atomic.Int64)
	l.Room.Store(1 << 20)
	require.True(t, l.readAll())

	require.NoError(t, os.WriteFile(file.Path, bytes.ReplaceAll(text, []byte("old "), []byte("new ")), 0o644))
	src, err = l.Open(0)
	require.NoError(t, err)
	defer src.Close()
	d := decode.New(l.Adapter, &spec.Groups{}, "", "n1", nil)
	src.Skim(d.Skimming(decode.SignOfLife))
	var rec, last ingest.Record
	for src.Next(&rec) {
		last = rec
	}
	require.Contains(t, string(last.Data), "old ")
	require.EqualValues(t, bytes.Count(text, []byte("\n")), src.Lines())
}

// TestDroppedLines: a live log that has dropped lines reads them again from its file.
func TestDroppedLines(t *testing.T) {
	const path = "../../../samples/etcd-server/kills-and-restarts/trace.log"
	whole := Read(ingest.File{Path: path}, nil, nil)
	live := Follow(path, "", whole.Adapter, nil, func() [][]byte { return nil })
	lines := len(slices.Collect(whole.records))
	require.Less(t, len(slices.Collect(live.records)), lines)
	live.ReadableAt(path)
	require.Equal(t, lines, len(slices.Collect(live.records)))
}
