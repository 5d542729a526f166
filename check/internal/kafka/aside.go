package kafka

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/tracecheck/tracecheck/ingest/logdir"
)

// This file finds the folders that a broker keeps beside its replicas. A future one is being filled by a move between its disks, and a
// stray one is no longer assigned to it. They are compared with no replica, but may have the only copy of some records.

var asideName = regexp.MustCompile(`^(.+-\d+)(?:\.[0-9a-f]{32})?-(future|stray)$`)

// IsAside reports whether a path is such a folder.
func IsAside(path string) bool {
	if asideOf(path) == "" {
		return false
	}
	entries, _ := os.ReadDir(path) // if that fails, it is searched like any folder, which reports the error
	// The lack of partition.metadata is one reason for a broker to set a log aside.
	return slices.ContainsFunc(entries, func(e os.DirEntry) bool { return e.Name() == "partition.metadata" || logdir.IsSegment(e.Name()) })
}

// asideOf returns "future", "stray" or "".
func asideOf(path string) string {
	if m := asideName.FindStringSubmatch(filepath.Base(path)); m != nil {
		return m[2]
	}
	return ""
}

// splitAside separates such folders from the replicas, and gives them the names of their partitions. One that the user has named is
// also judged by itself, under the name of its folder.
func splitAside(parts, named []*logdir.Partition) (judged, aside []*logdir.Partition) {
	for _, part := range parts {
		m := asideName.FindStringSubmatch(part.Name)
		if m != nil {
			renamed := *part
			renamed.Name = m[1]
			aside = append(aside, &renamed)
		}
		if m == nil || slices.Contains(named, part) {
			judged = append(judged, part)
		}
	}
	return judged, aside
}
