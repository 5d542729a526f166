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
	read func(path string, progress Progress) (*survivors.Disk, error)
}

// Progress is told now and then how many bytes of a large file are read, of how many. It may be nil.
type Progress = func(read, total int64)

// formats are tried in order on every folder and file.
var formats = []format{
	{etcddisk.Is, etcddisk.ReadWithProgress},
	{isKafka, readKafka},
	{hashicorpdisk.Is, hashicorpdisk.ReadWithProgress},
	{etcddisk.IsBackup, etcddisk.ReadBackup},
	{hashicorpdisk.IsBackup, func(path string, _ Progress) (*survivors.Disk, error) { return hashicorpdisk.ReadBackup(path) }},
}

func isKafka(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir() && metadatalog.Is(path)
}

func readKafka(path string, _ Progress) (*survivors.Disk, error) {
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

// Read reads the disks and backups in or below some paths. They must all belong to one cluster. A folder that was wiped
// counts as an empty disk, if another one has data.
func Read(paths []string) ([]*survivors.Disk, error) { return ReadWithProgress(paths, nil) }

// ReadWithProgress is [Read] for disks that may be large.
func ReadWithProgress(paths []string, progress Progress) ([]*survivors.Disk, error) {
	return read(paths, func(path string) ([]*survivors.Disk, error) { return below(path, progress) })
}

func read(paths []string, disksIn func(path string) ([]*survivors.Disk, error)) (all []*survivors.Disk, err error) {
	for _, path := range paths {
		found, err := disksIn(path)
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
		if d.Data != nil && d.Data.Checksum != nil { // advice must not rest on a backup that cannot be restored
			if err := d.Data.Checksum(); err != nil {
				d.Damage = append(d.Damage, survivors.Damage{Where: filepath.Base(d.Path), What: err.Error()})
				d.Data, d.Applied = nil, 0
			}
		}
	}
	Name(all)
	return all, oneCluster(all)
}

// One reads the disk or the backup at a path that [Owner] has returned.
func One(path string, progress Progress) (*survivors.Disk, error) {
	for _, f := range formats {
		if f.is(path) {
			return f.read(path, progress)
		}
	}
	return nil, nothingIn(path)
}

func nothingIn(path string) error {
	if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() {
		return fmt.Errorf("%s: this file is no backup and no archive; name the data directories", path)
	}
	if _, err := os.Stat(filepath.Join(path, "meta.properties")); err == nil {
		return fmt.Errorf("%s: this log directory of Kafka has no folder __cluster_metadata-0; name the node's metadata.log.dir if it sets one, "+
			"and otherwise leave the node out", path)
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

// below reads the disks and backups in or below a path.
func below(top string, progress Progress) (found []*survivors.Disk, err error) {
	if top, err = filepath.EvalSymlinks(top); err != nil {
		return nil, err
	}
	err = filepath.WalkDir(top, func(path string, e fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		for _, f := range formats {
			if !f.is(path) {
				continue
			}
			d, err := f.read(path, progress)
			if err != nil {
				return err
			}
			found = append(found, d)
			if !e.IsDir() {
				return nil
			}
			return fs.SkipDir
		}
		if e.IsDir() && isDeepest(path, top) {
			return fs.SkipDir
		}
		return nil
	})
	return found, err
}

// isDeepest reports whether the search ends at a folder.
func isDeepest(path, top string) bool {
	return strings.Count(strings.TrimPrefix(path, top), string(filepath.Separator)) == maxDepth
}

// oneCluster refuses disks that cannot be compared: of several systems, each of another cluster, or two of one member.
func oneCluster(all []*survivors.Disk) error {
	type identity struct{ cluster, member string }
	seen := map[identity]*survivors.Disk{}
	var named []*survivors.Disk // those that have a cluster id
	clusters := map[string]bool{}
	for _, d := range all {
		if first := all[0]; d.System.Name != first.System.Name {
			return fmt.Errorf("%s is a disk of %s, and %s one of %s: name the disks of one cluster", first.Path, first.System.Name, d.Path, d.System.Name)
		}
		if other := seen[identity{d.Cluster, d.Member}]; other != nil && d.Member != "" {
			return fmt.Errorf("%s and %s are both disks of %s: name only the latest; %s, and %s",
				other.Path, d.Path, cmp.Or(d.Names[d.Member], d.Member), reach(other), reach(d))
		}
		seen[identity{d.Cluster, d.Member}] = d
		if d.Cluster != "" {
			named, clusters[d.Cluster] = append(named, d), true
		}
	}
	if len(named) > 1 && len(clusters) == len(named) && !slices.ContainsFunc(all, func(d *survivors.Disk) bool { return d.Backup }) {
		a, b := named[0], named[1]
		return fmt.Errorf("%s belongs to cluster %s, but %s to cluster %s: name the disks of one cluster", a.Path, a.Cluster, b.Path, b.Cluster)
	}
	return nil
}

// reach says how far a disk goes. Which of two counts is left to the operator: the shorter may be of a restored cluster.
func reach(d *survivors.Disk) string {
	if len(d.Damage) > 0 {
		return fmt.Sprintf("%s is damaged and can be read up to %s", d.Path, d.System.Show(d.Last()))
	}
	return fmt.Sprintf("%s ends with %s", d.Path, d.System.Show(d.Last()))
}
