package steps

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/spec"
)

// This file joins the replicas of Kafka's metadata log. A record gets one row, however many hold it, and the rows stand in the
// order of their epochs. So a tail that was abandoned comes before the election that replaced it.

// logPlace is where a step stands in a metadata log.
type logPlace struct {
	Kind          placeKind
	Epoch, Offset uint64
	End           uint64 // of a batch
	Checksum      uint32 // likewise

	Leader     spec.ID // of the epoch; Nil if it is not known yet
	IsDisputed bool    // the epoch has had two
}

// placeKind orders the rows of one offset.
type placeKind uint8

const (
	outside placeKind = iota
	aside             // about one replica, such as the end of its snapshot
	batch             // it stands for its records until one has a row of its own
	record
)

func (p logPlace) leaderBy(book *spec.Book) spec.ID {
	if p.IsDisputed {
		return spec.Nil
	}
	return book.Lineage.Run(book.Lineage.Find(p.Epoch)).Leader
}

// writer names the leader that has appended the record. A log that begins late may never show it.
func (p logPlace) writer(book *spec.Book) string {
	leader := cmp.Or(p.Leader, p.leaderBy(book))
	return cmp.Or(when(leader != spec.Nil, book.Name(leader)), "?")
}

// oneLog collects rows until it is flushed.
type oneLog struct {
	rows     []*row
	run      *row   // the no-ops that have waited since the last flush
	later    []*row // about other files, such as quorum-state
	byRecord map[recordKey]*row
	begins   map[spec.ID]uint64 // the first offset of each replica
	printed  map[uint64]span    // by epoch, for replicas that come one after the other
}

type recordKey struct {
	kind          placeKind
	epoch, offset uint64
	checksum      uint32
	text          string
}

// span is a range of offsets, without its end.
type span struct{ start, end uint64 }

func (s span) has(offset uint64) bool { return s.start <= offset && offset < s.end }

func newOneLog() *oneLog {
	return &oneLog{run: &row{}, byRecord: map[recordKey]*row{}, begins: map[spec.ID]uint64{}, printed: map[uint64]span{}}
}

func keyOf(r *row) recordKey {
	return recordKey{r.InLog.Kind, r.InLog.Epoch, r.InLog.Offset, r.InLog.Checksum, r.Text}
}

func (l *oneLog) add(r *row) {
	switch r.InLog.Kind {
	case outside:
		l.later = append(l.later, r)
	case aside:
		l.rows = append(l.rows, r)
	default:
		l.addCopy(r)
	}
}

func (l *oneLog) addCopy(r *row) {
	at := r.InLog
	if _, hasBegun := l.begins[r.Server]; !hasBegun {
		l.begins[r.Server] = at.Offset
	}
	first, old := l.byRecord[keyOf(r)], l.printed[at.Epoch]
	switch {
	case first == nil && r.marks == nil && old.has(at.Offset):
		return
	case r.isQuiet() && l.run.InLog.Epoch == at.Epoch && (span{l.run.InLog.Offset, l.run.InLog.End}).has(at.Offset):
		first = l.run
	case first == nil:
		first, l.byRecord[keyOf(r)], l.rows = r, r, append(l.rows, r)
	case r.marks != nil: // the row takes the place of the finding
		first.Pos, first.marks = r.Pos, append(first.marks, r.marks...)
	}
	first.holders.Add(r.Server)
}

// mostRows bounds the memory.
const mostRows = 1 << 13

// overflow flushes the older rows if there are too many. The latest stay, since more copies of their records may come.
func (l *oneLog) overflow() []*row {
	if len(l.rows) < mostRows && len(l.later) < mostRows/8 {
		return nil
	}
	cut := len(l.rows) - len(l.rows)/8
	for cut < len(l.rows) && l.rows[cut].InLog.Offset == l.rows[cut-1].InLog.Offset { // a batch goes with its first record
		cut++
	}
	latest := l.rows[cut:]
	l.rows = l.rows[:cut]
	ready := l.flush(false)
	for _, r := range latest {
		l.rows, l.byRecord[keyOf(r)] = append(l.rows, r), r
	}
	return ready
}

// flush returns the rows so far. Unless the input has ended, the last batches wait for their records, or for more no-ops.
func (l *oneLog) flush(hasEnded bool) []*row {
	slices.SortStableFunc(l.rows, func(a, b *row) int {
		p, q := &a.InLog, &b.InLog
		return cmp.Or(cmp.Compare(p.Epoch, q.Epoch), cmp.Compare(p.Offset, q.Offset), cmp.Compare(p.Kind, q.Kind))
	})
	ready, later := fold(l.rows), l.later
	l.rows, l.later, l.run = nil, nil, &row{}
	clear(l.byRecord)
	if last := len(ready) - 1; !hasEnded && last >= 0 && ready[last].isQuiet() {
		l.run = ready[last]
		ready, l.rows = ready[:last], []*row{l.run}
	}
	for _, r := range ready {
		r.Text = l.textOf(r)
		if at := r.InLog; at.Kind == record || r.isQuiet() {
			old := cmp.Or(l.printed[at.Epoch], span{at.Offset, at.Offset})
			l.printed[at.Epoch] = span{min(old.start, at.Offset), max(old.end, at.Offset+1, at.End)}
		}
	}
	return append(ready, later...)
}

func (r *row) isQuiet() bool { return r.InLog.Kind == batch && r.marks == nil }

// fold ends each batch where the next row begins, and joins those that have no other records than no-ops.
func fold(rows []*row) (folded []*row) {
	last := &row{}
	for _, r := range rows {
		if run := &last.InLog; last.isQuiet() && run.Epoch == r.InLog.Epoch && run.End >= r.InLog.Offset {
			if r.isQuiet() && r.holders == last.holders {
				run.End = r.InLog.End
				continue
			}
			run.End = r.InLog.Offset
		}
		folded, last = append(folded, r), r
	}
	return slices.DeleteFunc(folded, func(r *row) bool { return r.isQuiet() && r.InLog.End <= r.InLog.Offset })
}

// textOf adds the offset of a row unless that is its place, and its holders unless all replicas have it.
func (l *oneLog) textOf(r *row) string {
	at, text, isOfDisk := r.InLog, r.Text, r.Pos.Unit != ""
	switch {
	case at.Kind != batch:
	case r.marks != nil:
		text = fmt.Sprintf("a batch of epoch %d that ends at %d", at.Epoch, at.End)
	case isOfDisk:
		text = prose.Plural(at.End-at.Offset, "no-op")
	default: // a dump may leave out the contents
		text = prose.Plural(at.End-at.Offset, "record") + " without a shown change"
	}
	isLacked := false
	for id, first := range l.begins {
		isLacked = isLacked || first <= at.Offset && !r.holders.Has(id)
	}
	if isLacked && at.Kind != aside {
		text += " (only on " + setText(r.group, r.holders) + ")"
	}
	return when(!isOfDisk, "offset ", at.Offset, ": ") + text
}
