// Package rows reads a log by the rows of a mapping. A row is a line of the log with holes in it:
//
//	steps:
//	  - VoteAccepted: {msg: vote granted, to: "{candidateId}", term: "{currentTerm}"}
//	  - BecomeLeader: "* [{server}] wins term {currentTerm}"
//
// Only rows are steps, and only holes are values. So nothing here guesses, and nothing is learnt from the lines: what the program
// logs follows from its rows (shown.go). docs/adapters/mapping.md describes the notation.
//
// [Compile] turns the YAML into a [Table]. A line then takes three stages: match.go finds the first row that fits it, values.go
// reads what is in the holes, and actions.go makes steps of the specification of that. A [Reader] knows whose log it reads,
// and which run (runs.go, runner.go). line.go takes off the prefixes before that, and near.go looks at the lines that no row matches.
package rows
