package census

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/lists"
	"github.com/tracecheck/tracecheck/internal/prose"
)

// This file fits the table on a screen.

// shownRows is how many rows the text has at most. Each has a line for every replica.
const shownRows = 6

// Cells returns the lines of a table with their heading, and how many partitions they leave out. If there are too many rows, those that
// differ only in their numbers are joined, and show ranges.
func Cells(t Table) (lines [][]string, omitted int) {
	if len(t.rows) == 0 {
		return nil, 0
	}
	groups := lists.GroupBy(t.rows, (*Row).state)
	if len(groups) > shownRows {
		groups = lists.GroupBy(t.rows, (*Row).shape)
	}
	shown := min(len(groups), shownRows)
	lines = [][]string{{"partitions", "broker", "last epoch", "end offset", "watermark", "clean stop", "metadata", "holds"}}
	for k, rows := range groups[:shown] {
		if k > 0 {
			lines = append(lines, make([]string, len(lines[0])))
		}
		for place, name := range partitionsOf(rows).column(len(rows[0].Replicas)) {
			alike := lists.Map(rows, func(row *Row) Replica { return row.Replicas[place] })
			lines = append(lines, append([]string{name}, cellsOf(alike...)...))
		}
	}
	return lines, partitionsOf(slices.Concat(groups[shown:]...)).Count
}

// column names the partitions of a row in its first two lines. A name in each line would seem to belong to that replica alone.
func (s Some) column(height int) []string {
	cells := make([]string, height)
	cells[0] = s.Names[0].String()
	if s.Count > 1 {
		cells[min(1, height-1)] += " and " + prose.Thousands(s.Count-1) + " more"
	}
	return cells
}

// state is equal for rows that would be printed alike.
func (row *Row) state() string {
	return fmt.Sprint(lists.Map(row.Replicas, func(r Replica) []string { return cellsOf(r) }))
}

// shape is equal for rows that differ only in the values of their numbers.
func (row *Row) shape() (key string) {
	for _, r := range row.Replicas {
		key += fmt.Sprintln(r.Broker, r.Aside, r.LastEpoch == nil, r.HighWatermark == nil, r.cleanStop(), r.Metadata, r.Holds, r.lacksRecords())
	}
	return key
}

// cellsOf returns the line for replicas of one shape.
func cellsOf(alike ...Replica) []string {
	first := alike[0]
	epoch := span(alike, func(r Replica) *int64 { return r.LastEpoch })
	if first.LastEpoch == nil && first.Holds != unread {
		epoch = "none"
	}
	return []string{
		strings.TrimSpace(fmt.Sprint(first.Broker, " ", first.Aside)),
		epoch,
		span(alike, func(r Replica) *int64 { return r.EndOffset }),
		span(alike, func(r Replica) *int64 { return r.HighWatermark }),
		first.cleanStop(),
		string(first.Metadata),
		string(first.Holds),
	}
}

// span returns "40", "40..90" or "unknown".
func span(alike []Replica, field func(Replica) *int64) string {
	if field(alike[0]) == nil {
		return unknown
	}
	values := lists.Map(alike, func(r Replica) int64 { return *field(r) })
	low, high := slices.Min(values), slices.Max(values)
	if low == high {
		return fmt.Sprint(low)
	}
	return fmt.Sprintf("%d..%d", low, high)
}

func (r Replica) cleanStop() string {
	switch {
	case r.StoppedCleanly == nil:
		return unknown
	case *r.StoppedCleanly:
		return "yes"
	}
	return "no"
}
