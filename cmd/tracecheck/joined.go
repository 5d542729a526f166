package main

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/report"
)

// joined is standard input with the logs of several servers, as `docker compose logs` prints them.
type joined struct {
	jobs []*check.Job  // if it has ended: the logs of each server, put into one order
	note string        // why they are not one cluster; may be empty
	live io.Reader     // if it has not ended: all of it, to be checked as it arrives
	join *ingest.Joint // how the prefixes name the servers; nil for a single log
	file *os.File      // the temporary copy; may be nil
}

// A finished log arrives fast and without pauses. A live one pauses, or trickles in if its servers are never quiet.
// These count ticks, so that one stall of this process does not look like a pause.
const (
	liveTick     = 500 * time.Millisecond
	pauseTicks   = 4
	trickleTicks = 20
	trickleBytes = 64 << 10 // in one tick
	spoolTicks   = 240      // even the fastest input is live after two minutes, so that it cannot fill the disk
)

// joinedInput copies joined logs from standard input to a file, because their lines can only be ordered
// once all have arrived. If the input slows down, as `docker compose logs -f` does, it sets live instead of
// jobs. For any other input it sets neither.
func joinedInput(in *interrupt, c *cobra.Command, o check.Options) (*joined, error) {
	j := &joined{}
	in.listen()
	stdin := bufio.NewReaderSize(c.InOrStdin(), 64<<10)
	c.SetIn(stdin)
	if j.join = severalServers(stdin); j.join == nil {
		return j, nil
	}
	file, err := os.CreateTemp("", "tracecheck-*.log")
	if err != nil {
		return j, err
	}
	j.file = file
	rest := in.stdin(stdin)
	ticker := time.NewTicker(liveTick)
	defer ticker.Stop()
	ended, err := rest.copyUntilLive(file, ticker.C)
	if err != nil {
		return j, err
	}
	if ended {
		if j.jobs, j.note = check.Joined(file.Name(), "<stdin>", o); j.jobs != nil {
			return j, nil
		}
	}
	if _, err = file.Seek(0, io.SeekStart); err != nil {
		return j, err
	}
	all := io.MultiReader(file, rest)
	if ended {
		c.SetIn(all)
	} else {
		j.live = all
	}
	return j, nil
}

func (j *joined) close() {
	if j.file != nil {
		j.file.Close()
		os.Remove(j.file.Name())
	}
}

// copyUntilLive copies from the pipe until it ends, is interrupted, or turns out to be live.
func (p *pipe) copyUntilLive(w io.Writer, tick <-chan time.Time) (ended bool, err error) {
	var ticks, paused, trickled, arrived int
	for paused < pauseTicks && trickled < trickleTicks && ticks < spoolTicks {
		switch chunk, err := p.await(tick); {
		case err == io.EOF:
			return true, nil
		case err != nil:
			return true, err
		case chunk == nil:
			ticks, paused, trickled, arrived = ticks+1, paused+1, trickled+1, 0
		default:
			if _, err := w.Write(chunk); err != nil {
				return false, err
			}
			if paused, arrived = 0, arrived+len(chunk); arrived > trickleBytes {
				trickled = 0
			}
		}
	}
	return false, nil
}

// severalServers returns how the input was joined, or nil for the log of one server. It waits for a second
// line only if the first has a server's prefix.
func severalServers(in *bufio.Reader) *ingest.Joint {
	for more := 1; ; more = in.Buffered() + 1 {
		if _, err := in.Peek(more); err != nil {
			return nil
		}
		head, _ := in.Peek(in.Buffered())
		lines := bytes.Split(head, []byte("\n"))
		switch whole := lines[:len(lines)-1]; {
		case len(whole) > 1:
			return ingest.JointOf(whole)
		case !ingest.Prefixed(lines[0]):
			return nil
		}
	}
}

// checkJoinedLive checks live joined logs. Each server is a separate trace, because the lines cannot be ordered yet.
// Logs that no adapter reads, such as a web server's, are skipped.
func (r *checkRun) checkJoinedLive(j *joined) error {
	r.many = true
	side := r.liveChecks()
	servers := map[string]*serverPipe{}
	var left []string
	var unknown error
	err := j.join.Deal(j.live, func(l ingest.Dealt) error {
		d := servers[l.Server]
		if d == nil {
			d = &serverPipe{pipe: pipe{chunks: make(chan []byte), done: r.interrupt.ctx.Done(), turn: &side.turn}}
			servers[l.Server] = d
			side.begin(func(number int) error {
				defer func() { go d.drain() }()
				t, err := check.OpenReader(d, "<stdin> of "+l.Server, "", r.given)
				if errors.As(err, new(check.Unknown)) {
					left, unknown = append(left, l.Server), err
					return nil
				}
				if err != nil {
					return r.reportUnreadable(l.Server, number, err)
				}
				_, err = r.examine(t, r.driver(t, false, true), &d.pipe, number, false)
				return err
			})
		}
		return d.take(&l)
	})
	for _, d := range servers {
		d.err = io.EOF
		close(d.chunks)
	}
	if failed := side.wait(); failed != nil {
		return failed
	}
	if err != nil && err != io.EOF {
		r.complain(err)
	}
	switch {
	case len(r.reports) == 0 && unknown != nil:
		return r.reportUnreadable("<stdin>", 0, unknown)
	case len(left) > 0 && !r.quiet:
		slices.Sort(left)
		report.Fprintf(r.stderr, "tracecheck: skipped, because no adapter recognises them: %s\n", strings.Join(left, ", "))
	}
	return nil
}

// serverPipe carries the lines of one server out of live joined logs. It implements [ingest.Numbered].
type serverPipe struct {
	pipe
	mu      sync.Mutex
	numbers []uint64 // the original numbers of the lines in the pipe
}

// take passes on a line. It blocks until the previous one is read.
func (d *serverPipe) take(l *ingest.Dealt) error {
	d.mu.Lock()
	d.numbers = append(d.numbers, l.Number)
	d.mu.Unlock()
	select {
	case d.chunks <- l.Text:
		return nil
	case <-d.done:
		return io.EOF
	}
}

// drain discards the lines that arrive after the check has ended.
func (d *serverPipe) drain() {
	for range d.chunks {
	}
}

// NextNumber implements [ingest.Numbered].
func (d *serverPipe) NextNumber() uint64 {
	d.mu.Lock()
	defer d.mu.Unlock()
	n := d.numbers[0]
	d.numbers = d.numbers[1:]
	return n
}
