// Package record keeps what the lines say. It is the first of the story's three parts, and the only one that is saved.
//
// A [Watch] sees every action. For each group it keeps a [Timeline] of roles, elections and complaints. For ordinary logs it
// also keeps a journal, with an [Observation] for each line that says something about a process or a link. The
// journal of an endless watch forgets, so the [Present] is kept beside it. The package draws no conclusion from several lines, and writes no sentence.
package record
