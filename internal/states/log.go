package states

import (
	"cmp"
	"math"
	"slices"
	"sort"
)

// after returns the writes of the entries after an index.
func (l *Log) after(index uint64) []Write {
	return l.Writes[sort.Search(len(l.Writes), func(i int) bool { return l.Writes[i].Index > index }):]
}

// writesBetween returns what the entries after from, and up to to, ask for. known is false unless a log has all of them.
func writesBetween(from, to uint64, databases ...*Database) (writes []Write, known bool) {
	if to <= from {
		return nil, true
	}
	for _, d := range databases {
		// A log beyond its own database may have entries that were overwritten since.
		if l := d.Log; l != nil && l.First <= from+1 && to <= min(l.Last, d.reach()) {
			return l.after(from)[:len(l.after(from))-len(l.after(to))], true
		}
	}
	return nil, false
}

// reach is the last entry whose effect d may hold.
func (d *Database) reach() uint64 {
	switch {
	case !d.Loose:
		return d.Applied
	case d.Log == nil || d.Log.Last < d.Applied:
		return math.MaxUint64
	}
	return d.Log.Last
}

// Unapplied reports whether the log beside d may have changes of keys that d lacks. Only the programs of users call it.
func (d *Database) Unapplied() bool {
	return d.Log == nil || slices.ContainsFunc(d.Log.after(d.Applied), func(w Write) bool { return w.Part == Keys || w.Part == "" })
}

// blur is over how many entries the pages of d may be spread, if it was copied while it was written. That is 0 if d and
// its log are of one moment. Otherwise the distance between them shows how fast entries came, and a large file takes longer.
func (d *Database) blur() uint64 {
	movesIndex := func(w Write) bool { return w.Part == Keys || !d.Loose }
	if d.Log == nil || d.Log.Last >= d.Applied && !slices.ContainsFunc(d.Log.after(d.Applied), movesIndex) {
		return 0
	}
	const least, margin, bytesPerEntry = 16, 4, 1 << 20
	return least + margin*distance(d.Log.Last, d.Applied) + uint64(d.Size/bytesPerEntry)
}

func distance(a, b uint64) uint64 { return max(a, b) - min(a, b) }

// A rowSet is some rows of a table.
type rowSet struct {
	all  bool
	rows map[uint64]bool
}

func (s rowSet) has(key []byte) bool { return s.all || s.rows[Hash(key)] }

// written returns the rows of a part that some writes may change.
func written(part Part, writes []Write) rowSet {
	s := rowSet{rows: map[uint64]bool{}}
	for _, w := range writes {
		if w.Part == part || w.Part == "" {
			s.all = s.all || w.Row == 0
			s.rows[w.Row] = true
		}
	}
	return s
}

// lagging returns the rows of a part in which two databases may differ, because one has applied more.
func lagging(part Part, a, b *Database) rowSet {
	writes, known := writesBetween(min(a.Applied, b.Applied), max(a.reach(), b.reach()), a, b)
	if !known {
		return rowSet{all: true}
	}
	return written(part, writes)
}

// mostRevisions is how many revisions can lie between a database and one that has applied at least as much.
func mostRevisions(behind, ahead *Database) (n uint64) {
	writes, known := writesBetween(behind.Applied, ahead.Applied, ahead)
	if !known {
		return ahead.Applied - behind.Applied
	}
	var last uint64
	for _, w := range writes {
		if (w.Part == Keys || w.Part == "") && w.Index != last {
			last = w.Index
			n++
		}
	}
	return n
}

// A row is what two databases have under one key.
type row struct {
	key    string
	sums   [2]uint32 // of the values; 0 for a side that lacks the key
	leases [2]uint64
}

func (w Write) concerns(part Part, r row) bool {
	switch {
	case w.Part != part:
		return false
	case w.Range != nil:
		return r.key >= w.Range[0] && (w.Range[1] == "" || r.key < w.Range[1])
	case w.Lease != 0:
		return slices.Contains(r.leases[:], w.Lease)
	}
	return w.Row == Hash([]byte(r.key))
}

// A ruling is an entry that both sides have applied, and whose effect only one of them shows.
type ruling struct {
	write Write
	key   string
	side  int       // the one that shows it
	log   *Database // beside which the entry is
}

// rule looks for the last entry that explains what one side has in a row. It returns nil if no log has one, or if the
// other side has not come that far.
func rule(part Part, r row, sides [2]*Database, all []*Database) *ruling {
	var found []*ruling
	for _, d := range all {
		if d.Log == nil {
			continue
		}
		upTo := min(d.Applied, max(sides[0].Applied, sides[1].Applied))
		for _, w := range slices.Backward(d.Log.Writes) {
			if side := slices.Index(r.sums[:], w.Sum); side >= 0 && w.Index <= upTo && w.concerns(part, r) {
				found = append(found, &ruling{w, r.key, side, d})
				break
			}
		}
	}
	if len(found) == 0 {
		return nil
	}
	last := slices.MaxFunc(found, func(a, b *ruling) int { return cmp.Compare(a.write.Index, b.write.Index) })
	if last.write.Index > sides[1-last.side].Applied {
		return nil
	}
	return last
}
