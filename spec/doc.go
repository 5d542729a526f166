// Package spec is the reference state machine of Raft. It decides which steps the specification allows.
// An adapter outside this module needs only [Action] and [Groups]; examples/adapter shows how.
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
// Read these five files first:
//
//  1. action.go: what a line says.
//  2. server.go: what the machine knows of a server.
//  3. machine.go: the stages that each line goes through.
//  4. election_vote.go: the guards on a vote. All other guards have the same form.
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
// # Glossary
//
//	claim           a value that a line shows, such as "my term is 5"
//	guard           the check of a [Rule] about one step; it holds, fails, or is unknown ([Truth])
//	widen, narrow   add to the possible states of a server, or rule some out
//	open            without an upper bound
//	unseen          without a line in the trace
//	pending         of a request: received, and perhaps not handled yet
//	promise         of an adapter: a kind of step always has a line ([Facts]); of a server: a vote or an entry that it must keep
//	proven          certain to be on a server's disk, as when an answer that depends on it has arrived
//	reading         what one machine assumes about missing lines ([Reading]); package replay tries several
//	mark, deed      a line that is kept as evidence ([Mark]), and who did what on that line
//	lineage         the logs of all servers, stored as one tree ([Lineage])
//	run             the entries of one term in that tree ([Run]); run 0 means that the term is unknown
//	tip             an entry, which also stands for the log that ends with it ([Tip])
//	whole run       a trace that starts with an empty cluster and has a line for every step; unrelated to [Run]
//	call            a line with an RPC and its reply, but no state ([Call])
//	book            the output of a machine ([Book])
//	the proof       the safety proof of formal/core/Core.tla
//	story           the account of elections and incidents that package story writes
//
// # Kinds of traces
//
// A guard often depends on what the trace would have shown. These tests look alike, but answer different questions:
//
//	m.Group.Shows&f != 0   Does the adapter promise lines for f? The answer is the same in every reading.
//	m.believes(f)          Does this reading also rely on that promise? Then a step without a line did not happen.
//	m.seesReceipts()       Does each message that arrives have a line, at one end or the other?
//	m.impliesMessages()    Does the program leave some messages unlogged, so that the machine supplies them?
//	m.isOrderedRun()       Is such a trace also a whole run in one file, with no line lost? Then causes precede effects.
//	m.implies(kind)        Is this kind of message among those that the machine supplies?
//	m.allShown()           Does each server that a line names have lines of its own?
//	m.electionsOnly()      May the trace leave out all of replication?
//	m.Group.Complete       Has the user said that no line was lost?
//	m.Group.Counted        Would a lost line be noticed, or is it ruled out?
//	m.Group.Apart          Has each server its own file, so that only clocks order the lines?
//	m.hasConvention(c)     Does the program log in that way? Package conventions has a sentence for each.
//	m.Group.Recorded       Was the recorder written for tracecheck?
//	m.isOwnTrace()         Is it Recorded, or are messages implied? Then the user chose its lines, unlike a production log's.
//	m.Group.OfStates       Are some lines of the trace states that name no step?
//	m.lineIsState          Is the current line a state, in a recording with one after each step (states.go)?
//	m.seesCauses()         Is it such a state in an ordered run?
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
// A method whose name begins with check is a guard, and may report a breach. One with allow widens what a server may have done, and
// one with try changes the state if that explains the line, and reports whether it did. One with may only answers a question. One with
// claim checks a value that the line shows, and then adopts it.
//
// Names follow Ongaro and Ousterhout's paper ("In Search of an Understandable Consensus Algorithm", cited as Raft
// §n), Ongaro's dissertation (cited as thesis §n) and his TLA+ module raft.tla. 43@2 means entry 43, written in term
// 2.
package spec
