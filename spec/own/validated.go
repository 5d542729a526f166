package own

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/tla"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// Line is the [spec.Action.Own] of a line that a trace specification reads.
type Line struct {
	Number int    // among the lines that the specification was given, from 1
	Text   []byte // valid until the next line

	// Gap says that another line could not be given to it; empty if all were.
	Gap string
}

// validated is the machine of a trace specification. The search is over before the first line is replayed, so it only
// reports the result at the lines where that belongs.
type validated struct {
	*Machine
	result  *tla.Validation
	refs    map[int]spec.Ref // by [Line.Number]
	waiting []finding
}

// Validated returns what makes the machine for the result of a trace specification, see [spec.Group.Protocol].
func Validated(result *tla.Validation) func(*spec.Book) spec.Protocol {
	return func(b *spec.Book) spec.Protocol {
		return &validated{Machine: New(result.Checker)(b).(*Machine), result: result, refs: make(map[int]spec.Ref)}
	}
}

// Replay implements [spec.Protocol].
func (m *validated) Replay(a *spec.Action) {
	line, v := a.Own.(*Line), m.result
	m.refs[line.Number] = a.Ref
	m.foreign = cmp.Or(v.Unsure, line.Gap)
	if line.Number == DoubtLine(v) {
		m.doubt = spec.Doubt{Ref: a.Ref, Why: v.Unsure}
	}
	defer m.reportDue(line.Number)
	for _, f := range findingsOf(v) {
		if line.Number == Anchor(v, f.line) {
			m.note(line, f)
		}
	}
	if line.Number != v.Refused {
		m.decided[notAStep].Verified++
		if m.checker.Invariants() > 0 {
			m.decided[notTrue].Verified++
		}
	}
}

// Anchor returns the line of the named log at which something about a line is reported: that line, or else the first.
func Anchor(v *tla.Validation, line int) int {
	if line == tla.NoLine || line > len(v.Fates) {
		return 1
	}
	return line
}

// DoubtLine returns the line from which a result without a finding is uncertain; 0 if it is not.
func DoubtLine(v *tla.Validation) int {
	if v.Unsure == "" || v.Refused != 0 {
		return 0
	}
	return max(1, Anchor(v, cmp.Or(v.UnsureAt, v.BrokenAt)))
}

// finding is a breach before its lines are known by their places.
type finding struct {
	breach *spec.Breach
	why    *tla.Reason // may be nil
	line   int
	until  int // the number of the last line that it needs, which may stand later since a specification may sort its log
}

func findingsOf(v *tla.Validation) (list []finding) {
	if v.Broken != "" {
		b := &spec.Breach{Rule: notTrue, Message: v.Broken + " " + cmp.Or(v.How, "is not true after this line"), About: v.Broken}
		if v.Refused == 0 {
			b.Help = v.Hint
		}
		list = append(list, finding{breach: b, why: v.BrokenReason, line: v.BrokenAt})
	}
	if v.Refused != 0 {
		b := &spec.Breach{Rule: notAStep, Message: fmt.Sprintf("no behaviour of %s explains this line", v.Name())}
		if v.Refusal.States > 1 {
			b.Help = "several states explain the earlier lines, and none allows this one; the values are from the closest"
		}
		if v.Unsure != "" {
			b.Message = fmt.Sprintf("a behaviour of %s gets no further than this line", v.Name())
		}
		b.Help = cmp.Or(v.Hint, b.Help)
		list = append(list, finding{breach: b, why: v.Refusal.Reason, line: v.Refused})
	}
	return list
}

func (m *validated) note(line *Line, f finding) {
	f.until = line.Number
	for i := 0; f.why != nil && i < len(f.why.Reads); i++ {
		by := int(f.why.Reads[i].By.Ref)
		if by > f.until && by <= len(m.result.Fates) && m.result.Fates[by-1] == tla.Explained { // no other line is replayed
			f.until = by
			f.breach.Line = slices.Clone(line.Text)
		}
	}
	f.breach.Ref = m.refs[line.Number]
	m.waiting = append(m.waiting, f)
}

// reportDue reports the breaches whose lines have all been seen.
func (m *validated) reportDue(number int) {
	for _, f := range m.waiting {
		if f.until != number {
			continue
		}
		b := f.explained(m.result, m.refs)
		if m.doubtful() {
			m.qualify(b)
			b.Help = joined(m.result.Hint, m.foreign)
		}
		m.decided[b.Rule].Broken++
		at := b.Ref
		m.breach(b)
		b.Ref = at
	}
}

func joined(first, second string) string {
	if first == "" || second == "" {
		return first + second
	}
	return first + "; " + second
}

// Breaches returns the findings of a specification that has read all its logs by itself.
func Breaches(v *tla.Validation) (list []*spec.Breach) {
	for _, f := range findingsOf(v) {
		list = append(list, f.explained(v, nil))
	}
	return list
}

// explained completes the breach. refs has the lines of the named log.
func (f finding) explained(v *tla.Validation, refs map[int]spec.Ref) *spec.Breach {
	b := f.breach
	switch record, isElsewhere := v.Elsewhere[f.line]; {
	case f.line == tla.NoLine:
		b.In, b.Line = &spec.Location{}, nil
		b.Message = withoutLine.Replace(b.Message)
	case isElsewhere && f.line > len(v.Fates):
		b.In, b.Line = locationOf(record), []byte(record.Value.Quoted())
	case isElsewhere:
		b.Message += fmt.Sprintf(", which is pasted at %s:%d", record.File, record.Line)
	}
	if f.why == nil {
		return b
	}
	if f.why.Source != nil {
		b.Condition = condition(f.why, value.Value.Quoted)
	}
	if tried := f.why.Tried; len(tried) > 0 && b.Rule == notAStep {
		b.Step = strings.Join(tried[min(1, len(tried)-1):], " → ") // the first is Next
	}
	var before []string
	reads := slices.Clone(f.why.Reads)
	for _, read := range reads {
		before = append(before, read.Name+" = "+read.Value.Quoted())
	}
	b.Before = strings.Join(before, "  ")
	slices.SortStableFunc(reads, func(a, b tla.Read) int { return cmp.Compare(a.By.Ref, b.By.Ref) })
	for _, read := range slices.CompactFunc(reads, func(a, b tla.Read) bool { return a.By.Ref == b.By.Ref }) {
		line := int(read.By.Ref) // the search knows the lines by their numbers
		e := spec.Evidence{Ref: refs[line], What: read.By.String(), Change: read.Name + " = " + read.Value.Quoted()}
		if line > len(v.Fates) {
			e.Ref, e.In = b.Ref, locationOf(v.Elsewhere[line])
		}
		if e.Ref != 0 || e.In != nil {
			b.Why = append(b.Why, e)
		}
	}
	return b
}

// withoutLine rewords a message for a record whose line is not known.
var withoutLine = strings.NewReplacer(
	"explains this line", "explains the whole log", "gets no further than this line", "does not get through the log",
	" after this line", "", " that comes to this line", "")

func locationOf(r tla.Record) *spec.Location {
	return &spec.Location{File: r.File, Line: uint64(r.Line)}
}

// Doubt implements [spec.Protocol].
func (m *validated) Doubt() spec.Doubt {
	return m.doubt
}

// StepName implements [spec.Protocol]. The specification decides which step a line is, and does not say.
func (m *validated) StepName(*spec.Action) string { return "" }
