package drive

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// eventNumbers remembers which event of the story each line is, for a finding that is made long after its line. It has
// one stretch for each run of lines that are consecutive events.
type eventNumbers []eventStretch

type eventStretch struct {
	first, last spec.Ref
	event       uint64 // of the first line
}

func (n *eventNumbers) add(ref spec.Ref, event uint64) {
	if len(*n) > 0 {
		if s := &(*n)[len(*n)-1]; ref == s.last+1 && event == s.event+uint64(ref-s.first) {
			s.last = ref
			return
		}
	}
	*n = append(*n, eventStretch{ref, ref, event})
}

// of returns the event of a line, or otherwise if the line is none.
func (n eventNumbers) of(ref spec.Ref, otherwise uint64) uint64 {
	for _, s := range slices.Backward(n) {
		if s.first <= ref && ref <= s.last {
			return s.event + uint64(ref-s.first)
		}
	}
	return otherwise
}
