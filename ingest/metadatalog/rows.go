package metadatalog

import (
	"encoding/binary"
	"fmt"
	"io"

	"github.com/tracecheck/tracecheck/ingest"
)

// The types of the control records that begin and end a snapshot.
const (
	typeSnapshotHeader = 3
	typeSnapshotFooter = 4
)

// record makes the next row of the current batch. For a snapshot, all rows get the position at, its end
// offset.
func (n *node) record(of string, at *int64) {
	for n.records.Left > 0 {
		offset, key, value, ok, err := n.records.Next()
		where := offset
		if at != nil {
			where = *at
		}
		var text []byte
		known := false
		switch {
		case err != nil:
		case !ok:
			return
		case len(key) > 0 && at == nil: // a control record
			text, known = appendVoterSet(nil, key, value)
		case len(key) > 0:
			text, known = appendMark(nil, key)
		default:
			known, err = n.entry.read(offset, value)
		}
		switch {
		case err == errLater:
			text = []byte(" is not known")
		case err != nil:
			text = []byte(" cannot be read")
		case !known:
			continue
		case text == nil:
			if n.entry.Snapshot = at != nil; !n.entry.Snapshot {
				n.entry.Record.Time = max(n.batch.MaxTime, 0)
			}
			n.row, n.hasRow = ingest.Row{Offset: uint64(where), Decoded: n.entry}, true
			return
		}
		n.put(where, fmt.Sprintf("%s%s| offset: %d%s", n.prefix, of, offset, text))
		return
	}
}

// appendMark writes that a snapshot begins or ends.
func appendMark(line, key []byte) (_ []byte, known bool) {
	if len(key) < 4 {
		return line, false
	}
	switch binary.BigEndian.Uint16(key[2:]) {
	case typeSnapshotHeader:
		return append(line, " SnapshotHeader"...), true
	case typeSnapshotFooter:
		return append(line, " SnapshotFooter"...), true
	}
	return line, false
}

// unload makes the next row of the current snapshot. Its checksums have been verified.
func (n *node) unload() error {
	if n.records.Left <= 0 {
		switch err := n.loading.Next(&n.loaded); {
		case err == io.EOF:
			n.snapshot.Close()
			n.snapshot = nil
			return nil
		case err != nil:
			return fmt.Errorf("the snapshot that ends at offset %d: %w", n.ends, err)
		}
		n.records = n.loaded.All()
	}
	n.record("snapshot ", &n.ends)
	return nil
}
