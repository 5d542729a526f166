package steps

import (
	"fmt"
	"strings"

	"github.com/tracecheck/tracecheck/internal/calltext"
	"github.com/tracecheck/tracecheck/spec"
)

// takeCall makes the step of a call, or of a line that a test adds to those.
func (d *describer) takeCall(a *spec.Action, call *spec.Call, g *spec.Group) {
	s := d.stepAt(a)
	switch {
	case a.Server == spec.Nil, call.Restart && g.OfStates: // the state after a restart is its step
		return
	case call.Applies:
		s.Action, s.Text = "Apply", fmt.Sprint("entry ", a.Index)
	case call.Configures:
		s.Action, s.Text = "ApplyConfiguration", "config "+configText(g, a.After.Config)
	case a.Kind == spec.Send:
		s.Action, s.Text = a.Name(), fieldsOf(call)
		s.Raft = &raftStep{Peer: a.Message.To, Term: a.Message.Term, HasTerm: true}
	default:
		s.Action, s.Text = calltext.Event(call)
	}
	d.take(s)
}

// fieldsOf returns what a call says beyond the type, the ends and the term of its first message.
func fieldsOf(call *spec.Call) string {
	var parts []string
	for _, m := range []*spec.Message{&call.Request, &call.Reply} {
		if m.Type == spec.NoMessage {
			continue
		}
		shown, words := *m, []string{m.Type.String()}
		if parts == nil {
			shown.Has, words = m.Has&^spec.MsgTerm, nil
		}
		words = append(words, calltext.Fields(&shown)...)
		parts = append(parts, strings.Join(append(words, calltext.Remarks(call, m)...), " "))
	}
	return join("; ", parts...)
}
