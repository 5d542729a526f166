// Package replay runs a trace's actions through the reference machine, passes new facts to the invariants, and collects
// findings and coverage. examples/adapter feeds it the events of an external Raft.
//
// It knows neither files nor formats. Actions may come from an adapter, a test or a simulator.
//
// Begin with checker.go, which takes each action. lines.go checks the trace itself, trial.go tells a violation from a missing line,
// and summary.go gives the verdict.
package replay
