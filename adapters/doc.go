// Package adapters defines what an adapter is. An adapter knows one kind of log. It turns a line into an action, with
// claims about the acting server's variables. If a line shows several steps, [spec.Action.Then] chains them. Users are
// not meant to call this package.
//
// An adapter knows nothing about rules. It describes how the implementation differs from the paper with a
// [spec.Profile], and what the log shows with [spec.Facts]. The rest of the check is the same for all logs.
//
// # A user's own log
//
// Which reader gets the log of a user's own program depends on what the user has said about it:
//
//	the input                                            its reader
//	all that stands under our header                     recording, which reads states exactly, and hands other lines on
//	JSON without a mapping: states, or events            internal/plain, which guesses what is not stated, and marks each guess
//	JSON with a mapping that only corrects those names   internal/plain
//	JSON or text, with a mapping that has steps          internal/rows, which guesses nothing
//	any of these, given to `tracecheck mapping new`      internal/draft, which proposes rows by the tables of plain
//
// Package rpc reads calls, native reads actions, and mapping reads the longer form of a mapping. All readers take the last of two
// equal keys in a line.
package adapters
