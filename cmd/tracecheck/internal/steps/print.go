package steps

import (
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// row is one step.
type row struct {
	Pos           report.Position
	Group, Server string
	Action        string // "AdvanceCommitIndex(a)"
	Change        string // "commitIndex 0 → 1"
	Breaches      []breach
}

// breach is a rule to which the machine has objected at a step. Only a finding makes that a mark.
type breach struct {
	Rule   string
	Group  uint32
	Server spec.ID
}

// marks gives each finding to the row of its line.
type marks struct {
	waiting map[report.Position][]*report.Finding
	repeats map[breach]*report.Finding // the findings so far that stand for later ones too
}

func newMarks(findings []*report.Finding) marks {
	m := marks{map[report.Position][]*report.Finding{}, map[breach]*report.Finding{}}
	for _, f := range findings {
		m.waiting[f.Pos] = append(m.waiting[f.Pos], f)
	}
	return m
}

// of returns the marks of a row. Of the steps of one line, a finding goes to that which breaks its rule, or else to the last.
func (m marks) of(r row, endsLine bool) (all []string) {
	unmarked := slices.Clone(r.Breaches)
	isMarked := func(f *report.Finding) bool {
		own := breach{f.Rule.ID, f.Group, f.Server}
		if !endsLine && !slices.Contains(r.Breaches, own) {
			return false
		}
		all, unmarked = append(all, markOf(f)), slices.DeleteFunc(unmarked, func(b breach) bool { return b == own })
		if f.Folded > 0 {
			m.repeats[own] = f
		}
		return true
	}
	if here := m.waiting[r.Pos]; here != nil {
		m.waiting[r.Pos] = slices.DeleteFunc(here, isMarked)
	}
	for _, b := range slices.Compact(unmarked) {
		if f := m.repeats[b]; f != nil {
			all = append(all, "again "+f.Rule.ID+" "+f.Rule.Name)
		}
	}
	return all
}

// markOf returns the words with which the text of a finding begins.
func markOf(f *report.Finding) string {
	class := "violation"
	switch {
	case f.Rule.Quality():
		class = "trace"
	case f.Rule.Alarm():
		class = "alarm"
	case f.Open:
		class = "inconclusive"
	}
	return class + " " + f.Rule.ID + " " + f.Rule.Name
}

// printAll prints rows with their marks, and then the findings about other lines.
func (v *View) printAll(r *report.Report, rows iter.Seq[row], findings []*report.Finding) error {
	m := newMarks(findings)
	var previous *row
	for next := range rows {
		if previous != nil {
			v.print(r, *previous, m.of(*previous, next.Pos != previous.Pos))
		}
		previous = &next
	}
	if previous != nil {
		v.print(r, *previous, m.of(*previous, true))
	}
	for _, f := range findings {
		if slices.Contains(m.waiting[f.Pos], f) {
			v.print(r, row{Pos: f.Pos, Action: f.Step}, []string{markOf(f)})
		}
	}
	return v.out.Flush()
}

func (v *View) print(r *report.Report, step row, marks []string) {
	if r.Trace != v.trace && (v.Headings || v.trace != "") {
		report.Fprintf(v.out, "== %s\n", r.Trace)
	}
	v.trace = r.Trace
	place := strings.TrimPrefix(step.Pos.String(), r.Folder)
	if step.Pos.Source == r.Trace {
		place = fmt.Sprint(step.Pos.Line)
	}
	columns := []string{place, step.Group, step.Action, step.Change}
	if marks != nil {
		columns = append(columns, "✗ "+strings.Join(marks, ", "))
	}
	columns = slices.DeleteFunc(columns, func(text string) bool { return text == "" })
	report.Fprintf(v.out, "%s\n", strings.Join(columns, "  "))
}
