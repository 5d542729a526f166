package ingest

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// everyTenth keeps the lines whose number ends in 0.
type everyTenth struct{}

func (everyTenth) Keep(line []byte, _ bool) bool { return bytes.HasSuffix(line, []byte("0")) }

// TestDigest: the second reader gets the records that it would have found itself. To show where they come from, the file is changed
// after the first reading.
func TestDigest(t *testing.T) {
	var text []byte
	at := time.Date(2026, 3, 1, 10, 0, 0, 0, time.UTC)
	for i := range 3000 {
		what := "nothing"
		if i%500 == 7 {
			what = "a vote"
		}
		text = fmt.Appendf(text, "%s old %s %d\n", at.Add(time.Duration(i)*10*time.Millisecond).Format(time.RFC3339Nano), what, i)
	}
	changed := bytes.ReplaceAll(text, []byte("old"), []byte("new"))
	how := Skim{Words: votes{}, Following: 1, Every: time.Second, Keeper: everyTenth{}}
	finer := how
	finer.Every /= 2

	for name, c := range map[string]struct {
		room         int64
		lines        int // that the first reader takes
		then         Skim
		now          []byte
		isFromDigest bool
	}{
		"the same skimming":    {1 << 20, 1e6, how, changed, true},
		"no room":              {1 << 10, 1e6, how, changed, false},
		"a reader that stops":  {1 << 20, 5, how, changed, false},
		"more lines are asked": {1 << 20, 1e6, finer, changed, false},
		"the file has grown":   {1 << 20, 1e6, how, append(bytes.Clone(changed), "a vote\n"...), false},
	} {
		t.Run(name, func(t *testing.T) {
			file := File{Path: filepath.Join(t.TempDir(), "n1.log"), plain: true}
			require.NoError(t, os.WriteFile(file.Path, text, 0o644))
			want := skimmedFile(t, file, c.then)

			var room atomic.Int64
			room.Store(c.room)
			first, err := file.Open(0)
			require.NoError(t, err)
			first.Digest(how, &room)
			for i := 0; i < c.lines && first.Next(new(Record)); i++ {
			}
			digested := file.WithDigestOf(first)
			require.NoError(t, first.Close())
			require.GreaterOrEqual(t, room.Load(), int64(0), "a digest that is too large gives its room back")

			require.NoError(t, os.WriteFile(file.Path, c.now, 0o644))
			if !c.isFromDigest {
				want = skimmedFile(t, file, c.then)
			}
			for range 2 {
				require.Equal(t, want, skimmedFile(t, digested, c.then))
			}
		})
	}
}

// skimmedFile describes the records of a file that is opened as source 3, and what the source says after them.
func skimmedFile(t *testing.T, f File, how Skim) (all []string) {
	s, err := f.Open(3)
	require.NoError(t, err)
	s.Skim(how)
	s.ReadAhead(nil)
	for rec := new(Record); s.Next(rec); {
		all = append(all, fmt.Sprintln(rec.Ref, string(rec.Data), rec.Quiet, rec.Skipped, rec.SkippedBytes, rec.Kept.lines(), s.Lines()))
	}
	all = append(all, fmt.Sprint(s.Offset(), s.Err()))
	require.NoError(t, s.Close())
	return all
}
