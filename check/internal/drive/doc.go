// Package drive replays one input, and fills in its report.
//
// A [Driver] takes each line of a [Trace] to the checker and the story, and gives the findings to its [Watcher]s. There are
// three ways to feed one:
//
//   - [Replay] reads a file, a pipe or a topic to its end.
//   - [Follow] returns a [Monitor], to which the lines of growing logs are pushed.
//   - [Keyed] takes the records of one key of a topic.
//
// The last two have a [State], from which another process goes on.
//
// Package check offers most of these types to other programs, with all their methods. So what only this module may do with
// them is a function.
package drive
