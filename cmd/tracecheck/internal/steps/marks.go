package steps

import (
	"slices"

	"github.com/fatih/color"

	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// mark is a finding in a row, with the colour that it has in a report.
type mark struct {
	text  string
	shade color.Attribute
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
func (m marks) of(r *row, endsLine bool) (all []mark) {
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
			all = append(all, mark{"again " + f.Rule.ID + " " + f.Rule.Name, markOf(f).shade})
		}
	}
	return all
}

// markOf returns the words with which the text of a finding begins.
func markOf(f *report.Finding) mark {
	class, shade := "violation", color.FgRed
	switch {
	case f.Rule.Quality():
		class, shade = "trace", color.FgYellow
	case f.Rule.Alarm():
		class = "alarm"
	case f.Open:
		class, shade = "inconclusive", color.FgYellow
	}
	return mark{class + " " + f.Rule.ID + " " + f.Rule.Name, shade}
}
