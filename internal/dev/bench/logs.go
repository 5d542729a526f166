package main

import (
	"bufio"
	"fmt"
	"io"
	"iter"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/klauspost/compress/gzip"
)

// form is how the lines of a cluster reach the disk.
type form struct {
	joined bool // all servers are in one file
	packed bool
	// wrap writes a line of a server, which is counted from 1. It may be nil.
	wrap func(w *bufio.Writer, server int, line []byte, at time.Time)
}

const micros = "2006-01-02T15:04:05.000000"

var (
	plain   = form{}
	joined  = form{joined: true}
	gzipped = form{packed: true}
	cri     = form{wrap: func(w *bufio.Writer, _ int, line []byte, at time.Time) {
		fmt.Fprintf(w, "%s000Z stderr F %s\n", at.Format(micros), line)
	}}
	docker = form{wrap: func(w *bufio.Writer, _ int, line []byte, at time.Time) {
		fmt.Fprintf(w, `{"log":"%s\n","stream":"stderr","time":"%s000Z"}`+"\n", quoter.Replace(string(line)), at.Format(micros))
	}}
	compose = form{joined: true, wrap: func(w *bufio.Writer, server int, line []byte, _ time.Time) {
		fmt.Fprintf(w, "n%d-1  | %s\n", server, line)
	}}
	journal = form{joined: true, wrap: func(w *bufio.Writer, server int, line []byte, at time.Time) {
		fmt.Fprintf(w, "%s+00:00 n%d server[70%d]: %s\n", at.Format(micros), server, server, line)
	}}

	quoter = strings.NewReplacer(`\`, `\\`, `"`, `\"`)
)

// othersPerLine is how many other lines a log has for each one about consensus.
const othersPerLine = 99

// lines yields the lines of the first servers of a system, without end.
func (s *system) lines(servers, othersPerLine int, random *rand.Rand) iter.Seq[logged] {
	var others []string
	for _, other := range s.others {
		for range other.share {
			others = append(others, other.text)
		}
	}
	return func(yield func(logged) bool) {
		round := s.start
		for n := 0; ; n++ {
			count := 0
			for _, line := range append(round, s.election(n)...) {
				if line.server >= servers {
					continue
				}
				count++
				if !yield(line) {
					return
				}
			}
			for i := range count * othersPerLine {
				if !yield(logged{i % servers, others[random.IntN(len(others))]}) {
					return
				}
			}
			round = nil
		}
	}
}

// fill appends a line with its placeholders replaced.
func (s *system) fill(line []byte, text string, at time.Time, number int, random *rand.Rand) []byte {
	for {
		before, rest, found := strings.Cut(text, "@")
		line = append(line, before...)
		if !found || rest == "" {
			return line
		}
		switch rest[0] {
		case 'T':
			line = at.AppendFormat(line, s.layout)
		case 'N':
			line = strconv.AppendInt(line, int64(number), 10)
		case 'R':
			line = strconv.AppendInt(line, random.Int64N(1<<16), 10)
		case 'I':
			line = fmt.Appendf(line, "%016x%016x", random.Uint64(), random.Uint64())
		default:
			line = append(line, '@', rest[0])
		}
		text = rest[1:]
	}
}

// output is a file that is being written. It counts its bytes before they are compressed.
type output struct {
	*bufio.Writer
	to      io.Writer
	closers []io.Closer
	size    *int
}

func create(path string, packed bool, size *int) *output {
	if packed {
		path += ".gz"
	}
	f := must(os.Create(path))
	o := &output{to: f, closers: []io.Closer{f}, size: size}
	if packed {
		z := gzip.NewWriter(f)
		o.to, o.closers = z, []io.Closer{z, f}
	}
	o.Writer = bufio.NewWriterSize(writerFunc(o.count), 64<<10)
	return o
}

type writerFunc func([]byte) (int, error)

func (f writerFunc) Write(p []byte) (int, error) { return f(p) }

func (o *output) count(p []byte) (int, error) {
	*o.size += len(p)
	return o.to.Write(p)
}

func (o *output) close() {
	must(0, o.Flush())
	for _, c := range o.closers {
		must(0, c.Close())
	}
}

// logs returns the maker of an input: the logs of a system, at 100 lines a second.
func logs(newSystem func() *system, servers int, f form) maker {
	return func(folder string, size int) []string {
		files, written := make([]*output, servers), 0
		if f.joined {
			files = files[:1]
		}
		for i := range files {
			files[i] = create(filepath.Join(folder, fmt.Sprintf("n%d.log", i+1)), f.packed, &written)
			defer files[i].close()
		}
		s, random := newSystem(), rand.New(rand.NewPCG(1, 1))
		at, number := time.Date(2026, 12, 1, 5, 38, 28, 0, time.UTC), 1000
		var line []byte
		for l := range s.lines(servers, othersPerLine, random) {
			at = at.Add(10_007 * time.Microsecond)
			number++
			line = s.fill(line[:0], l.text, at, number, random)
			if w := files[l.server%len(files)].Writer; f.wrap != nil {
				f.wrap(w, l.server+1, line, at)
			} else {
				w.Write(append(line, '\n')) // Flush reports an error
			}
			if written >= size {
				break
			}
		}
		return nil
	}
}
