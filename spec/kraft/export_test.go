package kraft

import "github.com/tracecheck/tracecheck/spec"

// Shown returns the state in which the machine believes a server to be, and its high watermark.
func (m *Machine) Shown(server spec.ID) (s State, high uint64) {
	n := m.node(server)
	if n.hasHigh {
		high = n.high
	}
	return n.state, high
}
