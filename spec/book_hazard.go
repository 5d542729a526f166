package spec

import "slices"

// This file records two things that change no verdict: risky steps of a library, and steps that lie outside the proof in
// formal/core/Core.tla.

// Hazard is a step that a library is known to take, and that is safe only by luck. It breaks no rule.
type Hazard struct {
	Name    string // such as "forgotten-term"
	Ref     Ref    // the first line that shows it
	Message string // what happened there
	Count   uint64
}

// noteHazard records a hazard of the current line, unless that line breaks a rule.
func (m *Machine) noteHazard(name, format string, args ...any) {
	if m.lineHasFinding {
		return
	}
	if i := slices.IndexFunc(m.Hazards, func(h Hazard) bool { return h.Name == name }); i >= 0 {
		m.Hazards[i].Count++
		return
	}
	m.Hazards = append(m.Hazards, Hazard{name, m.ref, sprintf(format, args...), 1})
}

// noteAssumption records that the trace has a step for which Core.tla proves nothing.
func (m *Machine) noteAssumption(name string) {
	if !slices.Contains(m.Unproved, name) {
		m.Unproved = append(m.Unproved, name)
	}
}
