package own

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/tla"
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
	waiting []waiting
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
	if v.Unsure != "" && v.Refused == 0 && m.doubt.Ref == 0 {
		m.doubt = spec.Doubt{Ref: a.Ref, Why: v.Unsure}
	}
	defer m.reportDue(line.Number)
	if v.Broken != "" && line.Number == v.BrokenAt {
		m.note(line, &spec.Breach{Rule: notTrue, Message: v.Broken + " is not true after this line", About: v.Broken}, v.BrokenReason)
	}
	if line.Number != v.Refused {
		m.decided[notAStep].Verified++
		if m.checker.Invariants() > 0 {
			m.decided[notTrue].Verified++
		}
		return
	}
	b := &spec.Breach{Rule: notAStep, Message: fmt.Sprintf("no behaviour of %s explains this line", m.checker.Name())}
	if v.Refusal.States > 1 {
		b.Help = "several states explain the earlier lines, and none allows this one; the values are from the closest"
	}
	b.Help = cmp.Or(v.Hint, b.Help)
	m.note(line, b, v.Refusal.Reason)
}

// waiting is a breach whose evidence may stand later in the file, since a specification may sort its log.
type waiting struct {
	breach *spec.Breach
	why    *tla.Reason // may be nil
	until  int         // the number of the last line that it needs
}

func (m *validated) note(line *Line, b *spec.Breach, why *tla.Reason) {
	w := waiting{breach: b, why: why, until: line.Number}
	for i := 0; why != nil && i < len(why.Reads); i++ {
		by := int(why.Reads[i].By.Ref)
		if by > w.until && m.result.Fates[by-1] == tla.Explained { // no other line is replayed
			w.until = by
			b.Line = slices.Clone(line.Text)
		}
	}
	b.Ref = m.refs[line.Number]
	m.waiting = append(m.waiting, w)
}

// reportDue reports the breaches whose lines have all been seen.
func (m *validated) reportDue(number int) {
	for _, w := range m.waiting {
		if w.until == number {
			m.report(w.breach, w.why)
		}
	}
}

func (m *validated) report(b *spec.Breach, why *tla.Reason) {
	b.Doubtful, b.Help = m.doubtful(), cmp.Or(m.foreign, b.Help)
	if why != nil {
		r := *why
		r.Reads = append([]tla.Read(nil), why.Reads...)
		for i := range r.Reads { // the search knows the lines by their numbers
			r.Reads[i].By.Ref = uint64(m.refs[int(r.Reads[i].By.Ref)])
		}
		if r.Source != nil {
			b.Condition = condition(&r)
		}
		m.reads(b, &r)
	}
	m.decided[b.Rule].Broken++
	at := b.Ref
	m.breach(b)
	b.Ref = at
}

// Doubt implements [spec.Protocol].
func (m *validated) Doubt() spec.Doubt {
	d := m.doubt
	d.Unfinished = m.checker.Dropped()
	return d
}

// StepName implements [spec.Protocol]. The specification decides which step a line is, and does not say.
func (m *validated) StepName(*spec.Action) string { return "" }
