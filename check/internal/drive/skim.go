package drive

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/check/internal/merge"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/skipped"
)

// skimmable is an [decode.Input] that can pass over the quiet lines of its files. The report is the same either way.
type skimmable interface {
	SkipQuiet()
}

// Skim lets the input pass over quiet lines, unless a watcher wants them. Call it before the first line.
func Skim(d *Driver) {
	if in, ok := d.trace.Input.(skimmable); ok && !d.everyLine {
		in.SkipQuiet()
	}
}

// withSkipped returns a hook that first tells a watcher which lines were skipped before a record.
func (t *Trace) withSkipped(w Watcher) func(*ingest.Record) error {
	var seen []uint64 // lines, by log
	return func(rec *ingest.Record) error {
		log, _ := t.Current()
		for log >= len(seen) {
			seen = append(seen, 0)
		}
		if rec.Skipped > 0 {
			w.Skipped(skipped.Run{Log: log, After: seen[log], Lines: rec.Skipped})
		}
		seen[log] += 1 + rec.Skipped
		return w.Line(rec)
	}
}

// Current returns the number of the log that has the line which is being checked, and the time by which that was merged.
// Both are 0 in a trace of one file.
func (t *Trace) Current() (log int, time int64) {
	if merged, ok := t.Input.(*merge.Merge); ok {
		return merged.Current()
	}
	return 0, 0
}

// rereader is finished logs.
type rereader interface {
	// Reread calls each with the lines of a log from some line on, until that returns false.
	Reread(log int, after uint64, each func(skipped.Line) bool) error
}

// oneFile is the rereader of a trace that is one log.
type oneFile struct {
	file ingest.File
	part *ingest.Part
}

func (f *oneFile) Reread(_ int, after uint64, each func(skipped.Line) bool) error {
	src, err := f.file.OpenLog(f.part, 0)
	if err != nil {
		return err
	}
	var rec ingest.Record
	for read := uint64(0); src.Next(&rec); read++ {
		if _, number := ingest.SplitRef(rec.Ref); read >= after && !each(skipped.Line{Source: src.Name(), Number: number, Text: rec.Data}) {
			return src.Close()
		}
	}
	return errors.Join(src.Err(), src.Close())
}

// Fetch reads runs again that a [Watcher] was told of, with at most so many bytes of each line. The trace may be closed.
func (t *Trace) Fetch(runs []skipped.Run, longest int) ([][]skipped.Line, error) {
	fetched := make([][]skipped.Line, len(runs))
	byLog := map[int][]int{}
	for i, run := range runs {
		fetched[i] = make([]skipped.Line, 0, run.Lines)
		byLog[run.Log] = append(byLog[run.Log], i)
	}
	for log, wanted := range byLog {
		slices.SortFunc(wanted, func(a, b int) int { return cmp.Compare(runs[a].After, runs[b].After) })
		isComplete := func(i int) bool { return uint64(len(fetched[i])) == runs[i].Lines }
		read := runs[wanted[0]].After
		err := t.again.Reread(log, read, func(line skipped.Line) bool {
			for _, i := range wanted { // runs may overlap
				if runs[i].After > read {
					break
				}
				if !isComplete(i) {
					fetched[i] = append(fetched[i], t.lasting(line, longest))
				}
			}
			for len(wanted) > 0 && isComplete(wanted[0]) {
				wanted = wanted[1:]
			}
			read++
			return len(wanted) > 0
		})
		if len(wanted) > 0 {
			return nil, cmp.Or(t.userNames().InError(err), fmt.Errorf("%s has become shorter while it was checked", t.Name))
		}
	}
	return fetched, nil
}

// lasting returns a copy of a line, under the name by which the user knows its file.
func (t *Trace) lasting(line skipped.Line, longest int) skipped.Line {
	line.Source, line.Text = t.userNames().In(line.Source), bytes.Clone(line.Text[:min(len(line.Text), longest)])
	return line
}
