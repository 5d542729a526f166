package ingest

import (
	"bytes"
	"fmt"
	"io"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// votes are words for which a line with "vote" matters.
type votes struct{ byLine bool }

func (votes) Matter(line []byte) bool { return bytes.Contains(line, []byte("vote")) }
func (v votes) Suited([]byte) Words   { return v }

func (v votes) Quiet(lines []byte) int {
	if v.byLine {
		return 0
	}
	before, _, _ := bytes.Cut(lines, []byte("vote"))
	return len(before)
}

// TestSkim: every line is delivered or counted. Those that matter are delivered with the lines that follow them, and two
// delivered lines are far apart in time only if the log was silent.
func TestSkim(t *testing.T) {
	const following, every = 2, time.Second
	random := rand.New(rand.NewPCG(1, 1))
	var text []byte
	var lines []string
	var times []time.Time
	at := time.Date(2026, 3, 1, 10, 0, 0, 0, time.UTC)
	for range 20_000 {
		at = at.Add([]time.Duration{0, 1, 20, 300, -5, 10, 10, 10, 10, 1500}[random.IntN(10)] * time.Millisecond)
		line := fmt.Sprintf("%s nothing", at.Format(time.RFC3339Nano))
		if random.IntN(20) == 0 {
			line = fmt.Sprintf("%s vote", at.Format(time.RFC3339Nano))
		}
		lines, times = append(lines, line), append(times, at)
		text = append(append(text, line...), '\n')
	}

	s := openText(t, filepath.Join(t.TempDir(), "n1.log"), text)
	s.Skim(Skim{Words: votes{}, Following: following, Every: every})
	s.ReadAhead(nil)
	var rec Record
	var read, size, skipped uint64
	for s.Next(&rec) {
		before, now := int(read)-1, int(read+rec.Skipped)
		require.Equal(t, MakeRef(3, uint64(now+1)), rec.Ref)
		require.Equal(t, lines[now], string(rec.Data))
		if rec.Skipped > 0 {
			require.Less(t, times[now].Sub(times[before]), every)
			for _, line := range lines[max(0, before+1-following) : now+1] {
				require.False(t, votes{}.Matter([]byte(line)), now)
			}
		}
		read += 1 + rec.Skipped
		size += uint64(rec.Size()) + rec.SkippedBytes
		skipped += rec.Skipped
	}
	require.Equal(t, []uint64{uint64(len(lines)), uint64(len(lines)), uint64(len(text))}, []uint64{read, s.Lines(), size})
	require.Greater(t, skipped, read/4)
}

// burst is a pipe that brings some bytes at each read.
type burst struct {
	pieces []string
	waits  func() // called before each
}

func (b *burst) Read(to []byte) (int, error) {
	if b.waits(); len(b.pieces) == 0 {
		return 0, io.EOF
	}
	n := copy(to, b.pieces[0])
	b.pieces = b.pieces[1:]
	return n, nil
}

// TestSkimPipe: what has arrived is skimmed, and each whole line is delivered or counted before the reader waits for more.
func TestSkimPipe(t *testing.T) {
	const quiet = "2026-03-01T10:00:00Z nothing that is worth a look\n"
	var arrived []int // whole lines, at each read
	var counted, delivered int
	pipe := &burst{pieces: []string{strings.Repeat(quiet, 50), quiet, quiet + quiet + quiet[:30], quiet[30:] + "a vote\n" + quiet}}
	pipe.waits = func() { arrived = append(arrived, counted) }
	s := Continue(pipe, "pipe", 0)
	s.Skim(Skim{Words: votes{}})
	for rec := new(Record); s.Next(rec); delivered++ {
		counted += 1 + int(rec.Skipped)
	}
	require.Equal(t, []int{0, 50, 51, 53, 56}, arrived)
	require.Equal(t, 7, delivered)
}

// TestSweep: a search of whole buffers delivers the same records as one of single lines and as a Thinner, from a file and from a spool.
func TestSweep(t *testing.T) {
	ends := []string{
		"a vote\n", "vo\x1b[0mte\n", "nothing\r\n", "nothing\r\r\n", "nothing\rmore\n", "a\ttab\n", "12\u00b5s\n", "\xff\n", "\x00\x00\n",
		"nothing\n\n", "nothing\n\r\n", "nothing\n \t \n", "nothing\n\u00a0\n", "nothing\n\ufeff\n", "nothing\n\tat no.Time\n",
		strings.Repeat("long ", searchedAtOnce/4) + "\n",
	}
	random := rand.New(rand.NewPCG(2, 2))
	var text []byte
	at := time.Date(2026, 3, 1, 10, 0, 0, 0, time.UTC)
	for range 20_000 {
		at = at.Add([]time.Duration{0, 1, 20, 10, -5, 10, 10, 10, 10, 700}[random.IntN(10)] * time.Millisecond)
		end := "nothing that is worth a look\n"
		if random.IntN(10) == 0 {
			end = ends[random.IntN(len(ends))]
		}
		text = fmt.Appendf(text, "%s %s", at.Format(time.RFC3339Nano), end)
	}
	text = append(text, "no end"...)
	sweepsAlike(t, slices.Concat([]byte(firstLine), text))

	framed := inFrames(slices.Concat([]byte(firstLine), text), random)
	require.Equal(t, "the log of a container", openText(t, filepath.Join(t.TempDir(), "0.log"), framed).Form())
	sweepsAlike(t, framed)
}

const firstLine = "2026-03-01T10:00:00Z it is text\n"

// inFrames returns a log as a container runtime writes it. A few lines are cut in two, lack a time, or have no frame.
func inFrames(text []byte, random *rand.Rand) (framed []byte) {
	at := time.Date(2026, 3, 1, 10, 0, 0, 0, time.UTC)
	add := func(tag string, line []byte) {
		at = at.Add(time.Millisecond)
		framed = fmt.Appendf(framed, "%s %s %s", at.Format(time.RFC3339Nano), tag, line)
	}
	for line := range bytes.Lines(text) {
		switch cut := max(len(line)-3, 0); random.IntN(100) { // that is within "vote"
		case 0:
			add("stderr P", slices.Concat(line[:cut], []byte("\n")))
			add("stdout F", []byte(firstLine))
			add("stderr F", line[cut:])
		case 1:
			add("stderr F", []byte("a line that gets the time of its frame\n"))
		case 2:
			framed = append(framed, line...)
		default:
			add("stderr F", line)
		}
	}
	return framed
}

func FuzzSweep(f *testing.F) {
	f.Add([]byte("2026-03-01T10:00:00.1Z a\n2026-03-01T10:00:00.2Z b\r\n2026-03-01T10:00:00.3Z\tc\n2026-03-01T10:00:02Z d\n\n e\n vote\n f\n g\n"))
	f.Fuzz(func(t *testing.T, text []byte) { sweepsAlike(t, slices.Concat([]byte(firstLine), text)) })
}

// thinned returns what a Thinner delivers of all lines of a log.
func thinned(s *Source, how Skim) (records []Record) {
	s.settle()
	t := s.Thinner(nil)
	log := t.Log(how, func(rec *Record) {
		records = append(records, *rec)
		records[len(records)-1].Data = bytes.Clone(rec.Data)
	})
	log.following = 0 // no line comes before these
	for rec := new(Record); s.Next(rec); t.Sweep() {
		log.Add(rec)
	}
	t.Flush()
	return records
}

func sweepsAlike(t *testing.T, text []byte) {
	path := filepath.Join(t.TempDir(), "n1.log")
	open := func(spooled bool) *Source {
		s := openText(t, path, text)
		if spooled {
			s = s.reversed().reversed()
		}
		return s
	}
	read := func(how Skim, spooled bool) (records []Record) {
		s := open(spooled)
		s.Skim(how)
		var rec Record
		for s.Next(&rec) {
			kept := rec
			kept.Data = bytes.Clone(rec.Data)
			records = append(records, kept)
		}
		return records
	}
	for _, spooled := range []bool{false, true} {
		for _, every := range []time.Duration{0, time.Second, -time.Second} {
			want := read(Skim{Words: votes{byLine: true}, Following: 1, Every: every}, spooled)
			require.Equal(t, want, thinned(open(spooled), Skim{Words: votes{}, Following: 1, Every: every}))
			got := read(Skim{Words: votes{}, Following: 1, Every: every}, spooled)
			require.Len(t, got, len(want))
			for i := range want {
				require.Equal(t, want[i], got[i])
			}
		}
	}
}

func TestHasControls(t *testing.T) {
	for c := range 256 {
		for at := range 19 {
			line := []byte("a\tline of \xc2\xb5s\ttext.")
			line[at] = byte(c)
			require.Equal(t, c < ' ' && c != '\t', hasControls(line), "%q", line)
		}
	}
}
