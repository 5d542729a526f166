package etcddisk

import (
	"bytes"
	"cmp"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"sort"
	"strconv"

	"github.com/tracecheck/tracecheck/ingest/protobuf"
	"github.com/tracecheck/tracecheck/internal/hidden"
	"github.com/tracecheck/tracecheck/internal/states"
	"github.com/tracecheck/tracecheck/survivors"
)

// walName is the name of a segment: its number, and the index of the first entry that may be in it.
var walName = regexp.MustCompile(`^([0-9a-f]{16})-([0-9a-f]{16})\.wal$`)

// wal reads the segments in their order.
func (r *reader) wal(dir string) error {
	names := segmentNames(dir)
	switch {
	case len(names) > 0:
		r.noteFile(filepath.Join(dir, names[len(names)-1]))
	case exists(dir):
		r.cannotStart("its write-ahead log is lost")
	default: // with --wal-dir, etcd does not make that folder
		r.cannotStart("its write-ahead log is not here")
		r.disk.LogElsewhere = true
	}
	var buffer bytes.Buffer // etcd cuts them at 64 MB
	for i, name := range names {
		r.old = i+1 < len(names) && part(names[i+1], 2) <= r.newestFile()
		if i > 0 && part(name, 1) != part(names[i-1], 1)+1 {
			r.damage(name, "the segment before it is missing")
			r.crc = 0
		}
		if err := readInto(&buffer, filepath.Join(dir, name)); err != nil {
			return err
		}
		r.records(&segment{data: buffer.Bytes(), last: i == len(names)-1, crc: r.crc}, name)
	}
	return nil
}

// noteFile takes note of when a file was changed. etcd's entries have no time.
func (r *reader) noteFile(path string) {
	if info, err := os.Stat(path); err == nil && r.disk.FileTime == 0 {
		r.disk.FileTime = info.ModTime().UnixMilli()
	}
}

// IsLog reports whether a folder has the segments of a write-ahead log.
func IsLog(path string) bool { return len(segmentNames(path)) > 0 }

func readInto(buffer *bytes.Buffer, path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	buffer.Reset()
	if info, err := f.Stat(); err == nil && int(info.Size())+bytes.MinRead > buffer.Cap() {
		const overshoot = 2 << 20 // a segment ends with a whole record, so the next may be a little longer
		*buffer = *bytes.NewBuffer(make([]byte, 0, info.Size()+min(info.Size(), overshoot)+bytes.MinRead))
	}
	_, err = buffer.ReadFrom(f)
	return err
}

// segmentNames lists the segments in a folder, in their order.
func segmentNames(dir string) (names []string) {
	entries, _ := os.ReadDir(dir) // a folder that cannot be listed has none
	for _, e := range entries {
		if walName.MatchString(e.Name()) {
			names = append(names, e.Name())
		}
	}
	return names
}

// part is the first or the second number in the name of a segment.
func part(name string, i int) uint64 {
	n, _ := strconv.ParseUint(walName.FindStringSubmatch(name)[i], 16, 64) // 16 hex digits always parse
	return n
}

// records reads the records of a segment.
func (r *reader) records(s *segment, name string) {
	for {
		rec, err := s.next()
		switch {
		case err == io.EOF:
			r.crc = s.crc
			return
		case err == errTorn:
			r.disk.Torn = fmt.Sprintf("%s at byte %d", name, s.at)
			return
		case err != nil:
			r.damage(name, err.Error())
		case !r.record(rec):
			r.damage(name, fmt.Sprintf("the record before byte %d cannot be read", s.at))
		}
	}
}

// damage records damage. That keeps etcd from starting even in a segment before its snapshot, because it reads them all
// to find the snapshots. But the log after such a segment is whole.
func (r *reader) damage(where, what string) {
	if len(r.disk.Damage) < 10 { // enough to know that the disk is a bad one
		r.disk.Damage = append(r.disk.Damage, survivors.Damage{Where: where, What: what})
	}
	if r.old {
		r.dropLog()
		return
	}
	r.damaged = true
}

func (r *reader) dropLog() { r.disk.Log, r.changes, r.writes = nil, nil, states.Log{} }

// maxTerm is more than any cluster reaches, and less than nearly every member id.
const maxTerm = 1 << 48

// record applies a record. It returns false if the record is malformed. The checksum does not cover its type, so its
// content must fit that.
func (r *reader) record(rec record) bool {
	switch rec.kind {
	case typeMetadata:
		return r.metadata(rec.data)
	case typeEntry:
		e, ok := parseEntry(rec.data)
		return ok && e.Term > 0 && e.Term < maxTerm && r.entry(e)
	case typeState:
		s, ok := parseState(rec.data)
		ok = ok && s.term >= r.state.term && s.term < maxTerm
		if ok {
			r.setState(s)
		}
		return ok
	case typeSnapshot:
		p, ok := parsePoint(rec.data)
		ok = ok && p.Term < maxTerm
		if ok {
			r.snapshot(p)
		}
		return ok
	}
	return rec.kind == typeCRC
}

func (r *reader) setState(s hardState) {
	if s.commit != r.state.commit {
		r.earlierCommit = r.state.commit
	}
	r.state = s
}

// metadata reads the ids of the member and its cluster, which every segment repeats.
func (r *reader) metadata(data []byte) bool {
	var node, cluster uint64
	ok := protobuf.Fields(data, func(number int, v uint64, _ []byte) {
		switch number {
		case 1:
			node = v
		case 2:
			cluster = v
		}
	})
	if !ok || r.node != 0 && r.node != node {
		return false
	}
	r.node = node
	r.disk.Cluster = memberID(cluster)
	return true
}

// entry appends an entry, and returns false if that leaves a gap. The file is append-only, so a repeated index replaces
// that entry and all later ones.
func (r *reader) entry(e entry) bool {
	d := r.disk
	if r.damaged {
		d.Beyond = e.ID
		return true
	}
	if n := len(d.Log); n > 0 {
		first, next := d.Log[0].Index, d.Log[n-1].Index+1
		switch {
		case e.Index > next:
			return false
		case e.Index < first:
			d.Log = d.Log[:0]
		default:
			d.Log = d.Log[:e.Index-first]
		}
	}
	for n := len(r.changes); n > 0 && r.changes[n-1].index >= e.Index; n-- {
		r.changes = r.changes[:n-1]
	}
	d.Log = append(d.Log, survivors.Entry{
		Index: e.Index, Last: e.Index, Term: e.Term,
		Sum: crc32.Update(uint32(e.kind), castagnoli, e.data), Kind: e.class(),
	})
	r.writes.Add(e.Index, writesOf(e)...)
	if e.kind != 0 {
		c, ok := parseChange(e)
		r.changes = append(r.changes, c)
		return ok
	}
	r.version = cmp.Or(clusterVersionOf(e), r.version)
	return true
}

// snapshot records a snapshot. One whose last entry is not in the log came from the leader, and replaces the log.
func (r *reader) snapshot(p point) {
	d := r.disk
	r.logged = append(r.logged, p)
	if p.Index == 0 || p.Index < d.Snapshot.Index {
		return
	}
	first := d.First()
	overwrites := first > 0 && p.Index >= first && (p.Index-first >= uint64(len(d.Log)) || d.Log[p.Index-first].Term != p.Term)
	if overwrites && !r.damaged {
		hidden.AddReplaced(d, r.committedBefore(p))
		r.dropLog()
	}
	d.Snapshot = p.ID
}

// committedBefore returns the entries that were committed when a leader's snapshot arrived. The snapshot commits none of the others.
func (r *reader) committedBefore(snapshot point) []survivors.Entry {
	commit, log := r.state.commit, r.disk.Log
	if commit >= snapshot.Index { // older releases write the state that comes with a snapshot first
		commit = r.earlierCommit
	}
	return log[:sort.Search(len(log), func(i int) bool { return log[i].Index > commit })]
}
