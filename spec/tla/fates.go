package tla

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// Which lines of the log a behaviour of a trace specification has read, and which is next.

// line returns the line that is item i of a track, from 0, or [NoLine].
func (r *traceRun) line(t *track, i int) int {
	if len(t.items) == 0 {
		return NoLine
	}
	i = max(0, min(i, len(t.items)-1))
	if line := r.compiler.outside.lineOf(t.items[i]); line > 0 {
		return line
	}
	if len(t.items) == len(r.log) && value.Identical(t.items[i], r.log[i]) { // a line need not be a record
		return i + 1
	}
	return NoLine
}

// nextLine returns the line that is next in a node. Of several tracks it takes the one that a reason is about, which may
// be nil, or else the first line.
func (r *traceRun) nextLine(n *node, why *Reason) int {
	var pending []int
	for i := range r.cursor {
		t := &r.cursor[i]
		if read, _ := t.read(n.values, n.level); read < len(t.items) {
			pending = append(pending, r.line(t, read))
		}
	}
	looked := 0
	if why != nil {
		looked = r.compiler.outside.lines[why.record]
	}
	switch {
	case looked > 0 && (r.cursor == nil || slices.Contains(pending, looked)):
		return looked
	case len(pending) > 0:
		return slices.Min(pending)
	case r.cursor != nil && n.parent != nil:
		return r.lastLine(n)
	}
	return NoLine
}

// lineInto returns the line that the step into a node has read; 0 if it has read none.
func (r *traceRun) lineInto(n *node) int {
	if r.cursor == nil {
		return NoLine
	}
	for i := range r.cursor {
		t := &r.cursor[i]
		before, _ := t.read(n.parent.values, n.parent.level)
		switch after, _ := t.read(n.values, n.level); {
		case after != before && r.invariantsIndex: // they look at the line where the step has arrived
			return r.line(t, after-1)
		case after != before:
			return r.line(t, before)
		}
	}
	return 0
}

// lastLine returns the last line that was read on the way to a node, or else the first that will be.
func (r *traceRun) lastLine(n *node) int {
	for ; n.parent != nil; n = n.parent {
		if line := r.lineInto(n); line != 0 {
			return line
		}
	}
	if len(r.cursor) == 1 && n.read > 0 { // Init has read it
		return r.line(&r.cursor[0], n.read-1)
	}
	return r.nextLine(n, nil)
}

// setFates notes which lines a behaviour has read. end is nil if there is none. If the lines of some items are not
// known, all lines share one fate.
func (r *traceRun) setFates(v *Validation, end *node, accepted bool) {
	set := func(line int, isRead bool) {
		if fate := &v.Fates[line-1]; isRead {
			*fate = Explained
		} else if *fate == Unread {
			*fate = Unreached
		}
	}
	areKnown := r.cursor != nil
	for i := range r.cursor {
		t, read := &r.cursor[i], 0
		if end != nil {
			read, _ = t.read(end.values, end.level)
		}
		for k := range t.items {
			if line := r.line(t, k); line == NoLine || r.options.Pasted && line > len(v.Fates) {
				areKnown = false
			} else if line <= len(v.Fates) {
				set(line, accepted || k < read)
			}
		}
	}
	for i := 0; !areKnown && i < len(v.Fates); i++ {
		set(i+1, accepted)
	}
}
