package hunt

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/huntstep"
	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/report"
)

// This file turns a story, which is the steps of a replayed run in words (story.go), into the rows that the user sees. It marks the steps
// whose lines the finding cites, and folds repeated steps into one row, such as "6 more steps like 3-4".

// citations are the lines that a finding cites.
type citations struct {
	trace, history []uint64
	evidence       []uint64 // the lines of the trace in the order in which the finding numbers them
}

func citationsOf(f *report.Finding) citations {
	if f == nil {
		return citations{}
	}
	var evidence []uint64
	for _, e := range f.Why {
		evidence = append(evidence, e.Pos.Line)
	}
	lines := append([]uint64{f.Pos.Line}, evidence...)
	slices.Sort(lines)
	if f.Operations != nil {
		return citations{history: slices.Compact(lines)}
	}
	return citations{trace: slices.Compact(lines), evidence: evidence}
}

// within returns the lines that come after one line, and up to another.
func within(lines []uint64, after, last uint64) (found []string) {
	for _, line := range lines {
		if after < line && line <= last {
			found = append(found, fmt.Sprint(line))
		}
	}
	return found
}

// row returns a step as it is shown.
func (s *toldStep) row(number int, cited citations) huntstep.Step {
	row := huntstep.Step{First: number, Last: number, Text: s.sentence(), Server: s.server, Cause: s.cause, IsFault: s.isFault}
	if s.got != nil {
		row.From = s.got.from
	}
	for _, m := range s.sent {
		if !m.arrived && !slices.Contains(row.Lost, m.to) {
			row.Lost = append(row.Lost, m.to)
		}
	}
	var remarks []string
	first, last := s.before.traceLines+1, s.after.traceLines
	if first == last {
		remarks = append(remarks, fmt.Sprint("line ", first))
	} else if first < last {
		remarks = append(remarks, "lines "+span(first, last))
	}
	for i, line := range cited.evidence {
		if first <= line && line <= last {
			row.Evidence = append(row.Evidence, i+1)
		}
	}
	lines := within(cited.trace, first-1, last)
	operations := within(cited.history, s.before.historyLines, s.after.historyLines)
	switch {
	case operations != nil:
		remarks = append(remarks, "the finding cites this operation")
	case lines != nil && first == last:
		remarks = append(remarks, "the finding cites it")
	case lines != nil:
		remarks = append(remarks, "the finding cites "+prose.List(lines))
	}
	row.IsCited = lines != nil || operations != nil
	if remarks != nil {
		row.Text += " [" + strings.Join(remarks, "; ") + "]"
	}
	return row
}

// outline returns the rows of a story. It folds the steps that repeat.
func outline(story []toldStep, finding *report.Finding) []huntstep.Step {
	cited := citationsOf(finding)
	var rows []huntstep.Step
	var shapes []string
	for i := 0; i < len(story); i = rows[len(rows)-1].Last {
		row, shape := story[i].row(i+1, cited), shapeOf(story[i].sentence())
		if ticks := idleTicks(story[i:]); ticks > 1 {
			row, shape = huntstep.Step{First: i + 1, Last: i + ticks, Text: fmt.Sprintf("%d ticks pass, and no server sends anything", ticks)}, "ticks"
		}
		if row.IsCited {
			shape = fmt.Sprint(i) // like no other
		}
		rows, shapes = append(rows, row), append(shapes, shape)
	}
	return fold(rows, shapes, func(first, last, period int) huntstep.Step {
		model, folded := rows[first-1-period].First, huntstep.Step{First: rows[first-1].First, Last: rows[last-1].Last}
		folded.Text = fmt.Sprintf("%s like %s", prose.Plural(folded.Last-folded.First+1, "more step"), span(model, folded.First-1))
		return folded
	})
}

// idleTicks counts the ticks without any effect at the start of a story.
func idleTicks(story []toldStep) (ticks int) {
	for ticks < len(story) && story[ticks].isIdle() {
		ticks++
	}
	return ticks
}

// fold shortens repetitions. Items are alike if their shapes are equal, and a round is one occurrence of a repeated block. fold keeps the
// first round and the last, and replaces those between by one item: A B A B A B A B becomes A B X A B. standIn makes X from the first
// and last position that it replaces, counted from 1, and from the length of a round.
func fold[T any](items []T, shapes []string, standIn func(first, last, period int) T) (kept []T) {
	for i := 0; i < len(items); {
		period, rounds := repetition(shapes[i:])
		kept = append(kept, items[i:i+period]...)
		if rounds > 1 {
			first, last := i+period+1, i+period*(rounds-1)
			kept = append(append(kept, standIn(first, last, period)), items[last:last+period]...)
		}
		i += period * rounds
	}
	return kept
}

// shapeOf returns what a phrase has in common with those that differ only in their numbers.
func shapeOf(phrase string) string { return anyNumber.ReplaceAllString(phrase, "#") }

// anyNumber matches terms, indexes and steps, but not the digit in the name of a server.
var anyNumber = regexp.MustCompile(`\b\d+\b`)

// repetition returns the shortest block with which some steps begin that is worth folding, and how often it occurs in a row. It
// returns 1 and 1 if there is none.
func repetition(shapes []string) (period, rounds int) {
	const longestBlock, fewestFolded = 8, 2
	for period := 1; period <= longestBlock; period++ {
		end := period
		for end < len(shapes) && shapes[end] == shapes[end-period] {
			end++
		}
		if rounds := end / period; (rounds-2)*period >= fewestFolded {
			return period, rounds
		}
	}
	return 1, 1
}

// noteStory lists the rows of a story that the finding cites, and as many as fit of those that lead to the last of them.
func (o *Outcome) noteStory(rows []huntstep.Step) {
	end := len(rows)
	for i, row := range rows {
		if row.IsCited {
			end = min(max(i+1, shownSteps), len(rows))
		}
	}
	first := max(end-shownSteps, 0)
	if first > 0 {
		o.note("story", "before step %d, only the steps that the finding cites are listed; -o html shows all", rows[first].First)
	}
	for i, row := range rows[:end] {
		if i >= first || row.IsCited {
			o.note("step", "%s. %s", span(row.First, row.Last), row.Text)
		}
	}
	if end < len(rows) {
		o.note("story", "the finding cites no later step, so those from %d on are not listed; -o html shows all", rows[end].First)
	}
}
