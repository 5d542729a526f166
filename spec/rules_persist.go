package spec

import "github.com/tracecheck/tracecheck/internal/ruletopic"

// The rules about persistence and restarts.
var (
	RestartKeepsVote = &Rule{
		ID: "P01", Name: "restart-vote-kept", Topics: ruletopic.Restarts,
		Place:     "Raft!Restart",
		Statement: "a restart keeps every vote that its candidate has received",
		Formula:   "Restart(i) ∧ j received votedFor[i] = j of term t ∧ currentTerm'[i] = t ⇒ votedFor'[i] = j",
		Doc:       "A crash may lose a vote only if nobody has received it. If it arrives after the restart, the rule is broken when an election needs it.",
		Breaks:    "a's vote of term 5 for b is received; a restarts in term 5 without a vote",
		Allowed:   "a's vote was still queued when it crashed",
		Causes:    "answering before the write, writing vote and term separately",
		Cite:      "Raft Figure 2: persistent state", Needs: ShowsVote | ShowsRestart, Faults: "F03 F99",
	}
	RestartKeepsTerm = &Rule{
		ID: "P02", Name: "restart-term-kept", Topics: ruletopic.Transitions | ruletopic.Restarts,
		Place:     "Raft!Restart",
		Statement: "a server never restarts in a term lower than one that others have seen from it",
		Formula:   "Restart(i) ∧ j received m from i ⇒ currentTerm'[i] ≥ m.mterm",
		Doc:       "A crash may lose a term only if no other server has seen it.",
		Breaks:    "others hear from a in term 5; a restarts in term 4",
		Allowed:   "a entered term 5 and crashed before it sent anything",
		Causes:    "the term is written late, or to a disk that was replaced",
		Cite:      "Raft Figure 2: persistent state", Needs: ShowsTerm | ShowsRestart, Faults: "F04 F30",
	}
	RestartKeepsLog = &Rule{
		ID: "P03", Name: "restart-log-kept", Topics: ruletopic.Restarts,
		Place:     "Raft!Restart",
		Statement: "a restart keeps every entry whose acknowledgement the leader has received",
		Formula:   "Restart(i) ∧ j received [msource ↦ i, msuccess ↦ TRUE, mmatchIndex ↦ n] ⇒ Len(log'[i]) ≥ n, with the same entries",
		Doc:       "An acknowledged entry may be committed. What was never acknowledged may be lost. If the acknowledgement arrives only after the restart, the rule is broken when a commit needs it. A leader's own copy counts as acknowledged once a commit needs it. If acknowledgements have no lines, a restart that loses what its server had committed is inconclusive.",
		Breaks:    "a acknowledges 12; a restarts with a log that ends at 7",
		Allowed:   "a's log ended at 12 and nothing above 7 was acknowledged",
		Causes:    "acknowledged before it is synced, a disk that was replaced",
		Cite:      "Raft Figure 2: persistent state", Needs: ShowsLastIndex | ShowsRestart | ShowsReceives, Faults: "F30 F95",
	}
	TermPersistedFirst = &Rule{
		ID: "P04", Name: "term-persisted-first",
		Place:     "Raft!UpdateTerm Raft!Timeout",
		Statement: "a message is sent only after its term is on stable storage",
		Formula:   "i sends m ⇒ the term on i's stable storage ≥ m.mterm",
		Doc:       "The receiver relies on the sender being in that term. If a crash loses the term, the sender returns to an older one and can vote again.",
		Breaks:    "1 sends a vote request of term 6; the last term on its disk is 5",
		Allowed:   "1 writes term 6 to its disk; 1 sends a vote request of term 6",
		Causes:    "messages sent while the write is under way, a write that is not synced",
		Cite:      "Raft Figure 2: updated on stable storage before responding", Needs: ShowsPersist | ShowsSends, Faults: "F94",
	}
	VotePersistedFirst = &Rule{
		ID: "P05", Name: "vote-persisted-first",
		Place:     "Raft!HandleRequestVoteRequest Raft!Timeout",
		Statement: "a vote is sent only after it is on stable storage",
		Formula:   "i sends j [mvoteGranted ↦ TRUE, mterm ↦ t] ⇒ i's stable storage holds votedFor = j of term t",
		Doc:       "The candidate counts the vote. If a crash loses it, the voter can vote again in the same term. A candidate must write its own vote before it asks for others.",
		Breaks:    "2 grants 1 its vote of term 6; on its disk is term 6 without a vote",
		Allowed:   "2 writes term 6, votedFor 1; 2 grants 1 its vote",
		Causes:    "answering and writing in parallel, keeping a candidate's own vote only in memory",
		Cite:      "Raft Figure 2: updated on stable storage before responding", Needs: ShowsPersist | ShowsSends | ShowsVote, Faults: "F93 F06 F98",
	}
	commitKeepsItsLog = &Rule{
		ID: "P06", Name: "restart-commit-fits-log",
		Place:     "Raft!RestartWithMore",
		Statement: "after a restart, an earlier commit index counts only as far as the entries are the same",
		Formula:   "Restart(i) ⇒ log'[i][1..commitIndex'[i]] = log[i][1..commitIndex'[i]]",
		Doc:       "A crash may bring back entries that a leader had replaced. The commit index was about their replacements.",
		Breaks:    "a replaces 2@3 by 2@4 and commits 2; a restarts with 2@3 and commit index 2",
		Allowed:   "the same with commit index 1",
		Causes:    "the commit index is stored apart from the log, and before it",
		Cite:      "Core.tla Crash", Needs: ShowsCommit | ShowsRestart | ShowsReceives,
	}
)
