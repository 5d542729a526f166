package decode

import (
	"hash/maphash"
	"time"

	"github.com/tracecheck/tracecheck/ingest"
)

// duplicates finds the lines that a log shipper has sent again after an error, and those that two pages of an export
// share. They are equal to earlier ones, time stamp and all.
type duplicates struct {
	seen, older hashSet // of lines
	stamps      ingest.Stamps
	latest      int64 // the time of the last new line
	newest      int64 // the highest time so far; a later line is no copy
	copies      int   // how many lines in a row were equal to earlier ones

	// A line without a time cannot be told from a copy, except by the lines that follow it.
	undated     bool // the last line had no time
	startOrStop bool // a start or a stop is among the lines without a time since the last one that had one
	unsure      bool // a copy has followed such a line, and that has counted

	followsStartOrStop bool // the last line is such a copy; see [Decoder.TakeBack]
}

// seeStartOrStop notes that the last line was a start or a stop.
func (r *duplicates) seeStartOrStop() { r.startOrStop = r.startOrStop || r.undated }

func (r *duplicates) isUnsure() bool { return r.unsure || r.followsStartOrStop }

// seeQuiet takes a line that is not remembered. If it is new, so is any start or stop before it.
func (r *duplicates) seeQuiet(line []byte) {
	if !r.startOrStop {
		return
	}
	if stamp, dated := r.stamps.Read(line); dated && stamp.Time > r.newest {
		r.startOrStop = false
	}
}

// AwaitsTime reports whether only further lines can show if a start or a stop is new, because its own line has no time.
func (l *Decoder) AwaitsTime() bool { return l.duplicates != nil && l.duplicates.startOrStop }

// TakeBack reports whether the last line has shown such a start or stop to be a copy. The caller must then drop it.
func (l *Decoder) TakeBack() bool {
	if l.duplicates == nil || !l.duplicates.followsStartOrStop {
		return false
	}
	l.duplicates.followsStartOrStop = false
	return true
}

// remembered is how many lines are remembered at least.
const remembered = 1 << 14

var lineSeed = maphash.MakeSeed()

// repetition is what it means that a line is, or is not, equal to an earlier one.
type repetition uint8

const (
	newLine     repetition = iota
	mayRepeat              // its time is too coarse to tell whether the server has written it twice
	sameInstant            // a copy, or one of two equal lines within a millisecond; one of them says it all
	sentAgain
)

func (r *duplicates) see(line []byte) repetition {
	r.unsure, r.followsStartOrStop = r.isUnsure(), false
	stamp, dated := r.stamps.Read(line)
	if r.undated = !dated; r.undated {
		return newLine
	}
	afterStartOrStop := r.startOrStop
	r.startOrStop = false
	hash := maphash.Bytes(lineSeed, line)
	if stamp.Time <= r.newest && (r.seen.has(hash) || r.older.has(hash)) {
		r.copies++
		switch {
		case r.copies > 2, stamp.Time+max(stamp.Grain, raceTime) <= r.latest:
			r.followsStartOrStop = afterStartOrStop
			return sentAgain
		case stamp.Grain < int64(time.Second):
			r.followsStartOrStop = afterStartOrStop
			return sameInstant
		}
		return mayRepeat
	}
	if r.seen.count == remembered {
		r.seen, r.older = r.older, r.seen
		r.seen.clear()
	}
	r.seen.add(hash)
	r.latest, r.newest, r.copies = stamp.Time, max(r.newest, stamp.Time), 0
	return newLine
}

// raceTime is how late a thread may write a line whose time it has taken.
const raceTime = int64(10 * time.Millisecond)
