package linear

// Budget limits the search for one key, together with its proof. It counts work and not time, so that the same history
// gets the same answer.
type Budget struct {
	Steps int // operations that are tried
	Bytes int // of the states that are remembered, and of the garbage that the collector allows beside them

	Stop func() bool // true ends the search; may be nil
}

// bytesPerStep is how much of a long value is copied or searched in the time of one step.
const bytesPerStep = 256

// meter counts the steps of a budget.
type meter struct {
	Budget
	sinceStop int // steps since Stop was asked
	exhausted bool
}

// spend counts some steps, and reports whether the budget allows them.
func (m *meter) spend(steps int) bool {
	const askEvery = 4096
	m.Steps -= steps
	if m.sinceStop += steps; m.sinceStop >= askEvery {
		m.sinceStop = 0
		m.exhausted = m.exhausted || m.Stop != nil && m.Stop()
	}
	m.exhausted = m.exhausted || m.Steps < 0
	return !m.exhausted
}
