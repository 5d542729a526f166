package check

import "time"

// Store keeps the states of followed files, so that the next run continues where this one has stopped.
type Store struct {
	// Load returns the state of a file, or nil to begin at its first line. given is the adapter that the options ask for.
	Load func(path string, given *Choice) (*State, error)

	// Save saves the state of a file. The state shares memory with the check, so it is valid only during the call.
	Save func(path string, s *State)
}

// saveEvery is how often the states are saved.
const saveEvery = 5 * time.Second

// save saves the states of all traces.
func (c *liveCheck) save() {
	if c.Store == nil {
		return
	}
	for _, t := range c.traces {
		if f := t.logs[0].feed; f.tail != nil {
			state := t.StateOf()
			state.Spot = f.tail.Where(f.passed)
			c.Store.Save(f.Path, state)
		}
	}
}
