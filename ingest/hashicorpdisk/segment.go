package hashicorpdisk

import (
	"bufio"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/tracecheck/tracecheck/ingest/bolt"
	"github.com/tracecheck/tracecheck/ingest/sector"
	"github.com/tracecheck/tracecheck/survivors"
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

func (s segmentInfo) name() string { return fmt.Sprintf("%020d-%016x.wal", s.BaseIndex, s.ID) }

// segments reads the log from the segments that wal-meta.db lists. Others are left over from a crash.
func segments(d *survivors.Disk, db *bolt.File, dir string) {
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
		open := s.SealTime.IsZero()
		f, err := os.Open(filepath.Join(dir, s.name()))
		if open && errors.Is(err, os.ErrNotExist) {
			continue // it is listed before it is created
		}
		if err != nil {
			damage(d, s.name(), err)
			continue
		}
		readSegment(d, f, s)
		f.Close()
	}
}

// readSegment adds the entries of all committed writes in a segment.
func readSegment(d *survivors.Disk, f io.Reader, s segmentInfo) {
	r := bufio.NewReaderSize(f, 256<<10)
	head := make([]byte, segmentHeader)
	_, err := io.ReadFull(r, head)
	switch {
	case s.SealTime.IsZero() && (err != nil || binary.LittleEndian.Uint32(head) == 0):
		return // nothing was written to it yet
	case err != nil:
		damage(d, s.name(), err)
		return
	case binary.LittleEndian.Uint32(head) != segmentMagic || binary.LittleEndian.Uint64(head[24:]) != s.Codec || s.Codec != 1:
		damage(d, s.name(), errors.New("its header or its codec is unknown"))
		return
	}
	w := write{crc: crc32.Checksum(head, castagnoli)}
	at, next := int64(segmentHeader), s.BaseIndex
	for {
		f, err := readFrame(r)
		if err != nil {
			ended(d, s, err, at, len(w.entries) > 0)
			return
		}
		switch f.kind {
		case frameEntry:
			e, err := parseBinary(f.all[frameHeader : frameHeader+f.value])
			if err != nil || e.index != next {
				damage(d, s.name(), fmt.Errorf("the entry at byte %d cannot be read", at))
			}
			e.index = next
			next++
			w.entries = append(w.entries, e)
			fallthrough
		case frameIndex:
			w.crc = crc32.Update(w.crc, castagnoli, f.all)
			w.cut = w.cut || sector.Missing(f.all, at)
		case frameCommit:
			if f.value == w.crc {
				w.add(d, s)
			} else if w.cut && s.SealTime.IsZero() {
				d.Torn = fmt.Sprintf("%s before byte %d", s.name(), at)
				return
			} else {
				damage(d, s.name(), fmt.Errorf("the checksum at byte %d does not match", at))
			}
			w = write{}
		}
		at += int64(len(f.all))
	}
}

// A write is what one commit frame covers.
type write struct {
	entries []entry
	crc     uint32
	cut     bool // a sector of it was never written
}

// add adds the entries that the log still has: it may have been cut at both ends.
func (w write) add(d *survivors.Disk, s segmentInfo) {
	for _, e := range w.entries {
		if e.index >= s.MinIndex && (s.MaxIndex == 0 || e.index <= s.MaxIndex) {
			add(d, e)
		}
	}
}

// ended classifies an early end: a torn write in the newest segment, damage in a sealed one.
func ended(d *survivors.Disk, s segmentInfo, err error, at int64, open bool) {
	sealed := !s.SealTime.IsZero()
	switch {
	case sealed && (err != io.EOF || open):
		damage(d, s.name(), err)
	case err != io.EOF || open:
		d.Torn = fmt.Sprintf("%s at byte %d", s.name(), at)
	}
}

type frame struct {
	kind  byte
	value uint32 // the length of the payload, or the checksum of a commit
	all   []byte // including header and padding
}

// readFrame reads a frame. io.EOF is the end, or space that was allocated in advance.
func readFrame(r io.Reader) (f frame, err error) {
	head := make([]byte, frameHeader)
	if _, err := io.ReadFull(r, head); err == io.ErrUnexpectedEOF || err == io.EOF {
		return f, io.EOF
	} else if err != nil {
		return f, err
	}
	f.kind, f.value = head[0], binary.LittleEndian.Uint32(head[4:])
	switch {
	case binary.LittleEndian.Uint64(head) == 0:
		return f, io.EOF
	case f.kind == frameCommit:
		f.all = head
		return f, nil
	case f.kind != frameEntry && f.kind != frameIndex || f.value > maxPayload:
		return f, errors.New("a frame cannot be read")
	}
	f.all = make([]byte, frameHeader+(int(f.value)+7)/8*8)
	copy(f.all, head)
	if _, err = io.ReadFull(r, f.all[frameHeader:]); err == io.EOF {
		err = io.ErrUnexpectedEOF
	}
	return f, err
}
