package checkpoint

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

var form = formOf("1")

// formOf returns a form that reads no other.
func formOf(layout string) Form {
	return Form{Layout: []byte(layout), Upgrader: func([]byte) (func([]byte) ([]byte, error), error) { return nil, os.ErrInvalid }}
}

func all(t require.TestingT, p *Partition) map[string]State {
	states := map[string]State{}
	for _, key := range p.Keys() {
		s, err := p.Get(key)
		require.NoError(t, err)
		states[key] = *s
	}
	return states
}

func open(t require.TestingT, store Store, form Form) *Partition {
	p, err := Open(context.Background(), store, 3, form)
	require.NoError(t, err)
	return p
}

func save(t require.TestingT, p *Partition, next uint64, states ...State) {
	for _, s := range states {
		p.Put(s)
	}
	require.NoError(t, p.Save(next, fmt.Appendf(nil, "notes at %d", next)))
}

func folder(t testing.TB) *Folder {
	f, err := NewFolder(filepath.Join(t.TempDir(), "state"))
	require.NoError(t, err)
	return f
}

func TestGoesOn(t *testing.T) {
	f := folder(t)
	p := open(t, f, form)
	require.False(t, p.Begun)
	save(t, p, 10, State{"a", 9, []byte("a at 9")}, State{"b", 10, []byte("b at 10")})
	save(t, p, 12, State{"a", 12, []byte("a at 12")})
	p = open(t, f, form)
	require.True(t, p.Begun)
	require.Equal(t, uint64(12), p.Next)
	require.Equal(t, "notes at 12", string(p.Notes))
	require.Equal(t, map[string]State{"a": {"a", 12, []byte("a at 12")}, "b": {"b", 10, []byte("b at 10")}}, all(t, p))
	records, err := f.All(t.Context(), 3)
	require.NoError(t, err)
	require.Len(t, records, 4, "the layout, one floor, and one state for each key")
}

// TestLeftBehind: one who does not know that another has the partition goes on with it,
// in any order of what both write.
func TestLeftBehind(t *testing.T) {
	root := t.TempDir()
	n := 0
	rapid.Check(t, func(r *rapid.T) {
		n++
		f, err := NewFolder(filepath.Join(root, fmt.Sprint(n)))
		require.NoError(r, err)
		log := rapid.SliceOfN(rapid.SampledFrom([]string{"a", "b", "c"}), 1, 30).Draw(r, "keys of the records")
		var workers []*worker
		for range rapid.IntRange(1, 30).Draw(r, "steps") {
			if len(workers) == 0 || rapid.IntRange(0, 4).Draw(r, "another") == 0 {
				workers = append(workers, take(r, f, log))
				continue
			}
			w := rapid.SampledFrom(workers).Draw(r, "worker")
			if rapid.Bool().Draw(r, "save") {
				w.save(r)
			} else {
				w.read(rapid.IntRange(1, 5).Draw(r, "records"))
			}
		}
		last := take(r, f, log)
		last.read(len(log))
		want := map[string][]uint64{}
		for i, key := range log {
			want[key] = append(want[key], uint64(i))
		}
		require.Equal(r, want, last.seen)
	})
}

// worker is one who checks a partition: its state of a key is the list of the offsets of its records.
type worker struct {
	*Partition
	log     []string
	next    uint64
	seen    map[string][]uint64
	changed map[string]bool
}

func take(t require.TestingT, f *Folder, log []string) *worker {
	w := &worker{open(t, f, form), log, 0, map[string][]uint64{}, map[string]bool{}}
	for key, s := range all(t, w.Partition) {
		for _, b := range s.Frozen {
			w.seen[key] = append(w.seen[key], uint64(b))
		}
	}
	w.next = w.Next
	return w
}

func (w *worker) read(n int) {
	for ; n > 0 && w.next < uint64(len(w.log)); n-- {
		key := w.log[w.next]
		if seen := w.seen[key]; len(seen) == 0 || w.next > seen[len(seen)-1] {
			w.seen[key] = append(w.seen[key], w.next)
			w.changed[key] = true
		}
		w.next++
	}
}

func (w *worker) save(t require.TestingT) {
	var states []State
	for _, key := range slices.Sorted(maps.Keys(w.changed)) {
		var frozen []byte
		for _, at := range w.seen[key] {
			frozen = append(frozen, byte(at))
		}
		states = append(states, State{key, w.seen[key][len(w.seen[key])-1] + 1, frozen})
	}
	clear(w.changed)
	save(t, w.Partition, w.next, states...)
}

// TestOtherForm: states of another build are not taken up, and stay for it while the two run side by side. Those of a third
// go.
func TestOtherForm(t *testing.T) {
	f := folder(t)
	one, two, three := form, formOf("2"), formOf("3")
	save(t, open(t, f, one), 10, State{"a", 10, []byte("a")})
	p := open(t, f, two)
	require.False(t, p.Begun)
	require.Error(t, p.Unusable)
	require.Empty(t, all(t, p))
	save(t, p, 20, State{"a", 20, []byte("A")})
	p = open(t, f, one)
	require.Equal(t, uint64(10), p.Next)
	require.Equal(t, "a", string(all(t, p)["a"].Frozen))
	save(t, p, 30, State{"a", 30, []byte("aa")})
	require.Equal(t, uint64(20), open(t, f, two).Next)
	p = open(t, f, three)
	save(t, p, 5, State{"a", 5, []byte("3")})
	require.False(t, open(t, f, two).Begun, "the older of two others is gone")
	require.Equal(t, uint64(30), open(t, f, one).Next)
}

// TestUpgrade: a build continues from the newest states that it can read, and leaves them for their writer.
func TestUpgrade(t *testing.T) {
	f := folder(t)
	newer := Form{Layout: []byte("upper case"), Upgrader: func(layout []byte) (func([]byte) ([]byte, error), error) {
		require.Equal(t, form.Layout, layout)
		return func(old []byte) ([]byte, error) { return bytes.ToUpper(old), nil }, nil
	}}
	save(t, open(t, f, form), 10, State{"a", 9, []byte("a")}, State{"b", 10, []byte("b")})
	p := open(t, f, newer)
	require.True(t, p.Upgraded)
	save(t, p, 11, State{"a", 11, []byte("AA")})

	p = open(t, f, form)
	require.Equal(t, uint64(10), p.Next)
	save(t, p, 12, State{"a", 12, []byte("aaa")})

	p = open(t, f, newer)
	require.Equal(t, uint64(12), p.Next)
	save(t, p, 12)
	require.NoError(t, f.Remove(t.Context(), 3, []string{layouts + open(t, f, form).form}))
	require.Equal(t, map[string]State{"a": {"a", 12, []byte("AAA")}, "b": {"b", 10, []byte("B")}}, all(t, open(t, f, newer)))

	newer.Settings = []byte("other options")
	require.False(t, open(t, f, newer).Begun)
}

// TestBesideALaterBuild: a build that cannot hold one state of another goes on from its own states, and loses no key.
func TestBesideALaterBuild(t *testing.T) {
	f := folder(t)
	older := Form{Layout: []byte("older"), Upgrader: func([]byte) (func([]byte) ([]byte, error), error) {
		return func(state []byte) ([]byte, error) {
			if bytes.Contains(state, []byte("new field")) {
				return nil, os.ErrInvalid
			}
			return state, nil
		}, nil
	}}
	save(t, open(t, f, formOf("later")), 20, State{"a", 19, []byte("a at 19")}, State{"b", 20, []byte("new field")})
	p := open(t, f, older)
	require.False(t, p.Begun)
	require.ErrorIs(t, p.Unusable, errLayout)
	require.Empty(t, all(t, p))
	save(t, p, 10, State{"a", 9, []byte("a at 9")}, State{"b", 10, []byte("b at 10")})

	p = open(t, f, older)
	require.Equal(t, uint64(10), p.Next)
	require.Equal(t, map[string]State{"a": {"a", 9, []byte("a at 9")}, "b": {"b", 10, []byte("b at 10")}}, all(t, p))
	require.Empty(t, p.Damaged)
	require.Zero(t, p.LostStates())
	require.Equal(t, uint64(20), open(t, f, formOf("later")).Next)
}

func TestSpill(t *testing.T) {
	f := folder(t)
	rapid.Check(t, func(r *rapid.T) {
		p, want := open(r, f, form), map[string]State{}
		defer p.Close()
		for _, key := range rapid.SliceOf(rapid.SampledFrom([]string{"a", "b", "c"})).Draw(r, "keys") {
			want[key] = State{key, 1, rapid.SliceOfN(rapid.Byte(), 1, 500).Draw(r, "state")}
			p.Put(want[key])
			require.NoError(r, p.Spill(key))
			require.Equal(r, want, all(r, p))
		}
	})
}

func TestReportOnce(t *testing.T) {
	f, reports := folder(t), 0
	for _, build := range []Form{form, form, formOf("2")} {
		require.NoError(t, open(t, f, build).ReportOnce(7, "V01", "key", func() ([]byte, error) {
			reports++
			return []byte("{}"), nil
		}))
	}
	require.Equal(t, 1, reports)
}

// TestCutShort: what was being written when its writer was killed is nothing.
func TestCutShort(t *testing.T) {
	f := folder(t)
	save(t, open(t, f, form), 10, State{"a", 10, []byte("a")})
	require.NoError(t, os.WriteFile(filepath.Join(f.of(3), "state", "x"+unfinished), []byte("half"), 0o644))
	open(t, f, form)
}

// TestDamaged: a state that cannot be read, and a file that is none, are left aside. The key is lost until there is a new
// state of it.
func TestDamaged(t *testing.T) {
	f := folder(t)
	save(t, open(t, f, form), 10, State{"a", 10, []byte("a")}, State{"b", 10, []byte("b")})
	records, err := f.All(t.Context(), 3)
	require.NoError(t, err)
	name := records[slices.IndexFunc(records, func(r Record) bool { return strings.HasSuffix(r.Name, digest("a")) })].Name
	require.NoError(t, f.Put(t.Context(), 3, []Record{{name, []byte("garbage")}, {states + "notes.txt", nil}}))
	p := open(t, f, form)
	require.Len(t, p.Damaged, 2)
	require.Equal(t, uint64(10), p.Next)
	require.Contains(t, all(t, p), "b")
	require.True(t, p.Lost("a"))
	require.False(t, p.Lost("b"))
	save(t, p, 12, State{"a", 12, []byte("a again")})
	p = open(t, f, form)
	require.False(t, p.Lost("a"))
	require.Equal(t, "a again", string(all(t, p)["a"].Frozen))
}

func TestPieces(t *testing.T) {
	for _, size := range []int{0, 1, pieceSize, pieceSize + 1, 3 * pieceSize} {
		value := bytes.Repeat([]byte{7}, size)
		parts := map[string][]byte{}
		for _, p := range pieces("k", value) {
			require.LessOrEqual(t, p.size(), batchSize)
			parts[p.key] = p.value
		}
		require.Len(t, parts, max(1, (size+pieceSize-1)/pieceSize))
		got, whole := join("k", parts)
		require.True(t, whole)
		require.Len(t, got, size)
		if len(parts) > 1 {
			_, whole = join("k+1", parts)
			require.False(t, whole, "a piece in the middle is nothing by itself")
			delete(parts, "k+1")
			_, whole = join("k", parts)
			require.False(t, whole)
		}
	}
}

// otherStore is a store that takes only whole records.
type otherStore struct{ Store }

func writing(text string, err error) func(io.Writer) error {
	return func(w io.Writer) error {
		_, failed := io.WriteString(w, text)
		return errors.Join(err, failed)
	}
}

// TestSaveFrom: a streamed state replaces the one before it, also an unsaved one. A state that cannot be frozen leaves no trace.
func TestSaveFrom(t *testing.T) {
	for _, store := range []Store{folder(t), otherStore{folder(t)}} {
		large := strings.Repeat("a at 12 ", 100_000)
		p := open(t, store, form)
		require.NoError(t, p.SaveFrom("a", 9, writing("a at 9", nil)))
		p.Put(State{"a", 10, []byte("a at 10")})
		require.NoError(t, p.SaveFrom("a", 12, writing(large, nil)))
		require.Empty(t, p.Keys(), "nothing stays in memory")
		require.ErrorIs(t, p.SaveFrom("a", 13, writing("half of a", os.ErrInvalid)), os.ErrInvalid)

		p = open(t, store, form)
		require.Equal(t, uint64(12), p.Next)
		require.Equal(t, map[string]State{"a": {"a", 12, []byte(large)}}, all(t, p))
		records, err := store.All(t.Context(), 3)
		require.NoError(t, err)
		require.Len(t, records, 3, "the layout, the floor and the state")
	}
}

// fullDisk has room for some bytes.
type fullDisk struct{ room int }

func (d *fullDisk) Write(b []byte) (int, error) {
	if d.room -= len(b); d.room < 0 {
		return 0, &os.PathError{Op: "write", Path: "state", Err: syscall.ENOSPC}
	}
	return len(b), nil
}

// TestFullDisk: the caller can tell an error of the disk from its own, wherever in the state it occurs.
func TestFullDisk(t *testing.T) {
	noise := make([]byte, 1<<20)
	_, err := rand.NewChaCha8([32]byte{}).Read(noise)
	require.NoError(t, err)
	for _, room := range []int{0, 100, len(noise) / 2, len(noise)} {
		var ofDisk *os.PathError
		require.ErrorAs(t, packFrom(&fullDisk{room}, "a", writing(string(noise), nil)), &ofDisk, "room for %d bytes", room)
	}
}
