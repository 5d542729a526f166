package etcddisk

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/tracecheck/tracecheck/ingest/bolt"
	"github.com/tracecheck/tracecheck/survivors"
)

// A database is what member/snap/db says of the log and of the members. The zero value is a missing database.
type database struct {
	found   bool
	applied uint64            // consistent_index: the entries up to it are applied, and so committed
	version string            // storageVersion, such as "3.6.0"; empty before 3.6
	members map[string]member // by id
	removed map[string]bool
}

// A member is how etcd describes one, in its database and in the entries that add one.
type member struct {
	Name      string   `json:"name"`
	PeerURLs  []string `json:"peerURLs"`
	IsPromote bool     `json:"isPromote"` // in an entry: it makes a learner a voter
}

func (db *database) needsNoSnapshotFile() bool {
	var major, minor int
	_, err := fmt.Sscanf(db.version, "%d.%d", &major, &minor)
	return err == nil && (major > 3 || minor >= 7)
}

// knows reports whether a member was ever added.
func (db *database) knows(id string) bool {
	_, found := db.members[id]
	return found || db.removed[id]
}

// database reads one of the databases in member/snap.
func (r *reader) database(path string) {
	r.db = database{}
	f, err := os.Open(path)
	if errors.Is(err, os.ErrNotExist) {
		return
	}
	if err == nil {
		defer f.Close()
		err = r.db.read(f)
	}
	if err != nil {
		r.db.found = true
		r.disk.Damage = append(r.disk.Damage, survivors.Damage{Where: "member/snap/" + filepath.Base(path), What: err.Error()})
	}
}

func (db *database) read(f *os.File) error {
	info, err := f.Stat()
	if err != nil || info.Size() == 0 { // bbolt takes an empty file for a new database
		return err
	}
	file, err := bolt.Open(f, info.Size())
	if err != nil {
		return err
	}
	*db = database{found: true, members: map[string]member{}, removed: map[string]bool{}}
	each := func(bucket string, do func(k string, v []byte)) {
		if b, _ := file.Bucket(bucket); b != nil { // Verify reports what cannot be read
			_ = b.Each(func(k, v []byte) bool { do(string(k), v); return true })
		}
	}
	each("meta", func(k string, v []byte) {
		switch {
		case k == "consistent_index" && len(v) == 8:
			db.applied = binary.BigEndian.Uint64(v)
		case k == "storageVersion":
			db.version = string(v)
		}
	})
	each("members", func(id string, v []byte) {
		var m member
		_ = json.Unmarshal(v, &m) // its id is enough to know that it was added
		db.members[strings.TrimLeft(id, "0")] = m
	})
	each("members_removed", func(id string, _ []byte) { db.removed[strings.TrimLeft(id, "0")] = true })
	return file.Verify()
}
