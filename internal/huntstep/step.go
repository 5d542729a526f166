// Package huntstep has the data of a sequence diagram. `tracecheck hunt` runs a user's servers under injected faults. When it finds a
// violation, it describes the steps that led there with these types, and the HTML report draws them.
package huntstep

// Step is one row of a sequence diagram: a step of a script, or several that repeat earlier ones.
type Step struct {
	First int    `json:"first"` // its number, from 1
	Last  int    `json:"last"`  // greater than First if the row stands for several steps
	Text  string `json:"text"`

	Server string   `json:"server,omitempty"` // that takes the step; empty if the row is about several servers
	From   string   `json:"from,omitempty"`   // the sender of the message that it gets, if any
	Cause  int      `json:"cause,omitempty"`  // the step in which that message was sent; 0 for the start
	Lost   []string `json:"lost,omitempty"`   // the receivers of those of its own messages that never arrive

	IsFault bool `json:"fault,omitempty"` // the server is killed, loses power or crashes
	IsCited bool `json:"cited,omitempty"` // the finding cites one of its lines

	Evidence []int `json:"evidence,omitempty"` // the numbers that the finding gives those lines, from 1
}

// Diagram is a run, as the page draws it.
type Diagram struct {
	Servers []string `json:"servers"`
	Steps   []Step   `json:"steps"`
}
