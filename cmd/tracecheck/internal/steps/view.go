// Package steps prints the replay of a check, with one row for each line: its place, its action, and what it has changed.
//
// Later lines may withdraw a finding, or prove one about an earlier line. So the rows of a finished input wait in a temporary file
// for the report, and get its marks. Those of a live input are printed at once, with what is known by then.
package steps

import (
	"bufio"
	"cmp"
	"io"
	"maps"
	"slices"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// View follows the passes of one check, which must run one after the other.
type View struct {
	Headings bool // there are several traces, so each is named
	Color    bool

	out    *bufio.Writer
	spool  spool
	passes map[*report.Report]*pass
	trace  string // the one whose row was printed last

	// A live input is read again when a new server appears, and a pipe once more when it has ended.
	streamed  progress
	marked    map[liveMark]bool
	lastFound *report.Finding // of a live pass
}

// pass is one reading of a trace.
type pass struct {
	*describer
	*table
	sources map[string]bool
}

// progress has the last line that was printed live of each writer.
type progress map[writer]uint64

// writer is the lines of one server in one input. Their numbers rise, however the servers are merged.
type writer struct{ source, server string }

type liveMark struct {
	report.Position
	mark
}

// New returns a view that prints to w.
func New(w io.Writer) *View {
	return &View{out: bufio.NewWriter(w), passes: map[*report.Report]*pass{}, streamed: progress{}, marked: map[liveMark]bool{}}
}

// Close removes the temporary file.
func (v *View) Close() { v.spool.remove() }

// Watch follows a pass.
func (v *View) Watch(p check.Pass) {
	own := &pass{newDescriber(p.Trace.Place), v.newTable(p.Report), map[string]bool{}}
	v.passes[p.Report] = own
	p.Watch(check.Watcher{Action: own.before, After: own.endLine, Withdrawn: func() {
		own.print(true)
		v.spool.forget(p.Report)
		delete(v.passes, p.Report)
	}})
	if p.Prompt {
		own.take = v.stream(p, own)
	} else {
		keep := v.spool.begin(p.Report)
		own.take = func(s step) {
			own.sources[s.Pos.Source] = true
			keep(s)
		}
	}
	story := p.Checker.Watch
	p.Checker.Watch = func(a *spec.Action, book *spec.Book) {
		if story != nil {
			story(a, book)
		}
		own.after(a, book)
	}
}

func (p *pass) writerOf(s step) writer {
	return writer{s.Pos.Source, p.groups[s.Group].NameOf(s.Server)}
}

func (p progress) covers(w writer, line uint64) bool {
	last, wasLive := p[w]
	return wasLive && line <= last
}

// stream prints the rows of each line of a live pass once that is checked. It returns the function that takes its steps.
func (v *View) stream(p check.Pass, own *pass) func(step) {
	var rows []row
	var found []*report.Finding
	var linesRead uint64
	earlier, markedEarlier := maps.Clone(v.streamed), maps.Clone(v.marked)
	own.widths = [...]int{len("1000"), 0, len("HandleAppendEntriesRequest(n1)")} // no row can be seen ahead
	show := func() error {
		own.addAll(slices.Values(rows), found)
		// Records wait for their other copies while more lines come.
		if isIdle := linesRead == p.Report.Lines.Read; isIdle || len(found) > 0 || len(own.log.rows) == 0 {
			own.print(false)
		}
		rows, found, linesRead = rows[:0], found[:0], p.Report.Lines.Read
		return v.out.Flush()
	}
	p.Watch(check.Watcher{
		Found: func(f *report.Finding) error {
			v.lastFound = f
			if key := (liveMark{f.Pos, markOf(f)}); !markedEarlier[key] {
				v.marked[key], found = true, append(found, f)
			}
			if len(rows)+len(own.line.actions) > 0 { // it may mark the current line
				return nil
			}
			return show()
		},
		After: func() {
			if show() != nil { // its reader has left, and the next flush says so
				p.Stop = func() bool { return true }
			}
		},
	})
	return func(s step) {
		if w := own.writerOf(s); !earlier.covers(w, s.Pos.Line) {
			delete(earlier, w) // its file may be rotated, and count from 1 again
			v.streamed[w], rows = s.Pos.Line, append(rows, own.row(s))
		}
	}
}

// Found prints a finding of a live check that no pass has shown, such as one of a consumer group.
func (v *View) Found(r *report.Report, f *report.Finding) error {
	if f == v.lastFound {
		return nil
	}
	t := v.newTable(r)
	t.addAll(slices.Values([]row{}), []*report.Finding{f})
	t.print(true)
	return v.out.Flush()
}

// End prints the rows that have waited for a report, and the findings that were not printed before.
func (v *View) End(r *report.Report, findings []*report.Finding) error {
	own := cmp.Or(v.passes[r], &pass{table: v.newTable(r)})
	delete(v.passes, r)
	unprinted := func(yield func(row) bool) {
		for s := range v.spool.stepsOf(r) {
			if !v.streamed.covers(own.writerOf(s), s.Pos.Line) && !yield(own.row(s)) {
				return
			}
		}
	}
	own.names = shortNames(slices.Collect(maps.Keys(own.sources)))
	own.addAll(unprinted, findings)
	own.print(true)
	return cmp.Or(v.out.Flush(), v.spool.err)
}
