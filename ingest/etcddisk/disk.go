// Package etcddisk reads what a stopped member of etcd has on its disk: its write-ahead log (member/wal), its snapshots
// and its database (member/snap). It opens files for reading only, and takes no lock.
//
// etcd is not needed for that: the records are protobuf messages in frames, which etcd documents.
package etcddisk

import (
	"fmt"
	"path/filepath"
	"slices"

	"github.com/tracecheck/tracecheck/survivors"
)

// system holds etcd's vocabulary and recovery steps.
var system = &survivors.System{
	Name: "etcd", Entry: "entry", Term: "term", CommittedOnly: true,
	Restart: []string{
		"Start etcd on each of these members with its data directory and its flags as they were. They elect a leader by themselves.",
		"For each member that is gone: `etcdctl member remove ID`, then `etcdctl member add`, and start it with an empty data directory.",
	},
	New: []string{
		"Copy the data directories of all members to a safe place.",
		"Start etcd on NAME once with --force-new-cluster, then again without it. Take the newest patch release of your version: older ones keep less.",
		"Add the other members one by one with `etcdctl member add`. Start each with an empty data directory and --initial-cluster-state existing.",
	},
	Manual: "https://etcd.io/docs/latest/op-guide/recovery/",
}

// Is reports whether a folder is a data directory of etcd.
func Is(path string) bool {
	_, _, found := folders(path)
	return found
}

// folders finds the write-ahead log and the snapshots below a data directory, or below its folder "member".
func folders(path string) (wal, snap string, found bool) {
	for _, dir := range []string{filepath.Join(path, "member"), path} {
		wal = filepath.Join(dir, "wal")
		names, _ := filepath.Glob(filepath.Join(wal, "*.wal")) // the pattern is a valid one
		if slices.ContainsFunc(names, func(path string) bool { return walName.MatchString(filepath.Base(path)) }) {
			return wal, filepath.Join(dir, "snap"), true
		}
	}
	return "", "", false
}

// A reader collects the contents of one member's files.
type reader struct {
	disk    *survivors.Disk
	node    uint64            // the member's own id
	state   hardState         // the latest one in the log
	changes []change          // the configuration changes still in the log
	voters  *survivors.Config // from the newest snapshot that has them; may be nil
	damaged bool              // damage was found, so later entries do not count
	old     bool              // the segment lies before the newest snapshot: etcd no longer reads it
	newest  uint64            // index of the newest snapshot in member/snap
	crc     uint32            // the running checksum, carried from segment to segment
}

// Read reads the disk of a member.
func Read(path string) (*survivors.Disk, error) {
	wal, snap, found := folders(path)
	if !found {
		return nil, fmt.Errorf("%s: holds no write-ahead log of etcd", path)
	}
	r := &reader{disk: &survivors.Disk{Path: path, System: system, Names: map[string]string{}}}
	r.snapshots(snap)
	if err := r.wal(wal); err != nil {
		return nil, err
	}
	r.database(filepath.Join(snap, "db"))
	return r.done(), nil
}

// done completes the disk, and replays the configuration changes on top of the snapshot's voters.
func (r *reader) done() *survivors.Disk {
	d := r.disk
	if r.node != 0 {
		d.Member = memberID(r.node)
		d.Name = d.Names[d.Member]
	}
	d.Term, d.Commit = r.state.term, max(d.Commit, r.state.commit, d.Snapshot.Index)
	if r.state.vote != 0 {
		d.Vote = memberID(r.state.vote)
	}
	now := survivors.Config{}
	if r.voters != nil {
		now = *r.voters
		d.Configs = append([]survivors.Config{now}, d.Configs...)
	}
	if r.voters != nil || d.First() == 1 { // otherwise the initial voters are unknown
		for _, c := range r.changes {
			if c.index > now.Index {
				now = c.apply(now)
				d.Configs = append(d.Configs, now)
			}
		}
	}
	return d
}
