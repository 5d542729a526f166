//go:build with_tla

package etcdrecorder_test

import (
	"bytes"
	"encoding/json"
	"strings"
	"sync"
	"testing"

	"go.etcd.io/raft/v3"

	"github.com/tracecheck/tracecheck"
)

// TestOneFile: 20 clusters at the same time write into one file, as tests do that share the
// logger of a program, and nothing tells them apart. That is never a violation. The report
// says what to do instead.
func TestOneFile(t *testing.T) {
	for name, numbered := range map[string]bool{"numbered lines": true, "lines without numbers": false} {
		t.Run(name, func(t *testing.T) {
			trace := &oneFile{numbered: numbered}
			var clusters sync.WaitGroup
			for range 20 {
				clusters.Go(func() {
					c := newLockstep(t, trace)
					c.replicate(5)
					c.start(2) // again, after a crash
					c.replicate(5)
				})
			}
			clusters.Wait()
			report, err := tracecheck.Check(&trace.lines, tracecheck.Options{})
			if err != nil {
				t.Fatal(err)
			}
			if err = report.Err(); err == nil {
				t.Fatal("it conforms")
			}
			said := err.Error()
			if strings.Contains("\n"+said, "\nviolation") || !strings.Contains(said, "\ninconclusive: ") ||
				!strings.Contains(said, "use one file per test or cluster") {
				t.Errorf("it says:\n%s", said)
			}
		})
	}
}

// oneFile is a logger that all servers of all tests share.
type oneFile struct {
	mu       sync.Mutex
	numbered bool
	written  int
	lines    bytes.Buffer
}

func (f *oneFile) TraceEvent(e *raft.TracingEvent) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.written++
	line := map[string]any{"tag": "trace", "event": e}
	if f.numbered {
		line["seq"] = f.written
	}
	_ = json.NewEncoder(&f.lines).Encode(line)
}
