// Package hashicorpdisk reads the disk of a stopped hashicorp/raft server, such as Consul, Nomad or Vault: its log,
// term, vote and snapshots. It supports raft-boltdb and raft-wal. It opens files read-only, and takes no lock.
// Users are not meant to call it.
package hashicorpdisk

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"github.com/tracecheck/tracecheck/ingest/bolt"
	"github.com/tracecheck/tracecheck/ingest/internal/boltrows"
	"github.com/tracecheck/tracecheck/internal/systems"
	"github.com/tracecheck/tracecheck/survivors"
)

// The main files of raft-boltdb and raft-wal.
const (
	boltName = "raft.db"
	walName  = "wal-meta.db"
)

// idName is the file in which a server keeps the id that it has made up.
const idName = "node-id"

// peersName is the file with which an operator forces a new cluster. The server deletes it when that is done.
const peersName = "peers.json"

// raftFolder finds the folder with the log and the snapshots: "raft" below a data directory, or the path itself. Either
// may be lost.
func raftFolder(path string) (dir string, found bool) {
	if isFile(path, walName) {
		return filepath.Dir(filepath.Clean(path)), true
	}
	for _, dir := range []string{path, filepath.Join(path, "raft")} {
		if isFile(dir, boltName) || isFile(dir, "wal", walName) {
			return dir, true
		}
	}
	dir = filepath.Join(path, "raft")
	return dir, hasSnapshot(filepath.Join(dir, "snapshots")) || isFile(path, vaultName)
}

func hasSnapshot(dir string) bool {
	snapshots, _ := os.ReadDir(dir) // a folder that cannot be listed has none
	return slices.ContainsFunc(snapshots, func(e os.DirEntry) bool { return isFile(dir, e.Name(), "meta.json") })
}

func isFile(path ...string) bool {
	info, err := os.Stat(filepath.Join(path...))
	return err == nil && info.Mode().IsRegular()
}

// Is reports whether a folder holds the log of such a server, or what is left of its data.
func Is(path string) bool {
	_, found := raftFolder(path)
	return found
}

// A reader collects the contents of one server's files.
type reader struct {
	disk      *survivors.Disk
	logged    []survivors.Config // the configurations in the log
	addresses map[string]string  // of the servers, by id
	isVault   bool               // the log has commands of Vault
	entries   int                // how many the store has, also before the snapshot
	header    []byte             // the first bytes of the state
	state     string             // the file with the state of the snapshot that a folder starts from; may be empty
	freelist  bool               // the list of free pages in raft.db is damaged
	longValue bool               // an entry of raft.db has a wrong length, and was read all the same

	progress func(read, total int64) // may be nil
}

func newReader(path string) *reader {
	return &reader{disk: &survivors.Disk{Path: path, System: system, Names: map[string]string{}}, addresses: map[string]string{}}
}

// Read reads the disk of a server.
func Read(path string) (*survivors.Disk, error) { return ReadWithProgress(path, nil) }

// ReadWithProgress is [Read]. It calls progress, which may be nil, with how much of a database it has read.
func ReadWithProgress(path string, progress func(read, total int64)) (*survivors.Disk, error) {
	raft, found := raftFolder(path)
	if !found {
		return nil, fmt.Errorf("%s: holds neither %s nor %s", path, boltName, walName)
	}
	if err := knownLayout(raft); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	r := newReader(path)
	r.progress = progress
	d := r.disk
	var err error
	if data := filepath.Join(raft, "..", vaultName); isFile(data) {
		err = r.vaultDatabase(data)
	} else {
		r.snapshots(filepath.Join(raft, "snapshots"))
	}
	stateSound := len(d.Damage) == 0 && d.CannotStart == ""
	if err = cmp.Or(err, r.store(path, raft)); err != nil {
		return nil, err
	}
	if r.isVault && d.Snapshot.Index == 0 { // the keys that unseal it are in there
		d.CannotStart = "its database vault.db is missing or empty"
	}
	r.joinSnapshot()
	r.configs()
	r.trimWrites()
	if d.Term == 0 && d.Last().Index > 0 { // it would vote a second time, and for a log that lacks what it has lost
		d.CannotStart = cmp.Or(d.CannotStart, "it has lost its log store, with its term and its vote")
	}
	d.Blank = d.Last() == survivors.ID{Index: 1, Term: 1}
	d.Member = name(raft)
	d.Addresses = r.addresses
	product := r.product(raft)
	if d.Member == "" && (product == consulSystem || product == nomadSystem) {
		d.LostID = idName
	}
	d.System = withPeersInfo(product, raft)
	if d.Unread = r.otherStore(raft, product); d.Unread == "" {
		d.Salvage = r.salvage(raft, stateSound)
	}
	if r.state != "" && (product == consulSystem || product == nomadSystem) {
		r.header = headerOf(stateInFolder(r.state))
		r.offerState(r.state, stateInFolder(r.state))
	}
	if isFile(raft, peersName) {
		d.ForcingFile = peersName
		d.Notes = append(d.Notes, "it has a file peers.json, which makes a new cluster by force when the server starts")
	}
	if r.freelist && len(d.Damage) == 1 && d.CannotStart == "" {
		d.Mend = systems.HashicorpRaft.Steps("", systems.MendFreelist)[0]
	}
	d.MayStart = r.longValue && len(d.Damage) == 1 && d.CannotStart == ""
	return d, nil
}

// salvage finds the way to a new cluster from a server that has only its log or only its state.
func (r *reader) salvage(raft string, stateSound bool) *survivors.Salvage {
	d := r.disk
	switch {
	case stateSound && d.Snapshot.Index > 0 && (isFile(raft, boltName) || isFile(raft, "wal", walName)):
		return &survivors.Salvage{DropsLog: true, Step: systems.HashicorpRaft.Steps("", systems.DropLog)[0]}
	case stateSound && d.Snapshot.Index > 0:
		return &survivors.Salvage{DropsLog: true}
	case !stateSound && d.First() == 1 && len(d.Damage) == 0 && d.System != vaultSystem: // Vault needs its database to be unsealed
		return &survivors.Salvage{Step: systems.HashicorpRaft.Steps("", systems.DropState)[0]}
	}
	return nil
}

// store reads the log, the term and the vote. If both stores are there, Consul and Vault use raft.db.
func (r *reader) store(path, raft string) error {
	d := r.disk
	wal := filepath.Join(raft, "wal")
	if isFile(path, walName) {
		wal = path
	}
	switch {
	case isFile(raft, boltName) && wal != path:
		if isFile(wal, walName) {
			d.Notes = append(d.Notes, "the directory wal is not read, because a server uses raft.db whenever that exists")
		}
		return r.open(filepath.Join(raft, boltName), func(db *bolt.File) {
			r.boltLog(db)
			r.stable(bucket(d, db, "conf"), binary.BigEndian)
		})
	case isFile(wal, walName):
		return r.open(filepath.Join(wal, walName), func(db *bolt.File) {
			r.segments(db, wal)
			r.stable(bucket(d, db, "stable"), binary.LittleEndian)
		})
	}
	return nil
}

// open verifies a bbolt file, and reads as much of it as it can.
func (r *reader) open(path string, read func(*bolt.File)) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil || info.Size() == 0 { // bbolt takes an empty file for a new database
		return err
	}
	r.disk.FileTime = max(r.disk.FileTime, info.ModTime().UnixMilli())
	db, err := bolt.Open(boltrows.Counted(f, info.Size(), r.progress), info.Size())
	if err != nil {
		damage(r.disk, path, err)
		return nil
	}
	before := len(r.disk.Damage)
	read(db)
	// Damage that the reading has met is not counted twice. But a long value does not hide what is worse.
	if err := db.Verify(); err != nil && (len(r.disk.Damage) == before || r.longValue && !errors.Is(err, bolt.ErrLongValue)) {
		damage(r.disk, path, err)
		r.freelist = filepath.Base(path) == boltName && errors.Is(err, bolt.ErrFreelist)
	}
	return nil
}

// stable reads the term and the vote. The two stores differ in their byte order.
func (r *reader) stable(b *bolt.Bucket, order binary.ByteOrder) {
	if b == nil {
		return
	}
	d := r.disk
	number := func(key string) uint64 {
		if v := value(d, b, key); len(v) == 8 {
			return order.Uint64(v)
		}
		return 0
	}
	d.Term = number("CurrentTerm")
	if number("LastVoteTerm") == d.Term { // a vote from an earlier term no longer counts
		d.Vote = printable(value(d, b, "LastVoteCand"))
	}
}

// boltLog reads the log from the bucket of raft-boltdb: the index is the key.
func (r *reader) boltLog(db *bolt.File) {
	d := r.disk
	logs := bucket(d, db, "logs")
	if logs == nil {
		return
	}
	err := logs.Each(func(k, v []byte) bool {
		l, err := parsePacked(v)
		if err != nil || len(k) != 8 || binary.BigEndian.Uint64(k) != l.index {
			damage(d, boltName, fmt.Errorf("entry %x cannot be read", k))
			return true
		}
		r.add(l)
		return true
	})
	if err != nil {
		damage(d, boltName, err)
	}
	r.longValue = errors.Is(err, bolt.ErrLongValue)
}

// bucket finds a bucket; nil if it is not there.
func bucket(d *survivors.Disk, db *bolt.File, name string) *bolt.Bucket {
	b, err := db.Bucket(name)
	if err != nil {
		damage(d, "bucket "+name, err)
	}
	return b
}

// value reads the value of a key; nil if it is not there.
func value(d *survivors.Disk, b *bolt.Bucket, key string) []byte {
	v, err := b.Get(key)
	if err != nil {
		damage(d, key, err)
	}
	return v
}

func damage(d *survivors.Disk, where string, err error) {
	if len(d.Damage) < 10 { // enough to know that the disk is a bad one
		d.Damage = append(d.Damage, survivors.Damage{Where: filepath.Base(where), What: err.Error()})
	}
}

// name reads the server's id from the file node-id, or returns "".
func name(raft string) string {
	for _, dir := range []string{filepath.Join(raft, ".."), raft} {
		if text, err := os.ReadFile(filepath.Join(dir, idName)); err == nil && len(text) < 256 {
			return strings.TrimSpace(string(text))
		}
	}
	return ""
}

// printable returns b as a string, or "" if it is not text.
func printable(b []byte) string {
	s := string(b)
	if strings.IndexFunc(s, func(r rune) bool { return !unicode.IsPrint(r) }) >= 0 {
		return ""
	}
	return s
}
