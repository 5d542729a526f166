package mapping

import (
	"bytes"
	"cmp"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
)

// condition is one key of when, unless or below. A row whose conditions do not hold leaves the line to later rows.
type condition struct {
	name    string
	text    text     // as it is written
	pattern *pattern // must match the whole value; nil if the value must equal other
	other   value
	negated bool
	below   bool // the value must be a smaller number than other
}

// expandCases replaces each line that has cases by one line for each of them.
func (f *file) expandCases() error {
	var lines []line
	for _, l := range f.Lines {
		if len(l.Cases) == 0 {
			lines = append(lines, l)
			continue
		}
		shared := line{Pattern: l.Pattern, Begin: l.Begin, Fields: l.Fields, Source: l.Source, Cases: l.Cases}
		if !reflect.DeepEqual(l, shared) {
			return l.Pattern.Errorf("beside cases there can only be pattern, begin, fields and source; move the other keys into the cases")
		}
		for _, c := range l.Cases {
			if c.Pattern.Value != "" || c.Begin.Value != "" || len(c.Fields)+len(c.Cases) > 0 {
				return l.Pattern.Errorf("a case has no pattern, begin, fields or cases of its own")
			}
			c.Pattern, c.Begin = l.Pattern, l.Begin
			c.Fields, c.Source = l.Fields, l.Source
			lines = append(lines, c)
		}
	}
	f.Lines = lines
	return nil
}

// compileConditions returns the conditions in the order in which they are written, because a later one may use what an
// earlier one captures.
func (l *line) compileConditions() (list []condition, err error) {
	for i, values := range []map[string]text{l.When, l.Unless, l.Below} {
		for _, name := range slices.Sorted(maps.Keys(values)) {
			c := condition{name: name, text: values[name], negated: i == 1, below: i == 2}
			if c.below || strings.HasPrefix(c.text.Value, "$") {
				c.other = bind(name, c.text)
			} else if c.pattern, err = compileWhole(c.text); err != nil {
				return nil, err
			}
			list = append(list, c)
		}
	}
	slices.SortStableFunc(list, func(a, b condition) int {
		return cmp.Or(cmp.Compare(a.text.Line, b.text.Line), cmp.Compare(a.text.Column, b.text.Column))
	})
	return list, nil
}

// compileWhole compiles a pattern that must match a whole value.
func compileWhole(t text) (*pattern, error) {
	if _, err := compilePattern(t); err != nil { // the error quotes what the user wrote
		return nil, err
	}
	t.Value = "^(?s:" + t.Value + ")$"
	return compilePattern(t)
}

// captures returns the names that the pattern and the conditions of a row capture.
func (r *row) captures() []string {
	names := slices.Clone(r.pattern.names)
	for _, c := range r.when {
		if c.pattern != nil {
			names = append(names, c.pattern.names...)
		}
	}
	return names
}

// holds reports whether the conditions of a line's row hold.
func (d *decoder) holds(r *parsedLine) bool {
	for i := range r.row.when {
		if c := &r.row.when[i]; d.matches(r, c) == c.negated {
			return false
		}
	}
	return true
}

// matches reports whether a value is known and is what a condition describes. It adds the condition's captures to r.
func (d *decoder) matches(r *parsedLine, c *condition) bool {
	got := d.lookup(r, c.name)
	if got == nil {
		return false
	}
	if c.below {
		n, known := ordinal(got)
		limit, limitKnown := ordinal(d.value(r, c.other))
		return known && limitKnown && n < limit
	}
	if c.pattern == nil {
		want := d.value(r, c.other)
		return want != nil && bytes.Equal(got, want)
	}
	match := c.pattern.FindSubmatchIndex(got)
	if match == nil {
		return false
	}
	for _, name := range c.pattern.names {
		if text := submatch(c.pattern, got, match, name); text != nil && name != "" {
			r.captured = append(r.captured, value{key: name, text: string(text)})
		}
	}
	return true
}

// ordinal reads a number, or a position in a log as PostgreSQL writes it: 1/A0 is 0x1_0000_00A0.
func ordinal(text []byte) (uint64, bool) {
	left, right, isPosition := bytes.Cut(text, []byte("/"))
	if !isPosition {
		return number(text)
	}
	high, errHigh := strconv.ParseUint(string(left), 16, 32)
	low, errLow := strconv.ParseUint(string(right), 16, 32)
	return high<<32 | low, errHigh == nil && errLow == nil
}
