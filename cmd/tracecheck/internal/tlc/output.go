package tlc

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strings"
	"time"

	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec/own"
	"github.com/tracecheck/tracecheck/spec/tla"
	"github.com/tracecheck/tracecheck/spec/tla/syntax"
)

// Scripts look for TLC's own words, so this file keeps them, with TLC's spelling.

// WriteRefusal reports why TLC would not start, and returns its exit status.
func WriteRefusal(w io.Writer, err error) int {
	var wrong *syntax.Error
	var missing *fs.PathError
	isInModule := errors.As(err, &wrong) && wrong.Source != nil && !strings.HasSuffix(wrong.Source.Name, ".cfg") ||
		errors.As(err, &missing) && strings.HasSuffix(missing.Path, ".tla")
	report.Fprintf(w, "Error: %s\n", err.Error())
	if isInModule {
		report.Fprintf(w, "Error: Parsing or semantic analysis failed.\n")
		return 150
	}
	return 151
}

// Write writes TLC's closing lines, and then our explanation.
func Write(w io.Writer, out *tla.Outcome, took time.Duration, now time.Time) error {
	for _, line := range headline(out) {
		report.Fprintf(w, "%s\n", line)
	}
	writeBehaviour(w, out)
	report.Fprintf(w, "%d states generated, %d distinct states found, %d states left on queue.\n", out.Generated, out.Distinct, out.Queue)
	report.Fprintf(w, "The depth of the complete state graph search is %d.\n", out.Depth)
	report.Fprintf(w, "Finished in %02ds at (%s)\n", int(took.Seconds()), now.Format(time.DateTime))
	return explain(w, out)
}

func headline(out *tla.Outcome) []string {
	one := func(format string, args ...any) []string { return []string{fmt.Sprintf(format, args...)} }
	switch out.Kind {
	case tla.NoError:
		return one("Model checking completed. No error has been found.")
	case tla.FalseAssumption:
		return one("Error: Assumption %s is false.", location(out.Place))
	case tla.InvariantViolated:
		if len(out.Behaviour) == 1 {
			return one("Error: Invariant %s is violated by the initial state:", out.Name)
		}
		return one("Error: Invariant %s is violated.", out.Name)
	case tla.InitialViolated:
		return one("Error: Property %s is violated by the initial state:", out.Name)
	case tla.ActionViolated:
		return one("Error: Action property %s is violated.", out.Name)
	case tla.TemporalViolated: // TLC had the first wording until 2026, and scripts wait for either
		return []string{"Error: Temporal properties were violated.", "Error: Temporal property " + out.Name + " was violated.", ""}
	case tla.Deadlock:
		return one("Error: Deadlock reached.")
	case tla.FailedAssert:
		return []string{"Error: The first argument of Assert evaluated to FALSE; the second argument was:", out.Text}
	case tla.FalsePostcondition:
		return one("Error: Postcondition %s at %s is false.", out.Name, location(out.Place))
	case tla.OutOfBudget:
		return one("Error: tracecheck does not know TLC's answer: %s.", out.Text)
	}
	switch out.In {
	case tla.InInvariant:
		return []string{"Error: Evaluating invariant " + out.Name + " failed.", out.Text}
	case tla.InActionProperty:
		return []string{"Error: Evaluating action property " + out.Name + " failed.", out.Text}
	}
	return []string{"Error: The error occurred when TLC was evaluating an expression.", out.Text}
}

func location(at syntax.Place) string {
	if at.Source == nil {
		return "an unknown place"
	}
	return fmt.Sprintf("line %d, col %d to line %d, col %d of module %s",
		at.Line, at.Column, at.LastLine, at.End-1, strings.TrimSuffix(at.Source.Name, ".tla"))
}

func writeBehaviour(w io.Writer, out *tla.Outcome) {
	isInitial := len(out.Behaviour) == 1 && (out.Kind == tla.InvariantViolated || out.Kind == tla.InitialViolated)
	switch {
	case len(out.Behaviour) == 0, isInitial:
	case out.Kind == tla.TemporalViolated:
		report.Fprintf(w, "Error: The following behavior constitutes a counter-example:\n\n")
	default:
		report.Fprintf(w, "Error: The behavior up to this point is:\n")
	}
	for i, state := range out.Behaviour {
		if i > 0 {
			report.Fprintf(w, "State %d: <%s>\n", i+1, state.Action)
		} else if !isInitial {
			report.Fprintf(w, "State 1: <Initial predicate>\n")
		}
		bullet := `/\ `
		if len(state.Names) == 1 {
			bullet = ""
		}
		for k, name := range state.Names {
			report.Fprintf(w, "%s%s = %s\n", bullet, name, state.Values[k].Whole())
		}
		report.Fprintf(w, "\n")
	}
	switch {
	case out.Circles:
		report.Fprintf(w, "Back to state %d, through a cycle that is not shown\n", len(out.Behaviour))
	case out.Kind == tla.TemporalViolated && !out.IsFinite:
		report.Fprintf(w, "State %d: Stuttering\n", len(out.Behaviour)+1)
	}
}

// explain writes what the result means for the log, as check would.
func explain(w io.Writer, out *tla.Outcome) error {
	v := out.Explanation
	if v == nil {
		return nil
	}
	breaches := own.Breaches(v)
	if len(breaches) == 0 && v.Hint != "" {
		report.Fprintf(w, "\ntracecheck: %s\n", v.Hint)
	}
	if record, isKnown := v.Elsewhere[v.UnsureAt]; isKnown {
		report.Fprintf(w, "\ntracecheck: that is at %s:%d, %s\n", record.File, record.Line, record.Value.Quoted())
	}
	for _, b := range breaches {
		f := &report.Finding{Finding: &replay.Finding{Breach: *b}, Pos: report.Position{Source: v.Name()}.Or(b.In), Line: b.Line}
		if out.Kind == tla.NoError {
			f.Open, f.Help = true, v.Unsure
			cause, _, _ := strings.Cut(v.Unsure, "; ")
			f.Doubt(cmp.Or(cause, "the line is legal, as the result of the search says"))
		}
		for _, e := range b.Why {
			f.Why = append(f.Why, report.Evidence{Evidence: e, Pos: f.Pos.Or(e.In)})
		}
		report.Fprintf(w, "\n")
		if err := report.Text(w, f, report.TextOptions{}); err != nil {
			return err
		}
	}
	if skipped := v.Coverage().Skipped; len(skipped) > 0 {
		report.Fprintf(w, "\ntracecheck: could not evaluate %s\n", strings.Join(skipped, ", "))
	}
	if out.Kind != tla.NoError && out.ChoseFreely {
		report.Fprintf(w, "\ntracecheck: a CHOOSE had several values, and TLC may pick another one\n")
	}
	return nil
}
