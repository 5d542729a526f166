package logdir

import (
	"encoding/binary"
	"hash/crc32"
	"os"
	"strings"
)

// Producer is an entry of a producer snapshot.
type Producer struct {
	ID    int64
	Epoch int16
	// Sequence and Last are those of the last record, -1 if there is none in the epoch.
	Sequence int32
	Last     int64
	Open     int64 // the first offset of the open transaction; -1 if there is none
}

// Snapshot is the state of the producers when the log ended at offset At.
type Snapshot struct {
	At        int64
	Producers []Producer
}

const (
	snapshotHead  = 2 + 4 + 4 // version, checksum, count
	snapshotEntry = 8 + 2 + 4 + 8 + 4 + 8 + 4 + 8
	indexEntry    = 2 + 8 + 8 + 8 + 8
)

// Snapshots reads the producer snapshots. It skips incomplete ones and unknown versions.
func (p *Partition) Snapshots() (all []Snapshot) {
	for _, f := range p.snapshots {
		if producers, ok := readSnapshot(f.Path); ok {
			all = append(all, Snapshot{f.Offset, producers})
		}
	}
	return all
}

func readSnapshot(path string) (all []Producer, ok bool) {
	b, err := os.ReadFile(path)
	if err != nil || len(b) < snapshotHead || binary.BigEndian.Uint16(b) != 1 ||
		binary.BigEndian.Uint32(b[2:]) != crc32.Checksum(b[6:], crc32.MakeTable(crc32.Castagnoli)) {
		return nil, false
	}
	count := int64(binary.BigEndian.Uint32(b[6:]))
	b = b[snapshotHead:]
	if count*snapshotEntry != int64(len(b)) {
		return nil, false
	}
	for ; len(b) > 0; b = b[snapshotEntry:] {
		all = append(all, Producer{
			ID: int64(binary.BigEndian.Uint64(b)), Epoch: int16(binary.BigEndian.Uint16(b[8:])), Sequence: int32(binary.BigEndian.Uint32(b[10:])),
			Last: int64(binary.BigEndian.Uint64(b[14:])), Open: int64(binary.BigEndian.Uint64(b[38:])),
		})
	}
	return all, true
}

// Aborted is an entry of a transaction index: the offsets of an aborted transaction, from its first record to its marker.
type Aborted struct{ Producer, First, Last int64 }

// Index reads the transaction index of a segment. ok is false if there is none, or if it has a form that is not known.
func Index(segment string) (all []Aborted, ok bool) {
	b, err := os.ReadFile(strings.TrimSuffix(segment, ".log") + ".txnindex")
	if err != nil {
		return nil, false
	}
	for ; len(b) >= indexEntry; b = b[indexEntry:] {
		if binary.BigEndian.Uint16(b) != 0 {
			return nil, false
		}
		all = append(all, Aborted{int64(binary.BigEndian.Uint64(b[2:])), int64(binary.BigEndian.Uint64(b[10:])), int64(binary.BigEndian.Uint64(b[18:]))})
	}
	return all, true
}
