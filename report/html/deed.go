package html

import (
	"strconv"

	"github.com/tracecheck/tracecheck/spec"
)

// appendDeed says what a server does in a line: "asks for a vote → 3 · term 2 · log 3@1". It adds nothing where the protocol has words of its
// own.
func appendDeed(to []byte, a *spec.Action, g *spec.Group) []byte {
	if a.Own != nil {
		return to
	}
	m, start := &a.Message, len(to)
	to = append(to, a.Does()...)
	switch {
	case a.Kind == spec.Send && m.To != spec.Nil:
		to = append(append(to, " → "...), g.Label(m.To)...)
	case a.Kind == spec.Receive && m.From != spec.Nil:
		to = append(append(to, " ← "...), g.Label(m.From)...)
	}
	for i := start; i < len(to); i++ {
		if to[i] == '\t' || to[i] == '\n' {
			to[i] = ' ' // a name may have anything in it
		}
	}
	if m.Has&spec.MsgTerm != 0 {
		to = strconv.AppendUint(append(to, " · term "...), m.Term, 10)
	} else if a.After.Has&spec.HasTerm != 0 {
		to = strconv.AppendUint(append(to, " · term "...), a.After.CurrentTerm, 10)
	}
	if all := carried(a.Entries); len(all) > 0 {
		last := all[len(all)-1]
		to = strconv.AppendUint(append(to, " · up to "...), last[1], 10)
		to = strconv.AppendUint(append(to, '@'), last[2], 10)
	}
	return to
}
