package drive

import (
	"fmt"
	"hash/fnv"
	"maps"
	"slices"

	"github.com/tracecheck/tracecheck/report"
)

// Reported is what watchers have been given, and by which trace. Lines that are checked a second time do not repeat it. Nil
// remembers nothing.
type Reported struct {
	young, old map[uint64]int // the number of the trace, by the digest of the key
	traces     int            // how many have been numbered, from 1
}

// reportedKey identifies a finding or an event.
type reportedKey struct {
	what string
	at   report.Position
	open bool
}

func findingKey(f *report.Finding) reportedKey { return reportedKey{f.Rule.ID, f.Pos, f.Open} }

// digest is the same in every process, because saved states hold it.
func (k reportedKey) digest() uint64 {
	h := fnv.New64a()
	fmt.Fprintf(h, "%q %q %d %t", k.what, k.at.Source, k.at.Line, k.open)
	return h.Sum64()
}

// maxReported bounds the memory of an endless run.
const maxReported = 1 << 13

// enrol numbers a new trace, which has reported some digests before a restart.
func (r *Reported) enrol(digests []uint64) (trace int) {
	if r == nil {
		return 0
	}
	r.traces++
	for _, digest := range digests {
		r.add(digest, r.traces)
	}
	return r.traces
}

// by returns the number of the trace that has reported something, or 0.
func (r *Reported) by(digest uint64) int {
	if trace := r.young[digest]; trace != 0 {
		return trace
	}
	return r.old[digest]
}

// add reports whether something is news. One line may break a rule twice, so a trace may repeat itself.
func (r *Reported) add(digest uint64, trace int) bool {
	if r == nil {
		return true
	}
	if first := r.by(digest); first != 0 {
		return first == trace
	}
	if r.young == nil || len(r.young) == maxReported {
		r.old, r.young = r.young, map[uint64]int{}
	}
	r.young[digest] = trace
	return true
}

// Has reports whether watchers have been given a finding.
func (r *Reported) Has(f *report.Finding) bool { return r.by(findingKey(f).digest()) != 0 }

// Digests returns what a saved state must remember if its lines may be checked a second time.
func (r *Reported) Digests() []uint64 {
	return append(slices.Sorted(maps.Keys(r.old)), slices.Sorted(maps.Keys(r.young))...)
}
