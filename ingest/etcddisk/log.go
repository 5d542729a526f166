package etcddisk

import (
	"bufio"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"

	"github.com/tracecheck/tracecheck/ingest/protobuf"
	"github.com/tracecheck/tracecheck/survivors"
)

// walName is the name of a segment: its number, and the index of the first entry that may be in it.
var walName = regexp.MustCompile(`^([0-9a-f]{16})-([0-9a-f]{16})\.wal$`)

// wal reads the segments in their order.
func (r *reader) wal(dir string) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	var names []string
	for _, e := range entries {
		if walName.MatchString(e.Name()) {
			names = append(names, e.Name())
		}
	}
	slices.Sort(names)
	for i, name := range names {
		r.old = i+1 < len(names) && part(names[i+1], 2) <= r.newest
		if i > 0 && part(name, 1) != part(names[i-1], 1)+1 {
			r.damage(name, "the segment before it is missing")
			r.crc = 0
		}
		if err := r.segment(filepath.Join(dir, name), i == len(names)-1); err != nil {
			return err
		}
	}
	return nil
}

// part is the first or the second number in the name of a segment.
func part(name string, i int) uint64 {
	n, _ := strconv.ParseUint(walName.FindStringSubmatch(name)[i], 16, 64) // 16 hex digits always parse
	return n
}

func (r *reader) segment(path string, last bool) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return err
	}
	r.records(&segment{r: bufio.NewReaderSize(f, 256<<10), left: info.Size(), last: last, crc: r.crc}, filepath.Base(path))
	return nil
}

// records reads the records of a segment.
func (r *reader) records(s *segment, name string) {
	for {
		rec, err := s.next()
		var one errRecord
		switch {
		case err == io.EOF:
			r.crc = s.crc
			return
		case err == errTorn:
			r.disk.Torn = fmt.Sprintf("%s at byte %d", name, s.at)
			return
		case errors.As(err, &one): // one bad record; the next may be readable
			r.damage(name, err.Error())
		case err != nil:
			r.damage(name, err.Error())
			r.crc = 0
			return
		case !r.record(rec):
			r.damage(name, fmt.Sprintf("the record before byte %d cannot be read", s.at))
		}
	}
}

// damage records damage. In a segment that etcd no longer reads, it is only a note.
func (r *reader) damage(where, what string) {
	if r.old {
		r.disk.Notes = append(r.disk.Notes, fmt.Sprintf("%s: %s; that is older than the newest snapshot, and not needed", where, what))
		r.disk.Log, r.changes = nil, nil
		return
	}
	r.damaged = true
	if len(r.disk.Damage) < 10 { // enough to know that the disk is a bad one
		r.disk.Damage = append(r.disk.Damage, survivors.Damage{Where: where, What: what})
	}
}

// record applies a record. It returns false if the record is malformed.
func (r *reader) record(rec record) bool {
	switch rec.kind {
	case typeMetadata:
		return protobuf.Fields(rec.data, func(number int, v uint64, _ []byte) {
			switch number {
			case 1:
				r.node = v
			case 2:
				r.disk.Cluster = memberID(v)
			}
		})
	case typeEntry:
		e, ok := parseEntry(rec.data)
		return ok && r.entry(e)
	case typeState:
		s, ok := parseState(rec.data)
		if ok {
			r.state = s
		}
		return ok
	case typeSnapshot:
		p, ok := parsePoint(rec.data)
		if ok {
			r.snapshot(p)
		}
		return ok
	}
	return rec.kind == typeCRC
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
		Sum: crc32.Update(uint32(e.kind), castagnoli, e.data),
	})
	if e.kind != 0 {
		c, ok := parseChange(e)
		r.changes = append(r.changes, c)
		return ok
	}
	return true
}

// snapshot records a snapshot. One beyond the end of the log came from the leader, and replaces the log.
func (r *reader) snapshot(p point) {
	d := r.disk
	if p.Index == 0 || p.Index < d.Snapshot.Index {
		return
	}
	if p.Index > d.Last().Index && !r.damaged {
		d.Log = nil
	}
	d.Snapshot = p.ID
	if p.voters != nil {
		r.voters = p.voters
	}
}
