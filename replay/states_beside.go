package replay

import (
	"github.com/tracecheck/tracecheck/internal/hidden"
	"github.com/tracecheck/tracecheck/spec"
)

// checkMessagesOfState matches the two ends of the messages that stand beside a state, as unsent.go and answers.go do for events.
func (l *lines) checkMessagesOfState(a *spec.Action, beside *hidden.Beside[spec.Message, spec.Entry]) {
	if beside.Received.Success {
		l.answers.uncounted.Add(beside.Received.From)
	}
	for _, end := range [...]spec.Action{{Kind: spec.Receive, Message: beside.Received}, {Kind: spec.Send, Message: beside.Sent}} {
		end.Server, end.Ref, end.Flags = a.Server, a.Ref, a.Flags
		l.followSends(&end)
		if end.Kind == spec.Send || !l.group.Apart { // several files are merged by their states, so an answer may arrive before the line of its send
			l.checkAnswer(&end)
		}
	}
}
