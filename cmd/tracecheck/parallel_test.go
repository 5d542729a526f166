package main

import (
	"bytes"
	"fmt"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestSameReportOnAnyCores checks files that are read ahead, a cluster, folders of traces and the
// partitions of brokers. `make race` runs it with the race detector.
func TestSameReportOnAnyCores(t *testing.T) {
	speed := regexp.MustCompile(`(?m)^  speed .*\n`)
	on := func(cores int, paths []string) string {
		defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(cores))
		var out, summary bytes.Buffer
		code := run(newInterrupt(), append([]string{"check", "-o", "json"}, paths...), strings.NewReader(""), &out, &summary)
		require.Contains(t, out.String(), `"verdict"`)
		return fmt.Sprint(code, out.String(), speed.ReplaceAllString(summary.String(), ""))
	}
	for _, pattern := range []string{
		"etcd-raft/membership/trace.ndjson", "hashicorp-wrapped/snapshot-stale-suffix/trace.ndjson.gz",
		"etcd-raft/*/trace.ndjson", "tikv/*/trace.log", "kraft/4.4-leader-killed-trace/nodes", "kafka-partitions",
	} {
		paths, err := filepath.Glob("../../samples/" + pattern)
		require.NoError(t, err)
		require.Equal(t, on(1, paths), on(4, paths), pattern)
	}
}
