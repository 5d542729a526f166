// Package disks finds and reads the data directories of a cluster's members, for `tracecheck survivors`.
package disks

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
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
	if isWiped(path) {
		return &survivors.Disk{Path: filepath.Dir(path)}, nil
	}
	f, err := metadatalog.Look(path)
	if err != nil {
		return nil, err
	}
	return f.Disk()
}

// maxDepth limits the search. /backup/n1/var/lib/etcd is at depth 4 below /backup.
const maxDepth = 6

// Read reads the disks in or below the folders. They must all belong to one cluster. A folder that was wiped counts as
// an empty disk, if another one has data.
func Read(paths []string) (all []*survivors.Disk, err error) {
	for _, path := range paths {
		found, err := below(path)
		if err != nil {
			return nil, err
		}
		if len(found) == 0 && !isWiped(path) {
			return nil, nothingIn(path)
		}
		if len(found) == 0 {
			found = []*survivors.Disk{{Path: path}}
		}
		all = append(all, found...)
	}
	at := slices.IndexFunc(all, func(d *survivors.Disk) bool { return d.System != nil })
	if at < 0 && len(paths) > 0 {
		return nil, nothingIn(paths[0])
	}
	for _, d := range all {
		d.System = cmp.Or(d.System, all[at].System)
	}
	name(all)
	return all, oneCluster(all)
}

func nothingIn(path string) error {
	if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() {
		return fmt.Errorf("%s: this is a file; name the data directories, and unpack an archive of them first", path)
	}
	return fmt.Errorf("%s: no data directory of etcd, hashicorp/raft or a Kafka controller found here", path)
}

// leftovers are the files that a member without a log may have.
var leftovers = []string{"node-id", "checkpoint-signature", "peers.info", "meta.properties", "bootstrap.checkpoint", "partition.metadata", ".lock"}

// isWiped reports whether a path is a folder with no other files than leftovers.
func isWiped(path string) bool {
	return filepath.WalkDir(path+string(filepath.Separator), func(_ string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() && !slices.Contains(leftovers, e.Name()) {
			return fs.ErrExist
		}
		return err
	}) == nil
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
	var named *survivors.Disk // the first that has a cluster id
	for _, d := range all {
		if first := all[0]; d.System.Name != first.System.Name {
			return fmt.Errorf("%s is a disk of %s, and %s one of %s: name the disks of one cluster", first.Path, first.System.Name, d.Path, d.System.Name)
		}
		if d.Cluster != "" {
			named = cmp.Or(named, d)
			if d.Cluster != named.Cluster {
				return fmt.Errorf("%s belongs to cluster %s, but %s to cluster %s: name the disks of one cluster", named.Path, named.Cluster, d.Path, d.Cluster)
			}
		}
		if other := member[d.Member]; other != nil && d.Member != "" {
			return fmt.Errorf("%s and %s are both disks of %s: name only the latest", other.Path, d.Path, d.Name)
		}
		member[d.Member] = d
	}
	return nil
}
