package huntserver_test

import (
	"strings"
	"testing"
	"time"

	"github.com/tracecheck/tracecheck/huntserver"
)

// This server needs export_test.go, so it cannot stand in example_test.go, which the test of the installation runs alone.
func init() {
	servers["polls the time"] = func() huntserver.Server {
		return huntserver.Server{Start: func(*huntserver.Node) {}, Propose: func([]byte) bool {
			huntserver.Overdue.Store(true)
			for end := time.Now().Add(time.Millisecond); time.Now().Before(end); {
			}
			return true
		}}
	}
}

func TestPollingIsExplained(t *testing.T) {
	if testing.Short() {
		t.Skip("the server spins for three seconds; make test-long runs it")
	}
	why := start(t, "polls the time", "virtual").give(0, "c1", `{"type":"read","msg_id":1}`, "a loop that polls the time")
	if !strings.Contains(why, "watchdog_test.go:") {
		t.Fatalf("%s does not name the place", why)
	}
}
