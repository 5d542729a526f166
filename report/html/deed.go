package html

import (
	"fmt"
	"strings"

	"github.com/tracecheck/tracecheck/spec"
)

// deed says what a server does in a line: "asks for a vote → 3 · term 2 · log 3@1". It is empty where the protocol has words of its
// own.
func deed(a *spec.Action, g *spec.Group) string {
	if a.Own != nil {
		return ""
	}
	m, says := &a.Message, []string{a.Does()}
	switch {
	case a.Kind == spec.Send && m.To != spec.Nil:
		says[0] += " → " + g.Label(m.To)
	case a.Kind == spec.Receive && m.From != spec.Nil:
		says[0] += " ← " + g.Label(m.From)
	}
	if m.Has&spec.MsgTerm != 0 {
		says = append(says, fmt.Sprintf("term %d", m.Term))
	} else if a.After.Has&spec.HasTerm != 0 {
		says = append(says, fmt.Sprintf("term %d", a.After.CurrentTerm))
	}
	if all := carried(a.Entries); len(all) > 0 {
		says = append(says, fmt.Sprintf("up to %d@%d", all[len(all)-1][1], all[len(all)-1][2]))
	}
	return strings.Map(func(r rune) rune {
		if r == '\t' || r == '\n' {
			return ' ' // a name may have anything in it
		}
		return r
	}, strings.Join(says, " · "))
}
