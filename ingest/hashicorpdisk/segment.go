package hashicorpdisk

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"time"

	"github.com/tracecheck/tracecheck/ingest/bolt"
	"github.com/tracecheck/tracecheck/ingest/sector"
)

// A raft-wal segment is a header followed by frames: entries, and an index at the end. Each write ends with a commit
// frame, which has the checksum of that write.
const (
	segmentMagic  = 0x58eb6b0d
	segmentHeader = 32
	frameHeader   = 8
	frameEntry    = 1
	frameIndex    = 2
	frameCommit   = 3
	maxPayload    = 64 << 20
)

// segmentInfo is what wal-meta.db says of a segment.
type segmentInfo struct {
	ID, BaseIndex, MinIndex, MaxIndex uint64 // truncation only moves MinIndex and MaxIndex; 0 is no maximum
	Codec                             uint64
	SealTime                          time.Time // zero while the segment is still being written
}

func (s segmentInfo) sealed() bool { return !s.SealTime.IsZero() }

func (s segmentInfo) name() string { return fmt.Sprintf("%020d-%016x.wal", s.BaseIndex, s.ID) }

// segments reads the log from the segments that wal-meta.db lists. Others are left over from a crash.
func (r *reader) segments(db *bolt.File, dir string) {
	d := r.disk
	meta := bucket(d, db, "wal-meta")
	if meta == nil {
		return
	}
	text, err := meta.Get("m")
	var state struct{ Segments []segmentInfo }
	if err == nil && text != nil {
		err = json.Unmarshal(text, &state)
	}
	if err != nil {
		damage(d, walName, err)
		return
	}
	for _, s := range state.Segments {
		data, err := os.ReadFile(filepath.Join(dir, s.name())) // they are cut at 64 MB
		if !s.sealed() && errors.Is(err, os.ErrNotExist) {
			// It is listed just before it is created. That moment is too short to trust it more than a lost file.
			err = errors.New("the newest segment is not here")
		}
		if err != nil {
			damage(d, s.name(), err)
			continue
		}
		r.segment(data, s)
	}
}

// segment adds the entries of all committed writes in a segment.
func (r *reader) segment(data []byte, s segmentInfo) {
	d := r.disk
	used := len(bytes.TrimRight(data, "\x00")) // the rest was allocated in advance
	if !s.sealed() && (used == 0 || len(data) < segmentHeader) {
		return // nothing was written to it yet
	}
	known := len(data) >= segmentHeader && binary.LittleEndian.Uint32(data) == segmentMagic && binary.LittleEndian.Uint64(data[24:]) == 1
	if !known || s.Codec != 1 {
		damage(d, s.name(), errors.New("its header or its codec is unknown"))
		return
	}
	next := s.BaseIndex
	for at, checked := segmentHeader, 0; at < used; checked = at { // the first checksum covers the header too
		w, sound := readWrite(data, at, checked)
		if sound && (len(w.entries) == 0 || w.entries[0].index >= next) {
			r.addWrite(w, s)
			next += uint64(len(w.entries))
			at = w.end
			continue
		}
		// A torn write is at the end of the newest segment. If a sound write follows, this is damage.
		resume, found := findWrite(data, at, used)
		switch {
		case found:
			damage(d, s.name(), fmt.Errorf("the write at byte %d is damaged, and sound ones follow it", at))
			at = resume
			continue
		case s.sealed() || !w.cut(data, at, checked, used):
			damage(d, s.name(), fmt.Errorf("the last write, at byte %d, is damaged", at))
		default:
			d.Torn = fmt.Sprintf("%s at byte %d", s.name(), at)
		}
		return
	}
	if s.sealed() && next <= s.MaxIndex && len(d.Damage) == 0 {
		damage(d, s.name(), fmt.Errorf("entries %d to %d are missing", next, s.MaxIndex))
	}
}

// A write is what one commit frame covers.
type write struct {
	entries []entry
	end     int // the position after its commit frame; 0 if it has none
}

// readWrite reads the frames from a position to the next commit frame, whose checksum covers the bytes from checked on.
func readWrite(data []byte, at, checked int) (w write, sound bool) {
	readable := true
	for at+frameHeader <= len(data) {
		kind, value := data[at], binary.LittleEndian.Uint32(data[at+4:])
		if kind == frameCommit {
			w.end = at + frameHeader
			return w, readable && at > checked && value == crc32.Checksum(data[checked:at], castagnoli)
		}
		at += frameHeader
		if kind != frameEntry && kind != frameIndex || value > maxPayload || int(value) > len(data)-at {
			break
		}
		if kind == frameEntry {
			e, err := parseBinary(data[at:][:value])
			readable = readable && err == nil
			w.entries = append(w.entries, e)
		}
		at += (int(value) + 7) / 8 * 8
	}
	return w, false
}

// cut reports whether a write that is not sound looks like one that was interrupted: a sector of it was never written, or
// the data end without a commit frame.
func (w write) cut(data []byte, at, checked, used int) bool {
	if w.end > 0 {
		return sector.Missing(data[at:w.end], int64(at))
	}
	last := (used - 1) / frameHeader * frameHeader
	if last+frameHeader > len(data) {
		return true
	}
	// A commit frame shows by its type, or by its checksum if the type is what was damaged.
	kind, value := binary.LittleEndian.Uint32(data[last:]), binary.LittleEndian.Uint32(data[last+4:])
	committed := kind == frameCommit || last > checked && value == crc32.Checksum(data[checked:last], castagnoli)
	return !committed || sector.Missing(data[at:last], int64(at))
}

// findWrite returns the position of the first sound write after a position.
func findWrite(data []byte, from, used int) (at int, found bool) {
	budget := 16 * len(data) // writes that only seem to begin somewhere must not take for ever
	for at = from + frameHeader; at < used && at+frameHeader <= len(data) && budget > 0; at += frameHeader {
		if binary.LittleEndian.Uint32(data[at:]) != frameEntry {
			continue
		}
		w, sound := readWrite(data, at, at)
		if sound {
			return at, true
		}
		budget -= max(w.end-at, len(w.entries)*frameHeader)
		if w.end > 0 { // the other entries of this write begin none
			at = w.end - frameHeader
		}
	}
	return 0, false
}

// addWrite adds the entries that the log still has: it may have been cut at both ends.
func (r *reader) addWrite(w write, s segmentInfo) {
	for _, e := range w.entries {
		if e.index >= s.MinIndex && (s.MaxIndex == 0 || e.index <= s.MaxIndex) {
			r.add(e)
		}
	}
}
