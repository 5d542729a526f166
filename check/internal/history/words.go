package history

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/dustin/go-humanize/english"

	"github.com/tracecheck/tracecheck/check/internal/linear"
)

// teller puts a proof into words.
type teller struct {
	*reading
	proof *linear.Proof
	key   string // " of key 3"; empty if there is only one object
	set   bool
}

// message says in one sentence what cannot be.
func (t *teller) message() string {
	p := t.proof
	culprit := t.result(p.Culprit)
	switch {
	case p.Whole:
		return fmt.Sprintf("no order explains the operations%s up to this one; the search for a shorter proof has reached its budget", t.key)
	case p.Anomaly == linear.Unwritten && t.set:
		return fmt.Sprintf("%s: the read%s has %s, although no add of it had begun, or all that had have failed", p.Anomaly, t.key, show(p.Element))
	case p.Anomaly == linear.Unwritten:
		return fmt.Sprintf("%s: %s, although no write of it had begun, or all that had have failed", p.Anomaly, culprit)
	case p.Missed != nil:
		return fmt.Sprintf("%s: %s, although %s had returned before it began", p.Anomaly, culprit, t.noun(p.Missed))
	}
	return fmt.Sprintf("%s, and no order of these %s explains that", culprit, english.Plural(len(p.Ops), "operation", ""))
}

// result says what an operation has found: "the read of key 3 returned 1".
func (t *teller) result(o *linear.Op) string {
	switch {
	case t.set:
		return fmt.Sprintf("the read%s lacks %s", t.key, show(t.proof.Element))
	case o.Kind == linear.Swap:
		return fmt.Sprintf("the cas%s found %s", t.key, show(o.Expected))
	}
	return fmt.Sprintf("the read%s returned %s", t.key, show(o.Value))
}

// noun names an operation: "the write of 2".
func (t *teller) noun(o *linear.Op) string {
	switch {
	case o.Kind == linear.Read && t.set:
		return "a read with " + show(t.proof.Element)
	case o.Kind == linear.Read:
		return "a read of " + show(o.Value)
	case o.Kind == linear.Swap:
		return fmt.Sprintf("the cas from %s to %s", show(o.Expected), show(o.Value))
	}
	return fmt.Sprintf("the %s of %s", t.ops[o.Source].f, show(o.Value))
}

// deed says what a client did: "writes 2".
func deed(o *linear.Op, onSet bool) string {
	switch o.Kind {
	case linear.Write:
		return "writes " + show(o.Value)
	case linear.Swap:
		return fmt.Sprintf("replaces %s by %s", show(o.Expected), show(o.Value))
	case linear.Append:
		return "appends " + show(o.Value)
	case linear.Add:
		return "adds " + show(o.Value)
	}
	if onSet {
		return "reads " + english.Plural(len(o.Elements), "element", "")
	}
	return "reads " + show(o.Value)
}

// deed adds to the read of a set whether it has the element that the proof is about.
func (t *teller) deed(o *linear.Op) string {
	if !t.set || o.Kind != linear.Read {
		return deed(o, t.set)
	}
	with := "without"
	if slices.Contains(o.Elements, t.proof.Element) {
		with = "with"
	}
	return fmt.Sprintf("%s, %s %s", deed(o, t.set), with, show(t.proof.Element))
}

// span says between which events an operation may have taken effect.
func (r *reading) span(o *operation) string {
	switch {
	case o.uncalled:
		return fmt.Sprintf("returned in %s; its call is missing", r.within(o.end))
	case o.outcome != "ok":
		return fmt.Sprintf("called in %s, outcome unknown", r.within(o.call))
	}
	return fmt.Sprintf("called in %s, returned in %s", r.within(o.call), r.within(o.end))
}

// within names an event in its file: by its line, or by its number if events share lines.
func (r *reading) within(m moment) string {
	if r.crowded {
		return fmt.Sprintf("event %d", m.position-r.before[m.file])
	}
	return fmt.Sprintf("line %d", m.line)
}

// place names an event in the history.
func (r *reading) place(m moment) string {
	if len(r.Files) > 1 {
		return r.within(m) + " of " + r.Files[m.file].Path
	}
	return r.within(m)
}

// show writes a value for a sentence. Of a long one it keeps both ends, since appends differ at the end.
func show(value string) string {
	const most = 48
	if value == "" {
		return "nil"
	}
	if runes := []rune(value); len(runes) > most {
		value = string(runes[:most/4]) + "…" + string(runes[len(runes)-most*3/4:])
	}
	if strings.ContainsAny(value, " ,") && !strings.ContainsAny(value[:1], `[{#"`) {
		return strconv.Quote(value)
	}
	return value
}
