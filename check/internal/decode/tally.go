package decode

import (
	"cmp"
	"fmt"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/spec"
)

// tally counts how much of one server's log was understood. The verdict asks that of all logs together, where the others may
// make up for one that was hardly read.
type tally struct {
	isMember              bool // the log is one of several ordinary ones
	checked, unrecognised uint64
	first                 spec.Ref // unrecognised line
}

func (t *tally) see(v adapters.Verdict, line spec.Ref) {
	switch v {
	case adapters.Checked:
		t.checked++
	case adapters.Unrecognised:
		t.unrecognised, t.first = t.unrecognised+1, cmp.Or(t.first, line)
	}
}

// isUnread reports whether most lines that could matter were not understood. A quiet server may have a few such lines and no step.
func (t *tally) isUnread() bool {
	const few = 10
	return t.isMember && t.unrecognised > few && !replay.Understood(t.checked, t.unrecognised)
}

func (t *tally) flaw() spec.Breach {
	message := fmt.Sprintf("of the lines of this log that may matter, %d were not recognised, from this one on, and only %d were checked; -v says why",
		t.unrecognised, t.checked)
	return spec.Breach{Rule: adapters.LogsCompared, Ref: t.first, Message: message}
}
