package member

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/saved"
	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
)

// tally sums up the reports of many keys.
type tally struct {
	partitions, keys                              int
	verdicts                                      map[replay.Verdict]int
	read, checked, ignored, unrecognised, damaged uint64
	broken                                        []*report.Report // the first few reports with a violation or an alarm
	undecided                                     []string         // a line for each of the first few that are inconclusive or damaged
	before                                        saved.Violations // known only from earlier runs
}

// listed is how many traces of each kind are named.
const listed = 20

func (t *tally) add(r *report.Report) {
	t.keys++
	t.before.DropKnown(r)
	v := r.Summary.Verdict
	if t.verdicts[v]++; (v == replay.Violation || v == replay.Alarm) && len(t.broken) < listed {
		t.broken = append(t.broken, r)
	}
	if (v == replay.Inconclusive || v == replay.DamagedInput) && len(t.undecided) < listed {
		t.undecided = append(t.undecided, strings.TrimSuffix(fmt.Sprintf("%s  %s: %s", v, r.Trace, r.Incomplete), ": "))
	}
	l := &r.Lines
	t.read += l.Read
	t.checked += l.Checked
	t.ignored += l.Ignored
	t.unrecognised += l.Unrecognised
	t.damaged += l.Damaged
}

// write prints the summary of all keys.
func (t *tally) write(w io.Writer, topic string) error {
	var verdicts []string
	for _, v := range []replay.Verdict{replay.Conforms, replay.Violation, replay.Alarm, replay.Loss, replay.Inconclusive, replay.DamagedInput} {
		if n := t.verdicts[v]; n > 0 {
			verdicts = append(verdicts, fmt.Sprintf("%d %s", n, v))
		}
	}
	var out strings.Builder
	if t.keys == 0 {
		verdicts = []string{"nothing could be checked"}
	}
	report.Fprintf(&out, "%s: %s of %s: %s\n", topic, prose.Plural(t.keys, "key"), prose.Plural(t.partitions, "partition"), strings.Join(verdicts, ", "))
	report.Fprintf(&out, "  records %d read = %d checked + %d ignored + %d unrecognised + %d damaged\n",
		t.read, t.checked, t.ignored, t.unrecognised, t.damaged)
	for _, r := range t.broken {
		report.Fprintf(&out, "  %-9s  %s (%d)\n", r.Summary.Verdict, r.Trace, r.Summary.Violations+r.Summary.Alarms)
	}
	for _, line := range t.undecided {
		report.Fprintf(&out, "  %s\n", line)
	}
	if n := t.keys - t.verdicts[replay.Conforms] - t.verdicts[replay.Loss] - len(t.broken) - len(t.undecided); n > 0 {
		report.Fprintf(&out, "  and %d more\n", n)
	}
	if len(t.before) > 0 {
		fmt.Fprintf(&out, "  found by earlier runs, in records that the current states do not cover:\n")
		for _, trace := range slices.Sorted(maps.Keys(t.before))[:min(len(t.before), listed)] {
			report.Fprintf(&out, "  violation  %s (%d)\n", trace, len(t.before[trace]))
		}
		if n := len(t.before) - listed; n > 0 {
			fmt.Fprintf(&out, "  and %d more\n", n)
		}
	}
	_, err := io.WriteString(w, out.String())
	return err
}
