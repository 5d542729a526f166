package adapters

import "testing"

// SwitchOffTroubles makes the alarms, troubles and deaths of all named systems unknown, until a test ends.
func SwitchOffTroubles(t *testing.T) {
	allAlarms, allNotes, both := alarms, notes, alarmsAndNotes
	t.Cleanup(func() { alarms, notes, alarmsAndNotes = allAlarms, allNotes, both })
	alarms = newTable()
	notes = newTable(rowsOf(func(s *system) []message { return s.life }), host.rows(host.deaths), host.rows(connectionErrors()))
	alarmsAndNotes = notes
}
