package etcddisk

import (
	"cmp"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"slices"

	"github.com/tracecheck/tracecheck/ingest/protobuf"
)

// maxSnapshot is far beyond what etcd keeps in such a file; the data itself is in the database.
const maxSnapshot = 1 << 30

// snapshots reads the snapshot files that have a valid checksum, the oldest first.
func (r *reader) snapshots(dir string) {
	entries, _ := os.ReadDir(dir) // a folder that cannot be listed has none
	for _, e := range entries {
		if info, err := e.Info(); err != nil || filepath.Ext(e.Name()) != ".snap" || info.Size() > maxSnapshot {
			continue
		}
		p, err := readSnapshot(filepath.Join(dir, e.Name()))
		if err != nil {
			r.disk.Notes = append(r.disk.Notes, fmt.Sprintf("%s: %v", e.Name(), err))
			continue
		}
		r.files = append(r.files, p)
	}
}

// newestFile is the index of the newest snapshot file; 0 if there is none.
func (r *reader) newestFile() uint64 {
	if len(r.files) == 0 {
		return 0
	}
	return r.files[len(r.files)-1].Index
}

// startingPoint returns the snapshot that etcd starts from: the newest one that the log records and shows to be committed.
// Before version 3.7 its file must be there too. Without any, etcd starts from the first entry.
func (r *reader) startingPoint() point {
	for _, p := range slices.Backward(r.logged) {
		if p.Index > r.state.commit {
			continue
		}
		if at := slices.IndexFunc(r.files, func(file point) bool { return file.ID == p.ID }); at >= 0 {
			return r.files[at]
		}
		if r.needsNoSnapshotFile() {
			return p
		}
	}
	return point{}
}

// needsNoSnapshotFile reports whether the member runs 3.7 or later. If its database is lost, the log tells.
func (r *reader) needsNoSnapshotFile() bool { return atLeast(cmp.Or(r.db.version, r.version), 3, 7) }

func readSnapshot(path string) (point, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return point{}, err
	}
	return openSnapshot(text)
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
