package record

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
)

// background is how many observations before the recent ones explain those, unless a process starts or ends.
const background = 128

// Recent returns a watch with only as much of the journal as it takes to understand the last observations, so that news costs the
// same on the last day of a watch as on the first. What begins before the line since may lack its cause there.
//
// What a start means depends on all that its server has held before, so then the journal is whole.
func (w *Watch) Recent(last int) (recent *Watch, since spec.Ref) {
	all := w.journal.observations
	first := max(0, len(all)-last-1)
	for oldest := first; first > 0 && Between(all[first-1].Last, all[oldest].Place) <= limit.Detailed; {
		first--
	}
	if first <= background || slices.ContainsFunc(all[first:], changesServer) {
		return w, 0
	}
	recent = new(*w)
	recent.journal = new(*w.journal)
	recent.journal.observations = all[first-background:]
	return recent, all[first].Ref
}

// changesServer reports whether an observation is about more than contact, elections and delays.
func changesServer(o *Observation) bool {
	return !slices.Contains([]ObservationKind{
		LostPeer, ReachedPeer, HadNoLeader, HeardOthers, BecameLeader, StoppedLeading, DiskWasSlow, WasOverdue, NamedError,
	}, o.Kind)
}
