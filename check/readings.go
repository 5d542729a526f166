package check

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/adapters/rpc"
	"github.com/tracecheck/tracecheck/check/internal/drive"
	"github.com/tracecheck/tracecheck/check/internal/verdict"
	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// The adapter for RPCs guesses what some keys mean. Before a violation is reported, the trace is read in the other ways.
// If it conforms in one of them, the fault may be ours.

// maxOtherReadings limits how often a trace is read again.
const maxOtherReadings = 32

// otherReading differs from ours in one key or two. Each is written as in a header.
type otherReading struct{ ours, theirs []string }

// doubtGuesses adds the guesses about keys and numbers to the assumptions of the lines. They are settled if the violations
// stand under every other reading.
func (j *Job) doubtGuesses(ctx context.Context, o Options, r *report.Report, lines *verdict.Part) {
	guesses := guessesOf(r.Groups)
	var ours []string
	for _, guess := range guesses {
		ours = append(ours, guess.Ours)
	}
	a := drive.KeysMean(ours)
	switch {
	case ours == nil, !j.Rereadable(): // the driver has then given each finding the guesses that it needs
		return
	case !lines.Violates():
	default:
		a.Source = assume.FromLines
		others := otherReadings(guesses)
		if i := slices.IndexFunc(others, func(other otherReading) bool { return j.conformsAs(ctx, o, other.theirs) }); i >= 0 {
			a = others[i].doubt()
		}
	}
	lines.Basis.List = append(lines.Basis.List, a)
}

// doubt returns the assumption that our reading is right, although the trace conforms in the other.
func (r otherReading) doubt() assume.Assumption {
	a := drive.KeysMean(r.ours)
	a.Unless += fmt.Sprintf(`. tracecheck has guessed "keys":{%s}, but with "keys":{%s} the whole trace conforms; `+
		"write the one that is true into the header", strings.Join(r.ours, ","), strings.Join(r.theirs, ","))
	return a
}

func guessesOf(groups *spec.Groups) (guesses []spec.Guess) {
	for _, g := range groups.List {
		for _, guess := range g.Guesses {
			if !slices.ContainsFunc(guesses, func(known spec.Guess) bool { return known.Ours == guess.Ours }) {
				guesses = append(guesses, guess)
			}
		}
	}
	return guesses
}

// otherReadings lists those that differ in one key, and then those that differ in two: a mistake about the result of a
// vote is usually one about that of AppendEntries, too.
func otherReadings(guesses []spec.Guess) []otherReading {
	var single, double []otherReading
	for _, guess := range guesses {
		earlier := single
		for _, other := range guess.Others {
			for _, first := range earlier {
				double = append(double, otherReading{[]string{first.ours[0], guess.Ours}, []string{first.theirs[0], other}})
			}
			single = append(single, otherReading{[]string{guess.Ours}, []string{other}})
		}
	}
	all := single
	for _, alike := range []bool{true, false} {
		for _, r := range double {
			if r.changesAlike() == alike {
				all = append(all, r)
			}
		}
	}
	return all[:min(len(all), maxOtherReadings)]
}

// changesAlike reports whether both keys of a reading get the same field.
func (r otherReading) changesAlike() bool {
	_, first, _ := strings.Cut(r.theirs[0], ":")
	_, second, _ := strings.Cut(r.theirs[1], ":")
	return first == second
}

// conformsAs reports whether the trace conforms if its header names the keys.
func (j *Job) conformsAs(ctx context.Context, o Options, keys []string) bool {
	t, err := j.Open(os.Stdin, &Choice{Adapter: rpc.Assuming(keys...)})
	if err != nil {
		return false
	}
	defer t.Close()
	o.Once, o.Live, o.MaxFindings = true, false, 1
	d := NewDriver(t, o)
	d.Stop = func() bool { return ctx.Err() != nil }
	if d.Run() != nil || d.Stop() {
		return false
	}
	s := d.Report.Summary
	endsBadly := s.Alarms > 0 || s.Doubt.Ref != 0 // by a crash, or unfinished, which no reading changes
	return s.Verdict == replay.Conforms || endsBadly && s.Violations+s.Open == 0
}
