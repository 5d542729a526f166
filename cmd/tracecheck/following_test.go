package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/ask"
)

// TestFollowARunningCluster asks two synthetic servers of NATS. From the third time on, they give their last message different times.
func TestFollowARunningCluster(t *testing.T) {
	defer func(usual time.Duration) { ask.Beat = usual }(ask.Beat)
	ask.Beat = time.Millisecond // with real pauses, these rounds take minutes
	var hosts []string
	var times atomic.Int64
	in := newInterrupt()
	for n := range 2 {
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if n == 0 && r.URL.Path == "/varz" && times.Add(1) == 6 {
				in.request()
			}
			second := 0
			if times.Load() >= 3 {
				second = n
			}
			fmt.Fprintf(w, `{"server_id":"n%d","server_name":"n%[1]d","now":"2026-01-01T00:00:09Z","streams":1,"account_details":[{"stream_detail":[{"name":"ORDERS",`+
				`"cluster":{"raft_group":"g","replicas":[{"name":"n%d"}]},"state":{"messages":1,"first_seq":1,"last_seq":1,"last_ts":"2026-01-01T00:00:0%dZ"}}]}]}`, n, 1-n, second)
		}))
		defer s.Close()
		hosts = append(hosts, s.Listener.Addr().String())
	}
	var stdout, stderr strings.Builder
	code := run(in, []string{"check", "--follow", "nats://" + strings.Join(hosts, ",") + "?every=1ms"}, strings.NewReader(""), &stdout, &stderr)
	require.Equal(t, 1, code, stderr.String())
	require.Equal(t, 1, strings.Count(stderr.String(), "conforms:"), stderr.String())
	require.Equal(t, 1, strings.Count(stdout.String(), "violation I09"), stdout.String())
}
