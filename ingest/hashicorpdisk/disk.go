// Package hashicorpdisk reads the disk of a stopped hashicorp/raft server, such as Consul, Nomad or Vault: its log,
// term, vote and snapshots. It supports raft-boltdb and raft-wal. It opens files read-only, and takes no lock.
package hashicorpdisk

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"github.com/tracecheck/tracecheck/ingest/bolt"
	"github.com/tracecheck/tracecheck/survivors"
)

// system holds the vocabulary and the recovery steps for these servers.
var system = &survivors.System{
	Name: "hashicorp/raft", Entry: "entry", Term: "term",
	Restart: []string{
		"Start these servers with their data directories and their configuration as they were. They elect a leader by themselves.",
		"Remove the servers that are gone: `consul operator raft remove-peer`, `nomad operator raft remove-peer` or `vault operator raft remove-peer`.",
	},
	New: []string{
		"Copy the data directories of all servers to a safe place.",
		"Write a file peers.json into the folder `raft` of NAME that lists only NAME, and start it. All entries in its log then count as committed.",
		"Start the other servers with empty data directories, and let them join.",
	},
	Manual: "https://developer.hashicorp.com/consul/tutorials/operate-consul/recovery-outage",
}

// The main files of raft-boltdb and raft-wal.
const (
	boltName = "raft.db"
	walName  = "wal-meta.db"
)

// store finds the log below a data directory: in the folder itself, in "raft", or in "raft/wal".
func store(path string) (file string, found bool) {
	for _, name := range []string{walName, "wal/" + walName, "raft/wal/" + walName, boltName, "raft/" + boltName} {
		file = filepath.Join(path, filepath.FromSlash(name))
		if info, err := os.Stat(file); err == nil && info.Mode().IsRegular() {
			return file, true
		}
	}
	return "", false
}

// Is reports whether a folder holds the log of such a server.
func Is(path string) bool {
	_, found := store(path)
	return found
}

// Read reads the disk of a server.
func Read(path string) (*survivors.Disk, error) {
	file, found := store(path)
	if !found {
		return nil, fmt.Errorf("%s: holds neither %s nor %s", path, boltName, walName)
	}
	d := &survivors.Disk{Path: path, System: system}
	raft := filepath.Dir(file)
	if filepath.Base(raft) == "wal" {
		raft = filepath.Dir(raft)
	}
	if err := readStore(d, file); err != nil {
		return nil, err
	}
	logged := d.Configs
	d.Configs = nil
	snapshots(d, filepath.Join(raft, "snapshots"))
	vault(d, raft)
	// The snapshot's configuration supersedes those before it.
	for _, c := range logged {
		if c.Index > d.Snapshot.Index || d.Snapshot.Index == 0 {
			d.Configs = append(d.Configs, c)
		}
	}
	d.Commit = d.Snapshot.Index
	trimToSnapshot(d)
	slices.SortStableFunc(d.Configs, func(a, b survivors.Config) int { return cmp.Compare(a.Index, b.Index) })
	d.Member = name(raft)
	return d, nil
}

// readStore reads the log, the term and the vote.
func readStore(d *survivors.Disk, path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return err
	}
	db, err := bolt.Open(f, info.Size())
	if err != nil {
		damage(d, path, err)
		return nil
	}
	stable, order := "conf", binary.ByteOrder(binary.BigEndian)
	// The two stores differ in bucket name and byte order.
	if filepath.Base(path) == walName {
		stable, order = "stable", binary.LittleEndian
		segments(d, db, filepath.Dir(path))
	} else {
		boltLog(d, db)
	}
	if b := bucket(d, db, stable); b != nil {
		d.Term = number(d, b, "CurrentTerm", order)
		// A vote from an earlier term no longer counts.
		if vote, _ := b.Get("LastVoteCand"); number(d, b, "LastVoteTerm", order) == d.Term {
			d.Vote = printable(vote)
		}
	}
	return nil
}

// boltLog reads the log from the bucket of raft-boltdb: the index is the key.
func boltLog(d *survivors.Disk, db *bolt.File) {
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
		add(d, l)
		return true
	})
	if err != nil {
		damage(d, boltName, err)
	}
}

// bucket finds a bucket; nil if it is not there.
func bucket(d *survivors.Disk, db *bolt.File, name string) *bolt.Bucket {
	b, err := db.Bucket(name)
	if err != nil {
		damage(d, "bucket "+name, err)
	}
	return b
}

// number reads an 8-byte value, or returns 0.
func number(d *survivors.Disk, b *bolt.Bucket, key string, order binary.ByteOrder) uint64 {
	v, err := b.Get(key)
	if err != nil {
		damage(d, key, err)
	}
	if len(v) != 8 {
		return 0
	}
	return order.Uint64(v)
}

func damage(d *survivors.Disk, where string, err error) {
	if len(d.Damage) < 10 { // enough to know that the disk is a bad one
		d.Damage = append(d.Damage, survivors.Damage{Where: filepath.Base(where), What: err.Error()})
	}
}

// add appends an entry. Gaps are handled later, when the snapshot is known.
func add(d *survivors.Disk, l entry) {
	if l.kind == configuration {
		if c, err := parseConfiguration(l.index, l.data); err == nil {
			d.Configs = append(d.Configs, c)
		}
	}
	d.Log = append(d.Log, survivors.Entry{Index: l.index, Last: l.index, Term: l.term, Sum: l.sum()})
}

// trimToSnapshot keeps only the entries after the snapshot, because earlier ones may be stale. A gap after it is damage, and
// ends the log.
func trimToSnapshot(d *survivors.Disk) {
	at := slices.IndexFunc(d.Log, func(e survivors.Entry) bool { return e.Index > d.Snapshot.Index })
	if at < 0 {
		d.Log = nil
		return
	}
	log := d.Log[at:]
	expected := d.Snapshot.Index + 1
	if d.Snapshot.Index == 0 {
		expected = log[0].Index
	}
	for i, e := range log {
		if e.Index != expected {
			last := log[len(log)-1]
			d.Beyond = survivors.ID{Index: last.Index, Term: last.Term}
			damage(d, "the log", fmt.Errorf("entries %d to %d are missing", expected, e.Index-1))
			log = log[:i]
			break
		}
		expected++
	}
	d.Log = log
}

// name reads the server's id from the file node-id, or returns "".
func name(raft string) string {
	for _, dir := range []string{filepath.Dir(raft), raft} {
		if text, err := os.ReadFile(filepath.Join(dir, "node-id")); err == nil && len(text) < 256 {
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
