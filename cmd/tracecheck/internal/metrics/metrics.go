// Package metrics serves the numbers of running checks to Prometheus.
package metrics

import (
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"golang.org/x/net/netutil"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/report"
)

// Server serves the numbers of all traces. The goroutine that checks a trace publishes a snapshot every second and on
// request, so a scrape never blocks the check.
type Server struct {
	Address string // where it listens

	server *http.Server
	mu     sync.Mutex
	traces []*Trace

	unchecked map[string]bool // by log, for those that have had no trace; false once they have one
}

// Limits for clients. A scrape is one request on one connection.
const (
	maxConnections = 32
	maxScrapes     = 8 // at a time
	scrapeTime     = 10 * time.Second
)

// Serve starts the server. Port 0 picks a free port. Without a host it listens on
// loopback, because the metrics reveal the names of servers and groups.
func Serve(address string) (*Server, error) {
	if !strings.Contains(address, ":") {
		return nil, fmt.Errorf("--metrics %s: it takes :PORT or HOST:PORT, such as :9464", address)
	}
	if strings.HasPrefix(address, ":") {
		address = "127.0.0.1" + address
	}
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return nil, fmt.Errorf("--metrics: %w", err)
	}
	s := &Server{Address: listener.Addr().String(), unchecked: map[string]bool{}}
	listener = netutil.LimitListener(listener, maxConnections)
	registry := prometheus.NewRegistry()
	if err := registry.Register(s); err != nil {
		return nil, err
	}
	mux := http.NewServeMux()
	mux.Handle("/metrics", promhttp.HandlerFor(registry, promhttp.HandlerOpts{
		ErrorHandling: promhttp.ContinueOnError, MaxRequestsInFlight: maxScrapes, // one bad series must not hide the others
	}))
	s.server = &http.Server{
		Handler: mux, ReadHeaderTimeout: scrapeTime, ReadTimeout: scrapeTime, WriteTimeout: 3 * scrapeTime, IdleTimeout: 6 * scrapeTime,
		MaxHeaderBytes: 16 << 10,
	}
	go func() {
		if err := s.server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
			panic(err) // only Close should end the listener
		}
	}()
	return s, nil
}

// Close stops the server.
func (s *Server) Close() error { return s.server.Close() }

// Watcher returns the watcher that keeps the metrics of a pass current. They replace those of an earlier pass.
func (s *Server) Watcher(p check.Pass) check.Watcher {
	t := s.Add()
	return check.Watcher{
		After:     func() { t.refresh(p.Driver) },
		Withdrawn: func() { s.Remove(t) },
	}
}

// Event takes news of a log that has no trace, and so no other series.
func (s *Server) Event(log string, e check.Event) {
	s.mu.Lock()
	defer s.mu.Unlock()
	log = report.Plain(log)
	if e.Kind == check.NotChecked || e.Kind == check.Checked && s.unchecked[log] {
		s.unchecked[log] = e.Kind == check.NotChecked
	}
}

// Add adds a trace. It has no series until its first snapshot.
func (s *Server) Add() *Trace {
	t := &Trace{fresh: make(chan struct{}, 1)}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.traces = append(s.traces, t)
	return t
}

// Remove removes the series of a trace.
func (s *Server) Remove(t *Trace) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.traces = slices.DeleteFunc(s.traces, func(other *Trace) bool { return other == t })
}

// Trace holds the latest snapshot of one trace. Only the goroutine that checks the trace may call its methods.
type Trace struct {
	asked atomic.Bool // a scrape is waiting for a new snapshot
	now   atomic.Pointer[Snapshot]
	last  time.Time     // when now was made
	fresh chan struct{} // signals a new snapshot
}

// measuredEvery is the interval between snapshots.
const measuredEvery = time.Second

// Due reports whether the last snapshot is old, or a scrape is waiting.
func (t *Trace) Due() bool { return t.asked.Load() || time.Since(t.last) >= measuredEvery }

// Publish replaces the snapshot.
func (t *Trace) Publish(next *Snapshot) {
	t.last = time.Now()
	t.asked.Store(false)
	t.now.Store(next)
	select {
	case t.fresh <- struct{}{}:
	default:
	}
}

// refresh takes a snapshot of a driver if one is due.
func (t *Trace) refresh(d *check.Driver) {
	if !t.Due() {
		return
	}
	condition := d.Condition()
	if condition != nil && condition.Resuming {
		return
	}
	next := &Snapshot{trace: report.Plain(d.Report.Trace), read: time.Now()}
	next.logs, next.late = d.LiveLogs()
	next.Add(d, "")
	if condition != nil {
		next.read = condition.LastLine
	} else if was := t.now.Load(); was != nil && was.lines() == next.lines() {
		next.read = was.read
	}
	t.Publish(next)
}
