package report

import (
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story"
)

// The strip has a name of at most stripName characters, and then stripColumns equal parts of the run.
const stripName, stripColumns = 22, 72

// strip draws a long run from left to right: who led when, and where the storms were. It
// shows which part is worth opening with --from and --to.
func (w *timeline) strip() {
	s := w.Story
	first, last := s.Moments[0].Place, s.Moments[len(s.Moments)-1].Place
	short, whole := len(s.Moments) <= maxMoments && !s.Long(), w.From == Bound{} && w.To == Bound{}
	if short || !whole || len(s.Reigns) == 0 || len(w.servers) == 0 || s.Skewed || first.Time == 0 || last.Time <= first.Time {
		return
	}
	step := (last.Time-first.Time)/stripColumns + 1
	column := func(p story.Place) int {
		return int(min(max(0, (p.Time-first.Time)/step), stripColumns-1))
	}
	width := len("storms")
	for _, id := range w.servers {
		width = min(max(width, len(s.Group.Label(id))), stripName)
	}
	line := func(name string, cells []string) {
		w.printf("%-*.*s  %s\n", width, width, name, Raw(strings.TrimRight(strings.Join(cells, ""), " ")))
	}
	w.printf("\n%*s  %-*s%*s\n", width, "", stripColumns/2, w.time(row{at: first}), stripColumns/2, w.time(row{at: last}))
	for _, id := range w.servers {
		cells := w.reigns(id, last, column)
		for k := range cells {
			if cells[k] == w.via && w.hasEnded(id, first.Time+int64(k)*step) {
				cells[k] = " "
			}
		}
		line(s.Group.Label(id), cells)
	}
	if storms := story.Storms(s.Moments); len(storms) > 0 {
		cells := slices.Repeat([]string{" "}, stripColumns)
		for _, storm := range storms {
			fill(cells, column(storm.First.Place), column(storm.Last.Place), w.storm)
		}
		line("storms", cells)
	}
}

// hasEnded reports whether the lane of a server has ended by some time, and has not begun again.
func (w *timeline) hasEnded(id spec.ID, time int64) bool {
	turn := w.Story.At(id, story.Place{Time: time})
	return w.Story.Clocked && turn.Known() && turn.Role == spec.UnknownRole
}

// reigns draws when a server led: until it says that it has stopped, or the next leader is seen.
func (w *timeline) reigns(id spec.ID, end story.Place, column func(story.Place) int) []string {
	cells := slices.Repeat([]string{w.via}, stripColumns)
	for _, r := range slices.Backward(w.Story.Reigns) {
		if r.Seen.Time == 0 {
			continue
		}
		if r.Until.Time != 0 && r.Until.Time < end.Time {
			end = r.Until
		}
		if r.Leader == id {
			fill(cells, column(r.Seen), column(end), w.paint(hues[r.Term%uint64(len(hues))], w.led))
		}
		end = r.Seen
	}
	return cells
}

func fill(cells []string, first, last int, sign string) {
	for i := first; i <= max(first, last); i++ {
		cells[i] = sign
	}
}
