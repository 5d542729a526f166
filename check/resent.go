package check

import (
	"hash/maphash"
	"time"

	"github.com/tracecheck/tracecheck/ingest"
)

// resent finds the lines that a log shipper has sent again after an error, and those that two pages of an export
// share. They are equal to earlier ones, time stamp and all.
type resent struct {
	seen, older map[uint64]bool // hashes of lines
	stamps      ingest.Stamps
	latest      int64 // the time of the last new line
	copying     bool  // the last line was a copy
}

// remembered is how many lines are remembered at least.
const remembered = 1 << 14

var lineSeed = maphash.MakeSeed()

// copy says whether a line repeats an earlier one. maybe is set if the server may as well have written it twice.
func (r *resent) copy(line []byte) (is, maybe bool) {
	stamp, dated := r.stamps.Read(line)
	if !dated {
		return false, false
	}
	hash := maphash.Bytes(lineSeed, line)
	if r.seen[hash] || r.older[hash] {
		r.copying = r.copying || stamp.Time < r.latest || stamp.Grain < int64(time.Second)
		return r.copying, !r.copying
	}
	if r.seen == nil || len(r.seen) == remembered {
		r.older = r.seen
		r.seen = map[uint64]bool{}
	}
	r.seen[hash] = true
	r.latest, r.copying = stamp.Time, false
	return false, false
}
