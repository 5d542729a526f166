package live

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/check/internal/drive"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// TestSkim: a check that is behind says the same, byte for byte, whether it skims or decodes every line.
func TestSkim(t *testing.T) {
	if testing.Short() {
		t.Skip("a long search, which make test-long runs")
	}
	var whole, skimmed int
	for _, r := range recordings(t) {
		decoder, skims := r.adapter.New(&spec.Groups{}).(adapters.Skimmed)
		if !skims {
			continue
		}
		lines := inBursts(withLongerRuns(r.lines, decoder.Words()))
		ofOne := slices.DeleteFunc(slices.Clone(lines), func(l recordedLine) bool { return l.log != r.logs[0] })
		for _, lines := range [][]recordedLine{lines, ofOne} {
			want := toldOf(t, r, lines, drive.Watcher{After: func() { whole++ }, Line: func(*ingest.Record) error { return nil }})
			got := toldOf(t, r, lines, drive.Watcher{After: func() { skimmed++ }})
			require.Equal(t, want, got, r.name)
		}
	}
	require.Less(t, skimmed, whole*9/10, "lines are passed over")
}

// withLongerRuns has each quiet line three times, since the samples have few of them.
func withLongerRuns(lines []recordedLine, words *adapters.Words) (longer []recordedLine) {
	numbers := map[string]uint64{}
	for _, l := range lines {
		times := 3
		if words.Matter(l.text) {
			times = 1
		}
		for range times {
			numbers[l.log]++
			l.number = numbers[l.log]
			longer = append(longer, l)
		}
	}
	return longer
}

// inBursts lets 300 lines arrive at a time, those of each log in one delivery.
func inBursts(lines []recordedLine) []recordedLine {
	lines = slices.Clone(lines)
	for i := range lines {
		lines[i].at = time.Duration(i/300) * 400 * time.Millisecond
	}
	slices.SortStableFunc(lines, func(a, b recordedLine) int { return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.log, b.log)) })
	return lines
}

// toldOf returns all that a check with one more watcher tells its user.
func toldOf(t *testing.T, r *recording, lines []recordedLine, w drive.Watcher) []string {
	s := newSimulation(t, r.options(""))
	s.keeps = 96 << 10 // a log is skimmed once it is too long to be kept
	s.several = slices.ContainsFunc(lines, func(l recordedLine) bool { return l.log != lines[0].log })
	watch := s.watch
	s.watch = func(p drive.Pass) {
		watch(p)
		p.Watch(w)
	}
	s.deliver(lines, false)
	seen := s.interrupt()
	var text strings.Builder
	require.NoError(t, report.JSON(&text, seen.reports))
	for _, e := range seen.events {
		fmt.Fprintln(&text, e.Kind, e.Text)
	}
	return slices.Concat(strings.Split(text.String(), "\n"), seen.alarms, seen.notes)
}
