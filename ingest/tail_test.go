package ingest

import (
	"compress/gzip"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// rotation is a log that a test writes and rotates while it is read. Each step happens when all of the one before was read,
// so whatever a step does comes between two looks.
type rotation struct {
	t      *testing.T
	path   string
	writer *os.File
	clock  time.Time
	tail   *Tail
}

func newRotation(t *testing.T) *rotation {
	r := &rotation{t: t, path: filepath.Join(t.TempDir(), "node.log"), clock: time.Unix(0, 0)}
	r.create()
	return r
}

// create leaves the earlier files open, so that the new one gets the inode of none. It would then look like a file that was emptied.
func (r *rotation) create() {
	writer, err := os.Create(r.path)
	require.NoError(r.t, err)
	r.t.Cleanup(func() { _ = writer.Close() })
	r.writer = writer
}

func (r *rotation) write(text string) {
	_, err := r.writer.WriteString(text)
	require.NoError(r.t, err)
}

// rename is what logrotate does without further options.
func (r *rotation) rename() {
	for i := 8; i > 0; i-- {
		for _, packed := range []string{"", ".gz"} {
			_ = os.Rename(fmt.Sprintf("%s.%d%s", r.path, i, packed), fmt.Sprintf("%s.%d%s", r.path, i+1, packed)) // if there is one
		}
	}
	require.NoError(r.t, os.Rename(r.path, r.path+".1"))
	r.create()
}

// compress packs the youngest piece.
func (r *rotation) compress() {
	text, err := os.ReadFile(r.path + ".1")
	require.NoError(r.t, err)
	out, err := os.Create(r.path + ".1.gz")
	require.NoError(r.t, err)
	z := gzip.NewWriter(out)
	_, err = z.Write(text)
	require.NoError(r.t, err)
	require.NoError(r.t, z.Close())
	require.NoError(r.t, out.Close())
	require.NoError(r.t, os.Remove(r.path+".1"))
}

// copyTruncate is what logrotate does for programs that never open their log again.
func (r *rotation) copyTruncate(to string) {
	text, err := os.ReadFile(r.path)
	require.NoError(r.t, err)
	require.NoError(r.t, os.WriteFile(r.path+to, text, 0o644))
	require.NoError(r.t, os.Truncate(r.path, 0))
}

// pause lets more time pass than between two looks.
func (r *rotation) pause() { r.clock = r.clock.Add(time.Hour) }

// follow reads until there are no more steps. Lines that may be missing are a line with the reason in brackets.
func (r *rotation) follow(from Spot, steps ...func()) (got []string) {
	var err error
	r.tail, err = NewTail(r.path, from, nil)
	require.NoError(r.t, err)
	r.tail.now = func() time.Time { return r.clock }
	r.tail.looked = r.clock
	waits := 0
	r.tail.wait = func() bool { // nothing is left to read
		if waits++; waits%2 == 1 { // a look in vain
			return true
		}
		if len(steps) == 0 {
			return false
		}
		steps[0]()
		steps = steps[1:]
		return true
	}
	src, err := NewReader(r.tail, r.path, 0)
	require.NoError(r.t, err)
	var rec Record
	for src.Next(&rec) {
		if rec.Flaws&Lost != 0 {
			got = append(got, "("+strings.ReplaceAll(rec.Aside, r.path, "LOG")+")")
		} else {
			got = append(got, string(rec.Data))
		}
	}
	require.NoError(r.t, src.Err())
	require.NoError(r.t, r.tail.Close())
	return got
}

const (
	inBetween = "(lines may be missing: LOG was copied and then emptied, and what was written in between is in neither)"
	noCopy    = "(lines may be missing: LOG was emptied, and there is no copy of it)"
	isGone    = "(lines may be missing: LOG was replaced, and the old file is gone)"
)

// TestRotation: every way to rotate a log. No line is lost or read twice, and where one may be lost there is a mark.
func TestRotation(t *testing.T) {
	for name, c := range map[string]struct {
		steps func(r *rotation) []func()
		want  []string
	}{
		"grows": {func(r *rotation) []func() {
			return []func(){func() { r.write("c\n") }, func() { r.write("half a ") }, func() { r.write("line\n") }}
		}, []string{"c", "half a line"}},
		"renamed, and its writer has not noticed yet": {func(r *rotation) []func() {
			return []func(){
				func() { old := r.writer; r.rename(); _, _ = old.WriteString("late\n") },
				func() { r.write("new file\n") },
			}
		}, []string{"late", "new file"}},
		"renamed in the middle of a line": {func(r *rotation) []func() {
			return []func(){func() { r.write("cut"); r.rename(); r.write("after\n") }}
		}, []string{"cut", "after"}},
		"rotated three times between two looks": {func(r *rotation) []func() {
			return []func(){func() {
				r.pause()
				for _, s := range []string{"1", "2", "3"} {
					r.write("end of " + s + "\n")
					r.rename()
					r.write("begin after " + s + "\n")
				}
			}}
		}, []string{"end of 1", "begin after 1", "end of 2", "begin after 2", "end of 3", "begin after 3"}},
		"rotated and packed": {func(r *rotation) []func() {
			return []func(){func() {
				r.pause()
				for _, s := range []string{"1", "2"} {
					r.write("end of " + s + "\n")
					r.rename()
					r.compress()
				}
				r.write("new\n")
			}}
		}, []string{"end of 1", "end of 2", "new"}},
		"dated": {func(r *rotation) []func() {
			return []func(){func() {
				r.pause()
				for _, day := range []string{"-20261201", "-20261202"} {
					require.NoError(t, os.Rename(r.path, r.path+day))
					r.create()
					r.write("after" + day + "\n")
				}
			}}
		}, []string{"after-20261201", "after-20261202"}},
		"copied and emptied": {func(r *rotation) []func() {
			return []func(){func() {
				r.write("only in the copy\n")
				r.copyTruncate(".1")
				r.write("at the old place\n") // a writer that does not append leaves a hole
			}, func() { r.write("more\n") }}
		}, []string{"only in the copy", inBetween, "at the old place", "more"}},
		"copied, emptied, and as long as before": {func(r *rotation) []func() {
			return []func(){func() {
				r.copyTruncate("-20261201")
				_, err := r.writer.Seek(0, 0)
				require.NoError(t, err)
				r.write("another log that is longer than the one before\n")
			}}
		}, []string{inBetween, "another log that is longer than the one before"}},
		"emptied": {func(r *rotation) []func() {
			return []func(){func() {
				require.NoError(t, os.Truncate(r.path, 0))
				_, err := r.writer.Seek(0, 0)
				require.NoError(t, err)
			}, func() { r.write("x\n") }}
		}, []string{noCopy, "x"}},
		"deleted while it is read": {func(r *rotation) []func() {
			return []func(){func() {
				r.write("last\n")
				require.NoError(t, os.Remove(r.path))
				r.create()
				r.write("new\n")
			}}
		}, []string{"last", "new"}},
		"deleted while nobody reads": {func(r *rotation) []func() {
			return []func(){func() {
				r.pause()
				require.NoError(t, os.Remove(r.path))
				r.create()
				r.write("new\n")
			}}
		}, []string{isGone, "new"}},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRotation(t)
			r.write("a\nb\n")
			require.Equal(t, append([]string{"a", "b"}, c.want...), r.follow(Spot{}, c.steps(r)...))
			require.Zero(t, r.tail.Health().Behind)
		})
	}
}

// TestStartsDuringRotation: a missing log is an error only if it stays missing.
func TestStartsDuringRotation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		path := filepath.Join(t.TempDir(), "x.log")
		_, err := NewTail(path, Spot{}, nil)
		require.ErrorIs(t, err, os.ErrNotExist)

		time.AfterFunc(unseen/2, func() { _ = os.WriteFile(path, nil, 0o644) })
		tail, err := NewTail(path, Spot{}, nil)
		require.NoError(t, err)
		require.NoError(t, tail.Close())
	})
}

// TestBarred: a new file that may not be read is said at once, and read as soon as it may be.
func TestBarred(t *testing.T) {
	r := newRotation(t)
	r.write("a\n")
	got := r.follow(Spot{}, func() {
		r.rename()
		r.write("b\n")
		r.tail.open = func(path string) (*os.File, error) {
			return nil, &os.PathError{Op: "open", Path: path, Err: os.ErrPermission}
		}
	}, func() {
		require.True(t, r.tail.Health().Barred)
		r.tail.open = os.Open
	})
	require.Equal(t, []string{"a", "(lines are missing: the new file cannot be read: open LOG: permission denied)", "b"}, got)
	require.False(t, r.tail.Health().Barred)
}

// TestGoesOnWhereItWas: a place in a log is found again after it was rotated, however that was done.
func TestGoesOnWhereItWas(t *testing.T) {
	for name, c := range map[string]struct {
		meanwhile func(r *rotation)
		want      []string
	}{
		"nothing":         {func(*rotation) {}, []string{"c"}},
		"renamed":         {func(r *rotation) { r.rename(); r.write("d\n") }, []string{"c", "d"}},
		"packed":          {func(r *rotation) { r.rename(); r.compress(); r.rename(); r.write("d\n") }, []string{"c", "d"}},
		"copied, emptied": {func(r *rotation) { r.copyTruncate(".1"); r.write("d\n") }, []string{"c", inBetween, "d"}},
		"gone":            {func(r *rotation) { require.NoError(t, os.Remove(r.path)); r.create(); r.write("d\n") }, []string{isGone, "d"}},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRotation(t)
			r.write("a\nb\n")
			require.Equal(t, []string{"a", "b"}, r.follow(Spot{}))
			at := r.tail.Where(4)
			require.Equal(t, int64(4), at.Offset)
			r.write("c\n")
			c.meanwhile(r)
			require.Equal(t, c.want, r.follow(at))
		})
	}
}

// TestTailOfMany: every line of a log that is rotated again and again while it is read is delivered once and in order.
func TestTailOfMany(t *testing.T) {
	r := newRotation(t)
	const rounds, each = 50, 200
	var steps []func()
	for round := range rounds {
		steps = append(steps, func() {
			var b strings.Builder
			for i := range each {
				fmt.Fprintf(&b, "%d\n", round*each+i)
			}
			if round > 0 {
				r.rename()
			}
			r.write(b.String())
		})
	}
	got := r.follow(Spot{}, steps...)
	require.Len(t, got, rounds*each)
	for i, line := range got {
		require.Equal(t, fmt.Sprint(i), line)
	}
}

// TestTailStopsBetweenFiles: a reader that lags may stop exactly at the end of a rotated file. The next one loses nothing.
func TestTailStopsBetweenFiles(t *testing.T) {
	path, done := filepath.Join(t.TempDir(), "x.log"), make(chan struct{})
	close(done)
	rotate := func(suffix, text string) {
		require.NoError(t, os.Rename(path, path+suffix))
		require.NoError(t, os.WriteFile(path, []byte(text), 0o644))
	}
	read := func(tail *Tail) string {
		text, err := io.ReadAll(tail)
		require.NoError(t, err)
		require.NoError(t, tail.Close())
		return string(text)
	}
	require.NoError(t, os.WriteFile(path, []byte("a\n"), 0o644))
	first, err := NewTail(path, Spot{}, done)
	require.NoError(t, err)
	rotate("-20260101", "b\n")
	require.Equal(t, "a\nb\n", read(first))
	rotate("-20260102", "c\n")
	second, err := NewTail(path, first.Where(2), done)
	require.NoError(t, err)
	require.Equal(t, "b\nc\n", read(second))
}

// TestTailPausedOnEmptyFile: the reader sees the truncated log while it is empty, and then misses a whole rotation.
func TestTailPausedOnEmptyFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "x.log")
	write := func(suffix, text string) { require.NoError(t, os.WriteFile(path+suffix, []byte(text), 0o644)) }
	write("", "a\n")
	tail, err := NewTail(path, Spot{}, nil)
	require.NoError(t, err)
	defer tail.Close()
	waits := 0
	tail.now = func() time.Time { return time.Unix(1, 0) }
	tail.wait = func() bool {
		switch waits++; waits {
		case 1:
			write("-20260101", "a\n")
			write("", "")
		case 2:
			write("-20260102", "b\n")
			write("", "c\n")
		}
		return waits < 3
	}
	text, err := io.ReadAll(tail)
	require.NoError(t, err)
	require.Equal(t, "a\n\nb\n\nc\n", string(text))
}

// TestTailOfReplacedFile: rsync puts a longer version of the log in its place, whose old lines must not be read again.
func TestTailOfReplacedFile(t *testing.T) {
	r := newRotation(t)
	r.write("a\nb\n")
	replace := func(text string) func() {
		return func() {
			require.NoError(t, os.WriteFile(r.path+".part", []byte(text), 0o600))
			require.NoError(t, os.Rename(r.path+".part", r.path))
		}
	}
	require.Equal(t, []string{"a", "b", "c", "d"}, r.follow(Spot{}, replace("a\nb\nc\n"), replace("d\n")))
	require.Equal(t, [][]byte{[]byte("a\nb\nc\n"), []byte("d\n")}, r.tail.Heads())
}
