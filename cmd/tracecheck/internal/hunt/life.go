package hunt

import (
	"bufio"
	"errors"
	"io"
	"sync/atomic"
	"time"

	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/child"
)

// life is one process of a server, from its start until it is killed or exits. A restart begins a new life. Two goroutines connect it to
// the run: feed writes to its standard input, and listen reads its standard output.
type life struct {
	child.Process
	server   *server
	ready    bool                // it has answered init
	owed     map[callID]*request // the requests that it has not answered
	held     []string            // see [run.hearHeld]
	applied  int64               // the highest index that it has printed
	leads    bool                // its last message, besides rejections, was a leader's
	damaged  bool                // it follows a power cut, lost writes or a kill in a log truncation; see [walker.exposeState]
	nextSeed uint32              // for its restart, if it loses power

	virtual      bool          // it has accepted the virtual clock
	wake         time.Duration // when it gets its next tick
	earliestWake time.Duration // is after its last tick, so that time passes

	inbox  chan []byte
	queued atomic.Int64  // the bytes in the inbox
	killed chan struct{} // closed when nothing that it prints counts any more
	ended  chan struct{} // closed when the process is gone
}

// event is a line that a server has printed, or its end.
type event struct {
	from    *life
	line    string
	tooLong bool
	exit    string // how it has ended; empty for a line
}

// Limits against a server that floods, or that does not read.
const (
	maxLine       = 16 << 20
	maxInbox      = 4096
	maxInboxBytes = 32 << 20
)

// listen passes on what the server prints, and then its end.
func (l *life) listen(events chan<- event) {
	tell := func(e event) {
		select {
		case events <- e:
		case <-l.killed:
		}
	}
	lines := bufio.NewScanner(l)
	lines.Buffer(nil, maxLine)
	for lines.Scan() {
		tell(event{from: l, line: lines.Text()})
	}
	if errors.Is(lines.Err(), bufio.ErrTooLong) {
		tell(event{from: l, tooLong: true})
		_, _ = io.Copy(io.Discard, l) // until it is killed
	}
	exit := l.Wait()
	close(l.ended)
	tell(event{from: l, exit: exit})
}

// feed writes the inbox to the server.
func (l *life) feed() {
	for {
		select {
		case line := <-l.inbox:
			_, _ = l.Write(line) // if it has ended, listen says so
			l.queued.Add(-int64(len(line)))
		case <-l.killed:
			return
		}
	}
}

func (l *life) hasRoom() bool { return len(l.inbox) < maxInbox && l.queued.Load() <= maxInboxBytes }

// put hands a line to the server, if there is room for it.
func (l *life) put(line []byte) {
	if l.hasRoom() {
		l.queued.Add(int64(len(line)))
		l.inbox <- line
	}
}

func (l *life) isKilled() bool {
	select {
	case <-l.killed:
		return true
	default:
		return false
	}
}
