package metadatalog

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strconv"

	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/ingest/recordbatch"
)

// node reads one node's folder as rows, in offset order: the start of the log, its batches and snapshots, and then the
// other files.
type node struct {
	folder *Folder
	part   *Folder // that is being read: folder, or one that has diverged from it
	index  int     // among the nodes of the feed
	prefix string  // "node 2: "

	segment     int           // index of the next segment to open
	open        io.ReadCloser // the current segment; nil between segments
	batches     *batches
	batch       Batch
	pending     bool     // batch is read and not delivered
	end         int64    // the offset after the last delivered batch
	epoch       int32    // of the last sound batch; 0 before the first
	afterDamage bool     // a batch was skipped since then, so end may be wrong
	snapshots   []file   // not delivered yet
	extra       []string // rows for leader-epoch-checkpoint and quorum-state; they come last
	listed      int      // how many directories of topics were delivered
	lines       textLines
	started     bool

	records recordbatch.Records // the undelivered records of the current batch

	// The snapshot whose records are being delivered, nil without one.
	snapshot io.ReadCloser
	ends     int64 // its end offset
	loading  *batches
	loaded   Batch

	row     ingest.Row // the next
	hasRow  bool
	waiting []ingest.Row // the rows after it
	entry   *Entry
}

func newNode(f *Folder, index int) *node {
	n := &node{folder: f, part: f, index: index, prefix: "node " + f.Node + ": ", snapshots: f.snapshots, entry: &Entry{Node: []byte(f.Node)}}
	for _, e := range f.epochs {
		n.extra = append(n.extra, fmt.Sprintf("%sleader-epoch-checkpoint: epoch %d startOffset %d", n.prefix, e.epoch, e.start))
	}
	if f.state != "" {
		n.extra = append(n.extra, n.prefix+"quorum-state: "+f.state)
	}
	return n
}

// peek returns the next row; io.EOF at the end.
func (n *node) peek() (*ingest.Row, error) {
	for !n.hasRow {
		if len(n.waiting) > 0 {
			n.row, n.waiting, n.hasRow = n.waiting[0], n.waiting[1:], true
			break
		}
		if err := n.advance(); err != nil {
			return nil, err
		}
	}
	return &n.row, nil
}

// put queues a row of text.
func (n *node) put(offset int64, text string) {
	n.waiting = append(n.waiting, ingest.Row{Offset: uint64(offset), Value: []byte(text)})
}

// advance takes one step through the folder. It may produce several rows, or none.
func (n *node) advance() error {
	if !n.started {
		n.started = true
		n.begin()
		return nil
	}
	if n.snapshot != nil {
		return n.unload()
	}
	if n.records.Left > 0 {
		n.record("", nil)
		return nil
	}
	if !n.pending {
		if err := n.load(); err != nil {
			return err
		}
		if len(n.waiting) > 0 {
			return nil
		}
	}
	// A snapshot goes right after the last batch that it covers, so that it can be compared with the log at that point.
	if len(n.snapshots) > 0 && (!n.pending || n.snapshots[0].offset <= n.batch.Base) {
		s := n.snapshots[0]
		n.snapshots = n.snapshots[1:]
		return n.openSnapshot(s)
	}
	if n.pending {
		n.pending = false
		n.end = n.batch.Last + 1
		if n.entry.Batch = &n.batch; n.batch.Control || n.batch.Epoch < 0 { // the adapter reports the latter as damaged
			n.put(n.batch.Base, string(n.entry.AppendText(nil)))
		} else {
			n.row, n.hasRow = ingest.Row{Offset: uint64(n.batch.Base), Decoded: n.entry}, true
		}
		n.records = n.batch.All()
		// Compressed records are not decoded. These rows make the rules forget what they may have changed.
		switch {
		case n.batch.Codec != 0 && n.batch.Control:
			n.put(n.batch.Base, fmt.Sprintf("%s| offset: %d KRaftVoters", n.prefix, n.batch.Base))
		case n.batch.Codec != 0:
			n.put(n.batch.Base, fmt.Sprintf("%s| offset: %d is not known", n.prefix, n.batch.Base))
		}
		return nil
	}
	if next := n.part.diverged; next != nil {
		n.continueWith(next)
		return nil
	}
	if len(n.extra) > 0 {
		n.put(n.end, n.extra[0])
		n.extra = n.extra[1:]
		return nil
	}
	if n.listed < len(n.folder.topics) {
		n.put(firstDirectory+int64(n.listed), n.folder.topics[n.listed].text(n.folder.Node))
		n.listed++
		return nil
	}
	return n.nextLine()
}

// continueWith reads a folder whose log begins anew.
func (n *node) continueWith(part *Folder) {
	n.part, n.snapshots, n.segment, n.started = part, part.snapshots, 0, false
}

// begin says where the log begins and where the latest snapshot ends.
func (n *node) begin() {
	if len(n.part.segments) == 0 {
		if len(n.part.epochs) > 0 { // whatever a node deletes, it keeps an active segment
			n.waiting = append(n.waiting, ingest.Row{Lost: true, Aside: "leader-epoch-checkpoint lists records, but there is no segment; the *.log files were deleted, renamed, compressed, or not copied"})
		}
		return
	}
	n.end = n.part.segments[0].offset
	text := n.prefix + "log begins at offset " + strconv.FormatInt(n.end, 10)
	if n.folder.whole {
		latest := int64(0)
		if k := len(n.part.snapshots); k > 0 {
			latest = n.part.snapshots[k-1].offset
		}
		text += ", latest snapshot ends at " + strconv.FormatInt(latest, 10)
	}
	n.put(n.end, text)
}

// load reads the next batch, and opens the next segment if needed. At the end, and before a snapshot between two segments,
// pending stays false.
func (n *node) load() error {
	wasCleaned := false // a segment is gone, which a snapshot has replaced
	for {
		if n.open == nil {
			isSnapshotDue := len(n.snapshots) > 0 && n.snapshots[0].offset <= n.end // a gap may follow
			if n.segment == len(n.part.segments) || isSnapshotDue {
				return nil
			}
			s := n.part.segments[n.segment]
			n.segment++
			f, err := s.open()
			if err != nil && s.isGone() {
				wasCleaned = true
				continue
			}
			if err != nil {
				return err
			}
			n.open, n.batches = f, newBatches(f)
			followsSnapshot := len(n.snapshots) > 0 && n.snapshots[0].offset == s.offset
			wasSkipped := followsSnapshot && s.offset != n.end && n.folder.Address != "" // the leader has sent that in place of the records
			if wasSkipped || wasCleaned {
				n.end = s.offset
				n.put(n.end, fmt.Sprintf("%slog begins at offset %d", n.prefix, n.end))
				return nil
			}
			if s.offset != n.end { // a segment is missing; perhaps the log changed while it was copied
				n.waiting = append(n.waiting, ingest.Row{Offset: uint64(n.end), Lost: true})
				if s.offset > n.end { // no gap explains an overlap
					n.put(s.offset, fmt.Sprintf("%slog goes on at offset %d", n.prefix, s.offset))
				}
				n.end = s.offset
				return nil
			}
		}
		err := n.batches.Next(&n.batch)
		if err == nil && n.hasFlippedBit() {
			err, n.batch.Last = errFlipped, n.end+n.batch.Last-n.batch.Base
		}
		if err == nil {
			n.pending, n.epoch, n.afterDamage = true, n.batch.Epoch, false
			return nil
		}
		n.afterDamage = n.afterDamage || err != io.EOF
		switch name := filepath.Base(n.part.segments[n.segment-1].path); {
		case errors.Is(err, recordbatch.ErrCRC), err == errFlipped:
			n.put(n.end, fmt.Sprintf("%sdamaged: %s: at byte %d: %v", n.prefix, name, n.batch.Position, err))
			if n.batch.Last < maxOffset {
				n.end = max(n.end, n.batch.Last+1)
			}
			return nil
		case errors.Is(err, recordbatch.ErrTorn):
			what := "damaged"
			// Only the last segment may end with an interrupted write.
			if n.segment == len(n.part.segments) {
				what = "torn"
			}
			n.put(n.end, fmt.Sprintf("%s%s: %s: %v", n.prefix, what, name, err))
			n.shut()
			return nil
		case err != io.EOF:
			return fmt.Errorf("%s: %w", n.part.segments[n.segment-1].path, err)
		}
		n.shut()
	}
}

func (n *node) shut() {
	if n.folder.dump != nil {
		n.folder.dump.reader.Close()
	}
	if n.lines.source != nil {
		n.lines.source.Close()
	}
	for _, f := range []*io.ReadCloser{&n.open, &n.snapshot} {
		if *f != nil {
			(*f).Close()
			*f = nil
		}
	}
}

// openSnapshot verifies the checksums of a snapshot, and queues its first row.
func (n *node) openSnapshot(s file) error {
	err := readSnapshot(s, func(*Batch) {})
	if s.isGone() {
		return nil
	}
	n.put(s.offset, fmt.Sprintf("%ssnapshot end offset: %d, epoch: %d", n.prefix, s.offset, s.epoch))
	switch {
	case errors.Is(err, recordbatch.ErrCRC), errors.Is(err, recordbatch.ErrTorn), errors.Is(err, errNoFooter), errors.Is(err, errEmpty):
		n.put(s.offset, fmt.Sprintf("%sdamaged: %s: %v", n.prefix, filepath.Base(s.path), err))
	case err != nil:
		return fmt.Errorf("%s: %w", s.path, err)
	case s.offset > 0 && len(n.part.segments) > 0 && s.offset >= n.part.segments[0].offset: // its records matter only if the log reaches it
		again, err := s.open()
		if err != nil {
			return err
		}
		n.snapshot, n.loading, n.ends = again, newBatches(again), s.offset
	}
	return nil
}

// appendBatch writes a batch in the words of kafka-dump-log.
func appendBatch(line []byte, b *Batch) []byte {
	line = strconv.AppendInt(append(line, "baseOffset: "...), b.Base, 10)
	line = strconv.AppendInt(append(line, " lastOffset: "...), b.Last, 10)
	line = strconv.AppendInt(append(line, " count: "...), int64(b.Count), 10)
	line = strconv.AppendInt(append(line, " partitionLeaderEpoch: "...), int64(b.Epoch), 10)
	line = strconv.AppendBool(append(line, " isControl: "...), b.Control)
	line = strconv.AppendInt(append(line, " position: "...), b.Position, 10)
	line = strconv.AppendInt(append(line, " CreateTime: "...), b.Time, 10)
	line = strconv.AppendInt(append(line, " size: "...), int64(b.Size), 10)
	line = strconv.AppendUint(append(line, " crc: "...), uint64(b.CRC), 10)
	line = append(line, " isvalid: true"...)
	if change, ok := leaderChange(b); ok {
		line = append(append(line, " LeaderChange: "...), change...)
	}
	return line
}
