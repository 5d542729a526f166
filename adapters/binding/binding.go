package binding

import (
	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/spec/tla"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// Binding says which step of a specification a line is.
type Binding interface {
	// Bind prepares the binding for a specification. It is called before anything else, and again
	// when the constants have been read from the log.
	Bind(c *tla.Checker) error

	// Read fills an event, which is empty before. It returns a zero Outcome if the line is a step.
	Read(line []byte, e *tla.Event, m *Memory) adapters.Outcome

	constants(o *tla.Options) (fromLog map[string][]string, err error)
	gives(constant string) bool
	all(constant string) bool                      // the log shows all that is in it
	look(line []byte)                              // finds what shown returns
	shown(name string) value.Value                 // in the line that was read last
	watch(key func(variable int, key value.Value)) // key is called for each key of a variable that a line shows
}

// Memory is what a binding remembers about earlier lines. Each log has its own.
type Memory struct {
	Begun map[string]bool // servers that are past their first lines

	// Late: lines of other logs may come first, so the state is not known when a line is read.
	// Whatever depends on the state is left to [tla.Event.Late].
	Late bool

	// Clock is the logical clock of the line that was read last; 0 if it has none.
	Clock int64

	vector bool // Clock is the sum of a vector clock
}
