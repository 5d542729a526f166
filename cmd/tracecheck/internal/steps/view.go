// Package steps prints the replay of a check, with one row for each step: its place, its action, and what it has changed.
//
// Later lines may withdraw a finding, or prove one about an earlier line. So the rows of a finished input wait in a temporary file
// for the report, and get its marks. Those of a live input are printed at once, with what is known by then.
package steps

import (
	"bufio"
	"io"
	"slices"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// View follows the passes of one check, which must run one after the other.
type View struct {
	Headings bool // there are several traces, so each is named

	out   *bufio.Writer
	spool spool
	trace string // the one whose row was printed last

	streamed  map[writer]uint64 // the last line that was printed live
	lastFound *report.Finding   // of a live pass
}

// writer is the lines of one server in one input. Their numbers rise, however the servers are merged.
type writer struct{ source, server string }

// New returns a view that prints to w.
func New(w io.Writer) *View { return &View{out: bufio.NewWriter(w), streamed: map[writer]uint64{}} }

// Close removes the temporary file.
func (v *View) Close() { v.spool.remove() }

// Watch follows a pass.
func (v *View) Watch(p check.Pass) {
	var take func(row)
	if p.Prompt {
		take = v.stream(p)
	} else {
		take = v.spool.begin(p.Report)
		p.Watch(check.Watcher{Withdrawn: func() { v.spool.forget(p.Report) }})
	}
	d := describer{servers: map[serverKey]*shown{}}
	add := func(r row, a *spec.Action, g *spec.Group) {
		r.Pos, r.Server, r.Group = p.Trace.Place(a.Ref), g.NameOf(a.Server), g.Name
		take(r)
	}
	p.Watch(check.Watcher{Action: func(a *spec.Action, g *spec.Group, _ int64) {
		if r, isStep := describeCall(a, g); isStep {
			add(r, a, g)
		}
	}})
	story := p.Checker.Watch
	p.Checker.Watch = func(a *spec.Action, book *spec.Book) {
		if story != nil {
			story(a, book)
		}
		if _, isCall := a.Own.(*spec.Call); !isCall {
			add(d.describe(a, book), a, book.Group)
		}
	}
}

// stream prints the rows of each line of a live pass once that is checked. It returns the function that takes them.
func (v *View) stream(p check.Pass) func(row) {
	var rows []row
	var found []*report.Finding
	p.Watch(check.Watcher{
		Found: func(f *report.Finding) error {
			if v.lastFound = f; len(rows) == 0 {
				return v.printAll(p.Report, slices.Values(rows), []*report.Finding{f})
			}
			found = append(found, f)
			return nil
		},
		After: func() {
			for _, r := range rows {
				v.streamed[writer{r.Pos.Source, r.Server}] = r.Pos.Line
			}
			if v.printAll(p.Report, slices.Values(rows), found) != nil { // its reader has left, and the next flush says so
				p.Stop = func() bool { return true }
			}
			rows, found = rows[:0], found[:0]
		},
	})
	return func(r row) { rows = append(rows, r) }
}

// Found prints a finding of a live check that no pass has shown, such as one of a consumer group.
func (v *View) Found(r *report.Report, f *report.Finding) error {
	if f == v.lastFound {
		return nil
	}
	return v.printAll(r, slices.Values([]row{}), []*report.Finding{f})
}

// End prints the rows that have waited for a report, and the findings that were not printed before.
func (v *View) End(r *report.Report, findings []*report.Finding) error {
	unprinted := func(yield func(row) bool) {
		for step := range v.spool.rowsOf(r) { // a pipe that has ended is checked once more, as a file
			last, wasLive := v.streamed[writer{step.Pos.Source, step.Server}]
			if isNew := !wasLive || step.Pos.Line > last; isNew && !yield(step) {
				return
			}
		}
	}
	if err := v.printAll(r, unprinted, findings); err != nil {
		return err
	}
	return v.spool.err
}
