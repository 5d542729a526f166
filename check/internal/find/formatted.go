package find

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/kafka"
	"github.com/tracecheck/tracecheck/ingest/logdir"
	"github.com/tracecheck/tracecheck/ingest/metadatalog"
)

// This file makes a newly formatted disk of Kafka an empty member of its cluster.

// isFormatted reports whether a path is a log directory without any log.
func isFormatted(path string) bool {
	if _, err := os.Stat(filepath.Join(path, "meta.properties")); err != nil {
		return false
	}
	entries, err := os.ReadDir(path)
	return err == nil && !slices.ContainsFunc(entries, func(e os.DirEntry) bool {
		at := filepath.Join(path, e.Name())
		switch {
		case e.Name() == "lost+found", strings.HasPrefix(e.Name(), "."):
			return false
		case e.IsDir():
			return !hasOnlyFirstSnapshot(at)
		}
		return logdir.Is(at) || !metadatalog.Aside(at) // a partition may be a link
	})
}

// hasOnlyFirstSnapshot reports whether a folder is as the format tool leaves the metadata log of a controller.
func hasOnlyFirstSnapshot(folder string) bool {
	entries, _ := os.ReadDir(folder) // reading it as a log reports the error
	return len(entries) == 1 && entries[0].Name() == "00000000000000000000-0000000000.checkpoint"
}

// attachFormatted adds each such directory to the disks of its cluster.
func attachFormatted(paths []string, traces []*Trace) []*Trace {
	// Beside server logs alone, it is only a meta.properties that somebody has collected with them.
	onlyLogs := len(traces) > 0 && !slices.ContainsFunc(traces, func(t *Trace) bool { return t.Disks != nil || t.Replicas != nil })
	if onlyLogs {
		return traces
	}
	for _, path := range paths {
		dir := logdir.Open(path)
		at := slices.IndexFunc(traces, func(t *Trace) bool { return dir.Cluster != "" && t.kafkaCluster() == dir.Cluster })
		if at < 0 {
			err := fmt.Errorf("%s: this log directory of Kafka holds no log, and no disk with a log has its cluster.id %q", path, dir.Cluster)
			traces = append(traces, &Trace{Path: path, Err: decode.AsUnknown(err)})
			continue
		}
		t := traces[at]
		if t.Replicas == nil {
			t.Replicas = kafka.New(nil, nil)
		}
		t.Replicas.AddFormatted(dir)
	}
	return traces
}

// kafkaCluster returns the cluster.id of the trace's disks, or "".
func (t *Trace) kafkaCluster() string {
	switch {
	case t.Disks != nil:
		return t.Disks[0].Cluster
	case t.Replicas != nil:
		return t.Replicas.Cluster
	}
	return ""
}
