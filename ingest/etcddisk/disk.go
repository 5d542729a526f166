// Package etcddisk reads what a stopped member of etcd has on its disk: its write-ahead log (member/wal), its snapshots
// and its database (member/snap). It opens files for reading only, and takes no lock. Users are not meant to call it.
//
// etcd is not needed for that: the records are protobuf messages in frames, which etcd documents.
package etcddisk

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"

	"github.com/tracecheck/tracecheck/ingest/internal/dialect"
	"github.com/tracecheck/tracecheck/internal/states"
	"github.com/tracecheck/tracecheck/internal/systems"
	"github.com/tracecheck/tracecheck/survivors"
)

// Is reports whether a folder is a data directory of etcd, or what is left of one.
func Is(path string) bool {
	_, found := memberFolder(path)
	return found
}

// memberFolder finds the folder with wal and snap: "member" below a data directory, or the path itself.
func memberFolder(path string) (dir string, found bool) {
	for _, dir := range []string{filepath.Join(path, "member"), path} {
		if len(segmentNames(filepath.Join(dir, "wal"))) > 0 || exists(filepath.Join(dir, "snap", "db")) {
			return dir, true
		}
	}
	return "", false
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// A reader collects the contents of one member's files.
type reader struct {
	disk    *survivors.Disk
	node    uint64    // the member's own id
	state   hardState // the latest one in the log
	changes []change  // the configuration changes still in the log
	files   []point   // the snapshots in member/snap
	logged  []point   // the snapshots that the log records
	version string    // of the cluster, as the log has last set it; empty if it does not
	db      database
	writes  states.Log
	damaged bool   // damage was found, so later entries do not count
	old     bool   // the segment lies before the newest snapshot
	crc     uint32 // the running checksum, carried from segment to segment

	earlierCommit uint64 // the commit index before that of state

	progress func(read, total int64) // may be nil
}

func newReader(path string) *reader {
	return &reader{disk: &survivors.Disk{Path: path, System: dialect.Of(systems.Etcd, ""), Names: map[string]string{}, Addresses: map[string]string{}}}
}

// Read reads the disk of a member.
func Read(path string) (*survivors.Disk, error) { return ReadWithProgress(path, nil) }

// ReadWithProgress is [Read]. It calls progress, which may be nil, with how much of the database it has verified.
func ReadWithProgress(path string, progress func(read, total int64)) (*survivors.Disk, error) {
	dir, found := memberFolder(path)
	if !found {
		return nil, fmt.Errorf("%s: holds no etcd write-ahead log", path)
	}
	return readFolders(path, filepath.Join(dir, "snap"), filepath.Join(dir, "wal"), progress)
}

// ReadWithLog is [ReadWithProgress] for a member that keeps its write-ahead log in another folder, its --wal-dir.
func ReadWithLog(path, log string, progress func(read, total int64)) (*survivors.Disk, error) {
	dir, found := memberFolder(path)
	if !found {
		dir = filepath.Join(path, "member")
	}
	return readFolders(path, filepath.Join(dir, "snap"), log, progress)
}

func readFolders(path, snap, log string, progress func(read, total int64)) (*survivors.Disk, error) {
	r := newReader(path)
	r.progress = progress
	r.snapshots(snap)
	if err := r.wal(log); err != nil {
		return nil, err
	}
	logSound := len(r.disk.Damage) == 0
	if err := r.database(filepath.Join(snap, "db"), "member/snap/"); err != nil {
		return nil, err
	}
	start := r.startingPoint()
	// A database that came with the leader's snapshot waits beside the old one until etcd has put it in place.
	if received := filepath.Join(snap, fmt.Sprintf("%016x.snap.db", start.Index)); r.db.applied < start.Index && exists(received) {
		if err := r.database(received, "member/snap/"); err != nil {
			return nil, err
		}
	}
	r.checkStart(start, snap)
	d := r.done()
	if logSound && r.canRebuild(start) {
		d.Salvage = &survivors.Salvage{
			Step:   systems.Etcd.Steps("", systems.DropState)[0],
			Commit: r.state.commit,
		}
	}
	return d, nil
}

// canRebuild reports whether etcd would build its database from a sound log, if member/snap were empty. From 3.7 on it
// finds its snapshots in the log, and panics without a database that reaches the last one.
func (r *reader) canRebuild(start point) bool {
	d := r.disk
	whole := d.First() == 1 && !d.Restored && !d.Blank && 0 < r.state.commit && r.state.commit <= d.Last().Index
	return whole && (start.Index == 0 || !r.needsNoSnapshotFile())
}

// checkStart finds out whether etcd can start from a snapshot: the database must reach it, and the log go on from it.
func (r *reader) checkStart(start point, snap string) {
	d := r.disk
	logBegins := cmp.Or(d.First(), d.Snapshot.Index+1)
	switch {
	case logBegins > start.Index+1:
		r.cannotStart(fmt.Sprintf("its log begins at entry %d, and member/snap has no usable snapshot of the entries before", logBegins))
	case start.Index == 0 && !r.db.found && !r.needsDatabase(snap):
		d.Notes = append(d.Notes, "the database member/snap/db is not here, so etcd builds it again from the log")
	case !r.db.found:
		r.cannotStart("its database member/snap/db is not here")
	case r.db.applied == 0 && len(r.db.members) > 0: // it has members and records no index, so there is nothing to compare
	case r.db.applied < start.Index:
		r.cannotStart(fmt.Sprintf("its database ends at entry %d, before its snapshot at %d", r.db.applied, start.Index))
	}
}

// needsDatabase reports whether a log from the first entry is not enough, although no snapshot file is seen. The log of a
// restored member lacks the data of the backup. And a --wal-dir that is read alone does not show that those files are gone.
func (r *reader) needsDatabase(snap string) bool {
	member := filepath.Dir(snap)
	seesDataDirectory := exists(snap) || exists(member) && filepath.Base(member) == "member"
	return r.restored() || !seesDataDirectory && r.disk.Snapshot.Index > 0
}

// cannotStart records the first reason why etcd cannot start.
func (r *reader) cannotStart(why string) { r.disk.CannotStart = cmp.Or(r.disk.CannotStart, why) }

// release is the version of the cluster, such as "3.4.0". It names no patch release, and is empty if nothing shows it.
func (r *reader) release() string { return cmp.Or(r.db.clusterVersion, r.version, r.db.version) }

// done completes the disk.
func (r *reader) done() *survivors.Disk {
	d := r.disk
	d.System = dialect.Of(systems.Etcd, r.release())
	note := func(id string, m member) {
		if m.Name != "" {
			d.Names[id] = m.Name
		}
		if len(m.PeerURLs) > 0 {
			d.Addresses[id] = m.PeerURLs[0]
		}
	}
	for _, c := range r.changes { // in case the database is lost
		if len(c.steps) == 1 {
			note(c.steps[0].id, c.member)
		}
	}
	for id, m := range r.db.members {
		note(id, m)
	}
	if r.node != 0 {
		d.Member = memberID(r.node)
		d.Name = d.Names[d.Member]
	}
	d.Term = r.state.term
	if r.state.vote != 0 {
		d.Vote = memberID(r.state.vote)
	}
	d.Commit = max(r.state.commit, d.Snapshot.Index, r.db.applied)
	d.Configs = r.configs()
	d.Forced = r.forced()
	d.Blank = r.blank()
	d.Listed, d.UsesListed = r.db.listed(), atLeast(cmp.Or(r.db.version, r.db.clusterVersion), 3, 6)
	d.Restored = r.restored()
	if d.Data = r.db.contents; d.Data != nil {
		d.Applied, d.DataPath = r.db.applied, r.db.path
		d.Restored = d.Restored || d.Data.Restored
		if r.writes.Last > 0 && len(d.Log) > 0 {
			writes := r.writes // a copy, so that the reader can go
			d.Data.Log = &writes
		}
	}
	return d
}
