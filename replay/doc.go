// Package replay runs a trace's actions through the reference machine, passes new facts to the invariants, and collects
// findings and coverage.
//
// It knows neither files nor formats. Actions may come from an adapter, a test or a simulator.
//
// Begin with checker.go, which takes each action. lines.go checks the trace itself, trial.go tells a violation from a missing line,
// listing.go makes the findings, and summary.go gives the verdict.
//
// # Words
//
//	trial      the replay of one Raft group
//	reading    one machine of a trial, under one assumption about missing lines; the first assumes that none is missing
//	breach     a rule that has failed in one reading
//	finding    a breach as it is reported: a violation, or else open, which means inconclusive
//	flaw       a finding about the trace itself, such as a repeated line
//	strength   how much may be missing from the trace without explaining a finding
//	guess      something that no line proves; a finding that rests on one is inconclusive
//	fold       to count a repeated finding under the first one, instead of listing it
//	mixture    the lines of several clusters in one trace, under the same server names
//	whole run  a trace in which the cluster starts empty, and every step has a line
//
// # Kinds of traces
//
// The author of a Raft can record it in five ways. All other traces come from the adapter for a known system.
//
//	actions  each line names a step, in our native format                  group.Recorded
//	states   each line has the variables of a server after a step          group.OfStates
//	calls    each line has an RPC, and no state                            trial.hasOnlyCalls, or trial.hasStepsAndCalls
//	events   the program's own JSON lines                                  group.Plain, which states set too
//	rows     its own text; each row of a mapping ties a pattern to a step  trial.rows != nil
//
// States, events and rows need no line for each message, so the machine infers the messages; see [spec.Group.Implied].
package replay
