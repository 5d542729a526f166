package hunt

import (
	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/script"
	"github.com/tracecheck/tracecheck/spec"
)

// A network may repeat any message. But a write that a server forwards would then take effect twice, which is no fault of its Raft.
// This file decides which of the messages that are not Raft's own may carry a write. A program chooses their names and their encoding,
// so it looks at neither, and follows what each server was given. In doubt, a message may carry a write.

// forwarder is what is known of the writes that a server may pass on. A change of the voters counts as a write.
type forwarder struct {
	gotWrite   bool // from a client, or in a message that may carry one
	holdsWrite bool // it has got one in this step, or has sent neither entries nor an unknown message since
	defers     bool // it has once kept a write beyond the step that brought it, so it may have a queue

	// In the current step.
	onlyReads bool // its input is no reason to send an older write
	passesOn  bool // it has sent entries or an unknown message
}

// beginStep notes the input of a step. m is the message of a delivery. isOverdue says that timers may fire in the step too.
func (f *forwarder) beginStep(step script.Step, m *message, isOverdue bool) {
	f.holdsWrite = f.holdsWrite && !f.passesOn
	f.defers = f.defers || f.holdsWrite
	f.passesOn, f.onlyReads = false, false

	switch step.Do {
	case script.Write, script.CAS, script.SetVoters:
		f.gotWrite, f.holdsWrite = true, true
	case script.Read:
		f.onlyReads = true
	case script.Deliver:
		if m.mayCarryWrite {
			f.gotWrite, f.holdsWrite = true, true
		}
		mayConfirmRead := m.is(ack, heartbeatAck) && m.agrees // it goes to a leader, which has nobody to forward to
		mayBeRead := m.is(spec.NoMessage) && !f.defers        // an answer may let a server send the next request in its queue
		f.onlyReads = mayConfirmRead || mayBeRead
	}
	if f.defers && isOverdue {
		f.onlyReads = false
	}
}

// noteForward decides whether a new message may carry a write.
func (r *run) noteForward(m *message) {
	f := &m.sender.server.forwarder
	if m.is(spec.NoMessage) {
		servesRead := r.virtual && f.onlyReads && !f.holdsWrite // on the real clock, nothing shows which input has caused a message
		m.mayCarryWrite = f.gotWrite && r.openWrites > 0 && !servesRead
	}
	if m.is(spec.NoMessage) || m.entries > 0 {
		f.passesOn = true
	}
}
