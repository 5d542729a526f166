// Package tla checks what a system did against a specification in TLA+ that its author has
// written.
//
// A specification says in which states a system may begin, and which steps it may take. A log
// says less: a line names an action, perhaps its arguments, and perhaps some variables. So a
// [Checker] holds all states that the system may be in after the lines so far, and a line
// leads from these to the next ones. A line that leads nowhere is refused.
//
// What no line shows is unknown, and no expression that depends on it ever decides against the
// log: the state is kept, but marked as one that rests on an assumption. The same holds for an
// expression that has no value, and for work that would take too long.
//
//	Parse ─▶ syntax.Module ─▶ New ─▶ Checker.Step(line) ─▶ explained, or refused ─▶ Checker.Explain
//	                           └ compiles expressions and actions to functions
package tla
