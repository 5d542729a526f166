// Package history checks what the clients of a register, a key-value store or a set were told, and adds the outcome to the
// report of the servers' logs.
//
// It pairs the two lines of each operation, tells the model from the operations, and has package linear judge each key:
//
//	{:type :invoke, :process 1, :f :cas, :value [3 [6 7]]}
//	{:type :ok,     :process 1, :f :cas, :value [3 [6 7]]}
//
// is one operation on key 3 of independent registers, which has replaced 6 by 7.
package history

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/jepsen"
	"github.com/tracecheck/tracecheck/internal/linear"
	"github.com/tracecheck/tracecheck/report"
)

// Adapter is what a report says in place of the name of an adapter.
const Adapter = "history"

// History is the file with the operations of all clients of one test.
type History struct {
	File ingest.File
	Log  ingest.File // the jepsen.log of that test; its Path is empty if there is none
}

// operation is a call and its end.
type operation struct {
	f, process, node string
	key              string // as JSON; empty if it has no field for one
	argument, result string // the values of the two lines, as JSON
	outcome          string // "ok", "fail" or "info"

	uncalled  bool   // the line of its call is missing
	call, end moment // the line of end is 0 if it has none
}

// moment is a line of a history.
type moment struct {
	line uint64
	time int64 // -1 if the line has none
}

// reading is a history that was read.
type reading struct {
	ops   []operation
	lines report.Lines
	err   error

	byTime bool   // the lines are not in the order of their times, so the times order the operations
	doubt  string // why operations may be missing; empty if none can be
}

// reader pairs the lines of a history.
type reader struct {
	reading
	source  string
	pending map[string]int    // by process: the operation that has not ended
	last    map[string]moment // by process: its last line
	words   map[string]string // one copy of each process, node and name of an operation

	nextIndex, latest int64
	numbered, undated bool
	structured        bool   // the lines are EDN or JSON, so no other text belongs among them
	logged            bool   // the lines are those of jepsen.log, in which an indented line continues a message
	damaged           uint64 // the line that could not be read, until another follows; otherwise 0
}

// read reads a history. complete says that no line is missing, whatever the numbers of the lines suggest.
func read(file ingest.File, complete bool, stop func() bool) *reading {
	r := &reader{source: file.Path, pending: map[string]int{}, last: map[string]moment{}, words: map[string]string{}}
	src, err := file.Open(0)
	if err != nil {
		return &reading{err: err}
	}
	var rec ingest.Record
	for !stop() && src.Next(&rec) {
		_, line := ingest.SplitRef(rec.Ref)
		r.line(line, rec.Data, complete)
	}
	r.err = errors.Join(src.Err(), src.Close())
	r.byTime = r.byTime && !r.numbered
	if r.byTime && r.undated {
		r.byTime = false
		r.doubt = cmp.Or(r.doubt, "the lines are out of order: their times go back, and some have none")
	}
	return &r.reading
}

func (r *reader) line(line uint64, text []byte, complete bool) {
	r.lines.Read++
	r.logged = r.logged || jepsen.OfLogger(text)
	if r.logged && !r.structured && bytes.HasPrefix(text, []byte(" ")) && !jepsen.OfLogger(text) {
		r.count("ignored", jepsen.ErrNoEvent.Error(), line)
		return
	}
	e, err := jepsen.Parse(text)
	switch {
	case errors.Is(err, jepsen.ErrNoEvent) && r.structured && len(strings.Trim(string(text), "[]() \t\r")) > 0:
		r.count("damaged", jepsen.ErrCut.Error(), line)
	case errors.Is(err, jepsen.ErrNoEvent):
		r.count("ignored", err.Error(), line)
		return
	case err != nil:
		r.count("damaged", err.Error(), line)
	}
	if r.damaged != 0 { // only a broken last line cannot hide an operation that matters
		r.doubt = cmp.Or(r.doubt, fmt.Sprintf("line %d, which cannot be read, has an operation that explains it", r.damaged))
	}
	if err != nil {
		r.damaged = line
		return
	}
	r.structured = r.structured || bytes.ContainsAny(bytes.TrimLeft(text, "[( \t")[:1], "{#")
	r.order(e, line, complete)
	if e.Process == "nemesis" {
		r.count("ignored", "a fault that the test injects", line)
		return
	}
	r.lines.Checked++
	r.pair(e, moment{line, e.Time})
}

// order learns whether the lines are in order, and whether some are missing.
func (r *reader) order(e jepsen.Event, line uint64, complete bool) {
	r.undated = r.undated || e.Time < 0
	r.byTime = r.byTime || e.Time >= 0 && e.Time < r.latest
	r.latest = max(r.latest, e.Time)
	if e.Index < 0 {
		return
	}
	switch first := !r.numbered; {
	case e.Index < r.nextIndex:
		r.doubt = cmp.Or(r.doubt, fmt.Sprintf("the file has several histories, or lines out of order: the index goes back in line %d", line))
	case e.Index > r.nextIndex && !(first && e.Index == 1) && !complete:
		r.doubt = cmp.Or(r.doubt, fmt.Sprintf("the operations that are missing before line %d explain it. If the index only skips other keys or faults, say --complete", line))
	}
	r.numbered, r.nextIndex = true, e.Index+1
}

// pair begins or ends an operation. One that never ends has an unknown outcome. One whose call is missing began after the
// last line of its process.
func (r *reader) pair(e jepsen.Event, at moment) {
	process := r.word(e.Process)
	i, isPending := r.pending[process]
	if e.Type == "invoke" || !isPending || r.ops[i].f != e.F {
		o := operation{f: r.word(e.F), process: process, outcome: "info", call: at, argument: strings.Clone(e.Value.Raw), key: strings.Clone(e.Key.Raw)}
		if e.Type != "invoke" {
			o.call = r.last[process]
			o.uncalled = true
		}
		i, r.pending[process] = len(r.ops), len(r.ops)
		r.ops = append(r.ops, o)
	}
	o := &r.ops[i]
	o.node = cmp.Or(r.word(e.Node), o.node)
	r.last[process] = at
	if e.Type == "invoke" {
		return
	}
	delete(r.pending, process)
	o.outcome, o.end, o.result = r.word(e.Type), at, o.argument
	if e.Value.Raw != o.argument {
		o.result = strings.Clone(e.Value.Raw)
	}
	if o.uncalled && e.Type == "info" {
		r.doubt = cmp.Or(r.doubt, fmt.Sprintf("the operation that ends in line %d explains it; the line of its call is missing", at.line))
	}
}

func (r *reader) word(text string) string {
	if known, is := r.words[text]; is {
		return known
	}
	text = strings.Clone(text)
	r.words[text] = text
	return text
}

// count counts a line that is not checked.
func (r *reader) count(kind, why string, line uint64) {
	l := &r.lines
	if kind == "damaged" {
		l.Damaged++
	} else {
		l.Ignored++
	}
	i := slices.IndexFunc(l.Reasons, func(known report.Reason) bool { return known.Name == why })
	if i < 0 {
		i, l.Reasons = len(l.Reasons), append(l.Reasons, report.Reason{Kind: kind, Name: why, First: report.Position{Source: r.source, Line: line}})
	}
	l.Reasons[i].Count++
}

// interval returns when an operation was called and when it returned, on the clock that orders the history.
func (r *reading) interval(o *operation) (call, end int64) {
	call, end = int64(o.call.line), int64(o.end.line)
	if r.byTime {
		call, end = o.call.time, max(o.call.time, o.end.time)
	}
	if o.outcome != "ok" {
		end = linear.Never
	}
	return call, end
}
