// Package disks finds and reads the data directories of a cluster's members, for `tracecheck survivors`.
// Users are not meant to call it.
package disks

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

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

// Read reads the disks and backups in or below some paths. They must all be of one system. A folder that was wiped counts as
// an empty disk, if another one has data.
func Read(paths []string) ([]*survivors.Disk, error) { return ReadWithProgress(paths, nil) }

// ReadWithProgress is [Read] for disks that may be large.
func ReadWithProgress(paths []string, progress Progress) ([]*survivors.Disk, error) {
	return read(paths, below, nil, progress)
}

// read reads the disks at the locations that find returns for some paths. ids has the member ids of some of the paths.
func read(paths []string, find func(path string) ([]location, error), ids map[string]string, progress Progress) (all []*survivors.Disk, err error) {
	places, err := locationsIn(paths, find, ids)
	if err != nil {
		return nil, err
	}
	for _, p := range withTheirLogs(places) {
		d, err := p.disk(progress)
		if err != nil {
			return nil, err
		}
		all = append(all, d)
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
	return all, cmp.Or(oneSystem(all), oneDiskEach(all))
}

// One reads the disk or the backup at a path that [Locate] has returned.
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
		return fmt.Errorf("%s: this Kafka log directory has no __cluster_metadata-0; name the node's metadata.log.dir if it sets one, "+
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

// oneSystem refuses the disks of several systems.
func oneSystem(all []*survivors.Disk) error {
	for _, d := range all {
		if first := all[0]; d.System.Name != first.System.Name {
			return fmt.Errorf("%s is a disk of %s, and %s one of %s: name the disks of one cluster", first.Path, first.System.Name, d.Path, d.System.Name)
		}
	}
	return nil
}

// oneDiskEach refuses two disks of one member. If there are several histories, the choice between those comes first.
func oneDiskEach(all []*survivors.Disk) error {
	for i, d := range all {
		at := slices.IndexFunc(all[:i], func(other *survivors.Disk) bool { return other.Member == d.Member && other.Cluster == d.Cluster })
		if at < 0 || d.Member == "" {
			continue
		}
		if survivors.Compare(all).Histories != nil {
			return nil
		}
		return fmt.Errorf("%s and %s are both disks of %s: name only the latest; %s, and %s",
			all[at].Path, d.Path, cmp.Or(d.Names[d.Member], d.Member), reach(all[at]), reach(d))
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
