package plain

import (
	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/spec"
)

// Among the actions of a recording, other states may have any label. This file keeps our guess about a label from weakening its state.

// isLabelled reports whether the current line is an event with a whole state under our header. That state counts, whatever the event means.
func (d *decoder) isLabelled() bool {
	l := d.l
	return d.headers != nil && l.title != "" && l.hasWholeState() && !l.isMapped && !l.saysEpoch && !d.headers.Common.IsKRaft
}

// hasMereLabel reports whether the event of such a line is no sure step, as "Tick" and "DropMessage" are not. The line is then only a state.
func (d *decoder) hasMereLabel() bool {
	l, e := d.l, d.l.event
	switch {
	case !d.isLabelled(), e.IsMessage(), e.Reads && l.has(names.Index):
		return false
	case e.Step == names.Recover: // in another role, it has only been paused
		return l.role != spec.Follower
	case e.Step.Topic() == names.OfState:
		return !l.hasAny(names.EntryTerm, names.Entries)
	}
	return e.Step.Topic() == names.NoTopic || e.Certainty == names.Likely
}

// showsOwnValues reports whether the values on the current line are surely those that its server has.
func (d *decoder) showsOwnValues() bool { return d.l.isStated() || d.isLabelled() }
