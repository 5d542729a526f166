// Package ownlog has no code. The packages below it read a log that tracecheck has no adapter for, because the user's own program
// has written it. Which of them gets an input depends on what the user has said about it:
//
//	the input                                            its reader
//	all that stands under our header                     recording, which reads states exactly, and hands other lines on
//	JSON without a mapping: states, or events            plain, which guesses what is not stated, and marks each guess
//	JSON with a mapping that only corrects those names   plain
//	JSON or text, with a mapping that has steps          rows, which guesses nothing
//	any of these, given to `tracecheck mapping new`      draft, which proposes rows by the tables of plain
//
// Three other readers of a user's own lines are public, and lie in adapters: rpc for calls, native for actions, and mapping for
// the longer form of a mapping.
//
// The readers share these packages:
//
//	header       the first line of our own format
//	names        what people call the values and the steps of Raft
//	conventions  how a program logs, as one value, which the reference machine reads too
//	startover    where the next test begins, if no line says so
//	envelope     the JSON that a logger puts around a message
//	fragment     what is left of a line that other output has run into
//
// All readers take the last of two equal keys in a line.
package ownlog
