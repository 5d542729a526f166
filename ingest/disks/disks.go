// Package disks finds and reads the data directories of a cluster's members, for `tracecheck survivors`.
package disks

import (
	"fmt"
	"io/fs"
	"path/filepath"
	"strings"

	"github.com/tracecheck/tracecheck/ingest/etcddisk"
	"github.com/tracecheck/tracecheck/ingest/hashicorpdisk"
	"github.com/tracecheck/tracecheck/ingest/metadatalog"
	"github.com/tracecheck/tracecheck/survivors"
)

// A format is a kind of disk that can be read.
type format struct {
	is   func(path string) bool
	read func(path string) (*survivors.Disk, error)
}

// formats are tried in order on every folder.
var formats = []format{
	{etcddisk.Is, etcddisk.Read},
	{metadatalog.Is, readKafka},
	{hashicorpdisk.Is, hashicorpdisk.Read},
}

func readKafka(path string) (*survivors.Disk, error) {
	f, err := metadatalog.Look(path)
	if err != nil {
		return nil, err
	}
	return f.Disk()
}

// maxDepth limits the search. /backup/n1/var/lib/etcd is at depth 4 below /backup.
const maxDepth = 6

// Read reads the disks in or below the folders. They must all belong to one cluster.
func Read(paths []string) (all []*survivors.Disk, err error) {
	for _, path := range paths {
		found, err := below(path)
		if err != nil {
			return nil, err
		}
		if len(found) == 0 {
			return nil, fmt.Errorf("%s: no data directory of etcd, hashicorp/raft or a Kafka controller found here", path)
		}
		all = append(all, found...)
	}
	name(all)
	return all, oneCluster(all)
}

// below reads the disks in or below a folder.
func below(top string) (found []*survivors.Disk, err error) {
	if top, err = filepath.EvalSymlinks(top); err != nil {
		return nil, err
	}
	err = filepath.WalkDir(top, func(path string, e fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if !e.IsDir() {
			return nil
		}
		for _, f := range formats {
			if !f.is(path) {
				continue
			}
			d, err := f.read(path)
			if err != nil {
				return err
			}
			found = append(found, d)
			return fs.SkipDir
		}
		if strings.Count(strings.TrimPrefix(path, top), string(filepath.Separator)) == maxDepth {
			return fs.SkipDir
		}
		return nil
	})
	return found, err
}

// oneCluster refuses disks that cannot be compared: of several clusters, or two of one member.
func oneCluster(all []*survivors.Disk) error {
	member := map[string]*survivors.Disk{}
	for _, d := range all {
		first := all[0]
		if d.System != first.System {
			return fmt.Errorf("%s is a disk of %s, and %s one of %s: name the disks of one cluster", first.Path, first.System.Name, d.Path, d.System.Name)
		}
		if d.Cluster != first.Cluster && d.Cluster != "" && first.Cluster != "" {
			return fmt.Errorf("%s belongs to cluster %s, but %s to cluster %s: name the disks of one cluster", first.Path, first.Cluster, d.Path, d.Cluster)
		}
		if other := member[d.Member]; other != nil && d.Member != "" {
			return fmt.Errorf("%s and %s are both disks of %s: name only the latest", other.Path, d.Path, d.Name)
		}
		member[d.Member] = d
	}
	return nil
}
