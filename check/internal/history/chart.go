package history

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/check/internal/linear"
	"github.com/tracecheck/tracecheck/report"
)

// This file prepares the operations for the page, which draws a bar for each.

// maxBars keeps the page of a long history small. docs/report.md states it.
const maxBars = 10_000

// bars returns the operations in the order of their calls. Of too many, it keeps the proofs and what is nearest to them.
func (out *outcome) bars() []report.Bar {
	sources := out.nearProofs(maxBars)
	all := make([]report.Bar, len(sources))
	for k, source := range sources {
		all[k] = out.bar(source)
	}
	out.rank(all, sources)
	slices.SortFunc(all, func(a, b report.Bar) int { return cmp.Compare(a.From, b.From) })
	return all
}

// nearProofs returns the numbers of at most n operations: those that were called the fewest calls away from one of a proof.
// Without a proof those are the first.
func (out *outcome) nearProofs(n int) []int {
	byCall := make([]int, len(out.ops))
	for i := range byCall {
		byCall[i] = i
	}
	if len(byCall) <= n {
		return byCall
	}
	slices.SortStableFunc(byCall, func(a, b int) int { return cmp.Compare(out.clock(out.ops[a].call), out.clock(out.ops[b].call)) })
	distance := slices.Repeat([]int{len(byCall)}, len(byCall))
	for _, f := range out.part.Findings {
		for _, o := range f.Operations {
			distance[o.Number] = 0
		}
	}
	for k := 1; k < len(byCall); k++ {
		distance[byCall[k]] = min(distance[byCall[k]], distance[byCall[k-1]]+1)
	}
	for k := len(byCall) - 2; k >= 0; k-- {
		distance[byCall[k]] = min(distance[byCall[k]], distance[byCall[k+1]]+1)
	}
	slices.SortStableFunc(byCall, func(a, b int) int { return cmp.Compare(distance[a], distance[b]) })
	return byCall[:n]
}

func (out *outcome) bar(source int) report.Bar {
	o := out.ops[source]
	op, unknown := out.convert(out.model, source, *o.value, out.clock)
	b := report.Bar{Operation: out.operation(source, deed(op, out.model.set)), Outcome: o.outcome, File: int(o.call.file)}
	switch {
	case o.isRead() && o.outcome != "ok":
		b.Text = "reads"
	case unknown != "":
		b.Text = o.f + " " + show(o.value.String())
	}
	if key, _, known := out.model.keyOf(o, *o.value); known && (out.model.hasKey || out.model.pairs) {
		b.Key = show(out.model.keys.of(key))
	}
	return b
}

// rank numbers the calls and ends of some bars in their order. At one moment the calls come first, since such operations
// count as overlapping.
func (out *outcome) rank(bars []report.Bar, sources []int) {
	type event struct {
		at    int64
		isEnd int
		rank  *int
	}
	var events []event
	for k, source := range sources {
		o := out.ops[source]
		call, end := out.clock(o.call), int64(linear.Never)
		if o.end.position > 0 {
			end = max(call, out.clock(o.end))
		}
		events = append(events, event{call, 0, &bars[k].From}, event{end, 1, &bars[k].To})
	}
	slices.SortStableFunc(events, func(a, b event) int { return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.isEnd, b.isEnd)) })
	for rank, e := range events {
		*e.rank = rank
	}
}
