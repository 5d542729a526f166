package recording

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// A state that comes again with its earlier time was probably sent twice. But a clock may step back, so it is replayed all the
// same, and only marked. A new state with an earlier time is a step like any other.

// timed are the latest lines of a server, while their times do not fall.
type timed []timedLine

type timedLine struct {
	time  float64 // see [clock.instant]
	state uint64  // see [line.hashOfValues]; 0 for a restart
}

const maxTimed = 256

func (t timed) isAfter(line timedLine) bool { return len(t) > 0 && t[len(t)-1].time > line.time }

func (t *timed) add(line timedLine) {
	if !t.isAfter(line) {
		*t = append((*t)[max(0, len(*t)+1-maxTimed):], line)
	}
}

// compareTime marks a state that its server has shown at the same time, before a later one.
func (r *stateReader) compareTime() {
	if !r.has(keyTime) {
		return
	}
	lines, line := r.s.timed, timedLine{r.clock.instant(r.text(keyTime)), r.hashOfValues()}
	mayBeForgotten := len(lines) == maxTimed && line.time <= lines[0].time
	if lines.isAfter(line) && (mayBeForgotten || slices.Contains(lines, line)) {
		r.a.Flags |= spec.Undated
	}
	r.s.timed.add(line)
}
