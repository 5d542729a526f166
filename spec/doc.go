// Package spec is the reference state machine of Raft. It decides which steps the specification allows.
// An adapter outside this module needs only [Action] and [Groups].
//
// The machine replays one [Action] at a time. An action is one line of a trace: which server did what, with which
// message, and the server's variables before or after the step. The machine keeps two things. For each server, it
// keeps the possible values of the term, role, vote, log and commit index. For the group, it keeps facts that stay
// true forever: who voted for whom, who led a term, which entry is at an index, and what is committed.
//
// A step that contradicts either is a [Breach]. If the trace shows too little to decide, the step is accepted and
// counted as assumed. Unknown is never a breach.
//
// # Where to begin
//
// raft.go has the ten actions of the specification, and [Machine.next] lists them. Around it:
//
//  1. action.go: what a line says.
//  2. server.go: what the machine knows of a server.
//  3. missing.go: what may have happened without a line.
//  4. machine.go: the stages that each line goes through.
//  5. log.go: how a log that is only partly known is stored.
//
// The first word of a file's name is its topic:
//
//	election   terms, candidates and votes (Raft §5.1, §5.2)
//	log        replication (§5.3)
//	commit     the commit index, applying and reads (§5.4, §8)
//	config     changes of the membership (§6)
//	snapshot   snapshots and compaction (§7)
//	restart    stable storage and crashes (Figure 2)
//
//	infer      what is only inferred, because the trace has no line for it
//	states     recordings that show a whole state after each step
//
//	action, group, profile   the input
//	machine, server          the main loop and its state
//	rule, rules              the ids and texts of the guards
//	book, breach             the output
//
// ARCHITECTURE.md has the glossary.
//
// # The form of a guard
//
//	if b := m.breaks(Contiguous, s, truth.unless(mayLackLines)); b != nil {
//		b.Message = sprintf("server %s wrote entry %d; …", m.Name(s.id), m.written(index))
//		m.finish(b, …)
//	}
//
// unless turns Fails into Unknown if its argument is true. breaks counts the outcome for the report, and returns a breach if it is Fails.
// broken is breaks for a rule that has surely failed, and decide only counts. written gives an index as the trace counts.
//
// A line breaks at most one guard, not counting those that the user hides. The machine then adopts the line's values, so that one fault
// gives one finding.
//
// # Conventions
//
// The package does no I/O, starts no goroutine, reads no clock and imports only the standard library. Files and
// formats belong to package ingest and the adapters.
//
// A method whose name begins with check is a guard. It may report a breach, and changes no server; nor does one with report, may, is or
// has. One with claim judges a value that the line shows, tries the excuses, and then adopts the value. One with allow, excuse or assume
// widens what a server may have done. One with try narrows the state if that explains the line, and reports whether it did. No condition
// changes a server. The tests in internal/dev/layers hold the code to this.
//
// Names follow Ongaro and Ousterhout's paper ("In Search of an Understandable Consensus Algorithm", cited as Raft
// §n), Ongaro's dissertation (cited as thesis §n) and his TLA+ module raft.tla. 43@2 means entry 43, written in term
// 2.
package spec
