package check

import (
	"bytes"
	"flag"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

var skimLogs = flag.String("skim.logs", "", "TestSkim: a pattern for the folders of clusters, in place of the samples")

// TestSkim: a report is the same, byte for byte, whether quiet lines are passed over or decoded one by one. It fails if an
// adapter needs a line that has none of its words.
func TestSkim(t *testing.T) {
	if testing.Short() {
		t.Skip("a long search, which make test-long runs")
	}
	folders := skimmedSamples(t)
	if *skimLogs != "" {
		folders = glob(t, *skimLogs)
	}
	var read, decoded uint64
	for seed, folder := range folders {
		stirred := t.TempDir()
		files := stir(t, folder, stirred, rand.New(rand.NewPCG(uint64(seed), 0)))
		file := files[seed%len(files)]
		sources := []Source{{Path: stirred}, {Path: file}}
		if seed%3 == 0 {
			sources = append(sources, arriving(t, file))
		}
		for _, source := range sources {
			whole := readWith(t, source, Watcher{Line: func(*ingest.Record) error { return nil }})
			skimmed := readWith(t, source, Watcher{})
			if skimmed.text != whole.text {
				assert.Equal(t, strings.Split(whole.text, "\n"), strings.Split(skimmed.text, "\n"), folder)
			}
			read, decoded = read+skimmed.lines, decoded+skimmed.decoded
		}
	}
	require.Less(t, decoded, read*9/10, "lines are passed over")
}

// arriving returns a file as a live log that can be read only once.
func arriving(t *testing.T, path string) Source {
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	open := func() (*ingest.Source, error) {
		return ingest.NewReader(iotest.HalfReader(bytes.NewReader(text)), path, 0)
	}
	return Source{Name: path, Open: open, Live: true}
}

// skimmedSamples returns the folders of the samples whose adapters skim.
func skimmedSamples(t *testing.T) (folders []string) {
	for _, a := range Adapters() {
		if _, skims := a.New(&spec.Groups{}).(adapters.Skimmed); skims {
			folders = append(folders, glob(t, "../samples/"+a.Name+"/*/want.txt")...)
		}
	}
	for i := range folders {
		folders[i] = filepath.Dir(folders[i])
	}
	return folders
}

// stir copies the logs of a folder, with blank, repeated and invalid lines, and with some in CRLF. It returns the copies.
func stir(t *testing.T, from, to string, random *rand.Rand) (files []string) {
	require.NoError(t, filepath.WalkDir(from, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !strings.Contains(entry.Name(), ".log") || entry.IsDir() {
			return err
		}
		src, err := ingest.Open(path, 0)
		require.NoError(t, err)
		var text []byte
		require.NoError(t, Each(src, func(line []byte) { text = append(text, stirred(line, random)...) }))
		copied := filepath.Join(to, strings.TrimSuffix(strings.TrimPrefix(path, filepath.Clean(from)), ".gz"))
		files = append(files, copied)
		require.NoError(t, os.MkdirAll(filepath.Dir(copied), 0o755))
		return os.WriteFile(copied, text, 0o644)
	}))
	require.NotEmpty(t, files, from)
	return files
}

func stirred(line []byte, random *rand.Rand) []byte {
	ended := slices.Concat(line, []byte("\n"))
	switch random.IntN(60) {
	case 0:
		return append(ended, '\n')
	case 1:
		return slices.Concat(line, []byte("\r\n"))
	case 2:
		return append(ended, "a line with a byte that is not text: \xff\n"...)
	case 3, 4:
		return bytes.Repeat(ended, 2+random.IntN(4))
	}
	return ended
}

// outcome is all that a check has reported, and how many lines went through the adapter.
type outcome struct {
	text           string
	lines, decoded uint64
}

func readWith(t *testing.T, source Source, w Watcher) (o outcome) {
	b, err := Gather(t.Context(), []Source{source}, Options{Serial: true})
	require.NoError(t, err)
	defer b.Close()
	var decoded uint64 // in the latest pass
	w.After = func() { decoded++ }
	var text strings.Builder
	for results, err := range b.Run(t.Context(), func(p Pass) { decoded = 0; p.Watch(w) }) {
		require.NoError(t, err)
		r := results[0].Report
		// The message that fills a log is found by an estimate, which depends on the lines that were passed over.
		r.Unexplained = slices.DeleteFunc(r.Unexplained, func(u report.Unexplained) bool { return u.Level == "info" })
		require.NoError(t, report.JSON(&text, []*report.Report{r}))
		require.NoError(t, report.Summary(&text, r, report.TextOptions{}))
		o.lines += r.Lines.Read
		o.decoded += min(decoded, r.Lines.Read)
	}
	o.text = text.String()
	return o
}

// TestSparseLogIsSkimmed: routine lines that lie seconds apart are passed over too, and still date a crash. The new process writes
// some of them before it says that it starts.
func TestSparseLogIsSkimmed(t *testing.T) {
	var text []byte
	at := time.Date(2026, 3, 1, 10, 0, 0, 0, time.UTC)
	write := func(lines int, pause time.Duration, message string) {
		for range lines {
			at = at.Add(pause)
			text = fmt.Appendf(text, `{"level":"info","ts":%q,"caller":"etcdserver/server.go:1","msg":%q}`+"\n", at.Format(time.RFC3339Nano), message)
		}
	}
	for range 2 {
		write(1, time.Hour, "compact tree index")
		write(5, time.Millisecond, "compact tree index")
		write(1, time.Millisecond, "starting an etcd server")
		write(1, time.Millisecond, "1abae318bc589329 became follower at term 2")
		write(3000, 2*time.Second, "compact tree index")
	}
	path := filepath.Join(t.TempDir(), "n1.log")
	require.NoError(t, os.WriteFile(path, text, 0o600))

	whole := readWith(t, Source{Path: path}, Watcher{Line: func(*ingest.Record) error { return nil }})
	skimmed := readWith(t, Source{Path: path}, Watcher{})
	require.Contains(t, skimmed.text, "line 3008 its last line")
	require.Equal(t, whole.text, skimmed.text)
	require.Less(t, skimmed.decoded, skimmed.lines/20)
}
