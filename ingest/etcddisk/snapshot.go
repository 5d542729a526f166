package etcddisk

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/ingest/bolt"
	"github.com/tracecheck/tracecheck/ingest/protobuf"
)

// maxSnapshot is far beyond what etcd keeps in such a file; the data itself is in the database.
const maxSnapshot = 1 << 30

// snapshots reads the newest snapshot with a valid checksum. It may be the only record of the voters.
func (r *reader) snapshots(dir string) {
	names, _ := filepath.Glob(filepath.Join(dir, "*.snap")) // the pattern is a valid one
	slices.Sort(names)
	slices.Reverse(names)
	for _, path := range names {
		if info, err := os.Stat(path); err != nil || info.Size() > maxSnapshot {
			continue
		}
		text, err := os.ReadFile(path)
		if err == nil {
			var p point
			if p, err = openSnapshot(text); err == nil {
				r.voters = p.voters
				r.newest, r.disk.Commit = p.Index, p.Index
				return
			}
		}
		r.disk.Notes = append(r.disk.Notes, fmt.Sprintf("%s: %v", filepath.Base(path), err))
	}
}

// openSnapshot reads a .snap file: a checksum and a raftpb.Snapshot.
func openSnapshot(text []byte) (p point, err error) {
	var crc uint32
	var data []byte
	ok := protobuf.Fields(text, func(number int, v uint64, b []byte) {
		switch number {
		case 1:
			crc = uint32(v)
		case 2:
			data = b
		}
	})
	if !ok || len(data) == 0 || crc32.Checksum(data, castagnoli) != crc {
		return p, errors.New("the checksum of the snapshot does not match")
	}
	p, ok = parseSnapshot(data)
	if !ok {
		return p, errors.New("the snapshot cannot be read")
	}
	return p, nil
}

// database reads the last applied index and the members' names. An applied entry is committed, even if the log does not
// say so yet.
func (r *reader) database(path string) {
	f, err := os.Open(path)
	if err != nil {
		r.disk.Notes = append(r.disk.Notes, "the database member/snap/db is not here")
		return
	}
	defer f.Close()
	if err := r.tables(f); err != nil {
		r.disk.Notes = append(r.disk.Notes, fmt.Sprintf("member/snap/db: %v", err))
	}
}

func (r *reader) tables(f *os.File) error {
	info, err := f.Stat()
	if err != nil {
		return err
	}
	db, err := bolt.Open(f, info.Size())
	if err != nil {
		return err
	}
	meta, err := db.Bucket("meta")
	if err != nil {
		return err
	}
	if meta != nil {
		index, err := meta.Get("consistent_index")
		if err != nil {
			return err
		}
		if len(index) == 8 {
			r.disk.Commit = max(r.disk.Commit, binary.BigEndian.Uint64(index))
		}
	}
	members, err := db.Bucket("members")
	if err != nil || members == nil {
		return err
	}
	return members.Each(func(id, v []byte) bool {
		var m struct {
			Name string `json:"name"`
		}
		if json.Unmarshal(v, &m) == nil && m.Name != "" {
			r.disk.Names[strings.TrimLeft(string(id), "0")] = m.Name
		}
		return true
	})
}
