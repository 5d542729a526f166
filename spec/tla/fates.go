package tla

import "slices"

// Which lines of the log a behaviour of a trace specification has read, and which is next.

// line returns the line of the log that is item i of a track, from 0.
func (r *traceRun) line(t *track, i int) int {
	i = max(i, 0)
	if i < len(t.items) {
		if line := r.compiler.outside.lineOf(t.items[i]); line > 0 {
			return line
		}
		i += len(r.log) - len(t.items) // the specification made its own records, perhaps without a header
	}
	return max(1, min(i+1, len(r.log)))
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
	case r.cursor != nil:
		return len(r.log)
	}
	return r.line(&track{}, n.read)
}

// lineInto returns the line that the step into a node has read; 0 if it has read none.
func (r *traceRun) lineInto(n *node) int {
	if r.cursor == nil {
		return r.line(&track{}, n.read-1)
	}
	for i := range r.cursor {
		t := &r.cursor[i]
		before, _ := t.read(n.parent.values, n.parent.level)
		if after, _ := t.read(n.values, n.level); after != before {
			return r.line(t, before)
		}
	}
	return 0
}

// lastLine returns the last line that was read on the way to a node, or else the first that will be.
func (r *traceRun) lastLine(n *node) int {
	for ; n.parent != nil; n = n.parent {
		if line := r.lineInto(n); line > 0 {
			return line
		}
	}
	if len(r.cursor) == 1 && n.read > 0 { // Init has read it
		return r.line(&r.cursor[0], n.read-1)
	}
	return r.nextLine(n, nil)
}

// setFates notes which lines a behaviour has read. end is nil if there is none.
func (r *traceRun) setFates(v *Validation, end *node, accepted bool) {
	tracks := r.cursor
	if tracks == nil {
		tracks = cursor{{items: r.log}}
	}
	for i := 0; i < len(tracks) && len(r.log) > 0; i++ {
		t, read := &tracks[i], 0
		if end != nil && r.cursor != nil {
			read, _ = t.read(end.values, end.level)
		}
		for k := range t.items {
			fate := &v.Fates[r.line(t, k)-1]
			if accepted || k < read {
				*fate = Explained
			} else if *fate == Unread {
				*fate = Unreached
			}
		}
	}
}
