// Package unexplained collects the warnings and errors that are no step, alarm or trouble. No list of messages is ever
// complete, but nearly every fault stands in the log as a warning, often a hundred times.
//
// It needs no knowledge of the system. Take these lines of n1:
//
//	10:00:01 [WARN]  core: cannot reach key service: attempt=1 error="access denied"
//	10:00:06 [WARN]  core: cannot reach key service: attempt=2 error="access denied"
//
// The [Tally] of that log finds their level, and groups them by their words, without numbers, ids and addresses. [Rank]
// joins the tallies of all servers. It puts this message early if only n1 has it, and if it began while n1 ran.
//
// A line of a lower level counts only if it makes up most of its log.
package unexplained
