// Package recording reads our own format: all that stands under the header {"tracecheck":1}. See docs/recorders.md. Users are not
// meant to call this package.
//
// Each line goes by its own shape to the reader of actions, calls, states or named events. Only where two readers
// could take it do the other lines decide (route.go).
//
// States are read here, and exactly: a value is understood, or the report names it and says what to write (state.go, log.go). One
// run gets one verdict, however it is written. laws_test.go demands that of five laws:
//
//  1. The header counts wherever it comes from (headers.go).
//  2. A line with the basic keys is a state, and further keys change nothing (line.go, keys.go).
//  3. The contents of two entries are equal, different or unknown (contents.go, fields.go).
//  4. Less evidence never accuses, and a guess about the lines never makes a fault pass (seq.go, times.go).
//  5. Files with one clock are one file (files.go), and indexes may count from 0 (numbering.go).
//
// In a whole run, the action that a state names is checked too, with its messages (messages.go, effects.go, arrivals.go, clients.go).
//
// # Where to begin
//
// Read these four files first:
//
//  1. route.go, opening.go, nested.go: which reader gets a line.
//  2. line.go: how the keys of a state are found.
//  3. state.go: how a state becomes an action.
//  4. group.go: what is remembered between lines.
//
// # Words
//
//	state       a line with the variables of one server after a step
//	action      a line that names a step of the specification; package native reads it
//	call        a line with an RPC, or one that a test adds, such as {"restart":"a"}; package rpc reads it
//	event       a line that names a step in the program's own words; package plain reads it
//	list        the entries under "log" in a state, which may be only the end of the server's log
//	mistake     a value that is not understood, so that its line counts as lost
//	question    a doubt that leaves the line usable, but prevents a pass
//	convention  a habit of the program, such as counting from 0; the user states it, or it is learned from the lines
//
// A method whose name begins with ask puts a question or a mistake into the report, for the author of the recording.
package recording
