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

	progress [3]uint64 // see [progressOf]
}

// progressOf returns the values of a state that only grow, if they are compared in this order.
func progressOf(s *spec.State) [3]uint64 { return [3]uint64{s.CurrentTerm, s.LastTerm, s.LastIndex} }

const maxTimed = 256

func (t timed) isAfter(line timedLine) bool { return len(t) > 0 && t[len(t)-1].time > line.time }

func (t *timed) add(line timedLine) {
	if !t.isAfter(line) {
		*t = append((*t)[max(0, len(*t)+1-maxTimed):], line)
	}
}

// repeatsTime reports whether the server has shown this state at this time, before a later line. A copy of its latest line counts only after other copies.
func (r *stateReader) repeatsTime(followsCopy bool) bool {
	line := timedLine{time: r.clock.instant(r.text(keyTime)), state: r.hashOfValues()}
	return r.has(keyTime) && (followsCopy || r.s.timed.isAfter(line)) && slices.ContainsFunc(r.s.timed[:max(len(r.s.timed)-1, 0)], line.isSame)
}

func (l timedLine) isSame(other timedLine) bool {
	return l.time == other.time && l.state == other.state
}

// compareTime marks a state that its server has shown at the same time, before a later one.
func (r *stateReader) compareTime() {
	if !r.has(keyTime) {
		return
	}
	lines, line := r.s.timed, timedLine{r.clock.instant(r.text(keyTime)), r.hashOfValues(), progressOf(&r.a.After)}
	mayBeForgotten := len(lines) == maxTimed && line.time <= lines[0].time &&
		slices.Compare(line.progress[:], lines[0].progress[:]) <= 0 // otherwise it is new, and only its clock has gone back
	if lines.isAfter(line) && (mayBeForgotten || slices.ContainsFunc(lines, line.isSame)) {
		r.a.Flags |= spec.Undated
	}
	r.s.timed.add(line)
}
