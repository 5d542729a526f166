package upgrade

import "github.com/tracecheck/tracecheck/checkpoint/freeze"

// keepStates leaves the states of a recording with the reader that has had them so far. Up to 2195d052, an action or a message
// beside a state did not make it an event, and the reader of events would lack all that came before.
func keepStates(reader *freeze.Node) {
	const ofState = 4
	if seen := reader.Get("seen").Items; len(seen) > ofState && seen[ofState].N != 0 {
		reader.Fields["keepsStates"] = freeze.Bool(true)
	}
}
