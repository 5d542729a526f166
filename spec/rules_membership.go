package spec

// The rules about membership.
var (
	OneChangeAtATime = &Rule{
		ID: "M01", Name: "one-change-at-a-time",
		Place:     "Raft!ChangeConfiguration",
		Statement: "a leader proposes a configuration only when the one before is committed",
		Formula:   "state[i] = Leader ∧ i appends a configuration at n ⇒ every configuration in log[i][1..n-1] lies at or below commitIndex[i]",
		Doc:       "Two concurrent changes can be decided by majorities that do not overlap. The rule also applies to the two steps of a joint change, but not to a change of learners alone.",
		Breaks:    "2@2 = {1,2,3,4} is appended, commit index 1; 3@2 = {1,2,3,4,5} is proposed",
		Allowed:   "2@2 = {1,2,3,4} is appended and committed; 3@2 = {1,2,3,4,5} is proposed",
		Causes:    "checking the configuration in force instead of the log, forgetting a pending change when the leader changes",
		Cite:      "thesis §4.1", Needs: ShowsConfigLog | ShowsCommit, Faults: "F81 F87",
	}
	ChangeAfterOwnCommit = &Rule{
		ID: "M02", Name: "change-after-own-commit",
		Place:     "Raft!ChangeConfiguration",
		Statement: "a leader proposes a configuration only after an entry of its own term is committed",
		Formula:   "state[i] = Leader ∧ i appends a configuration ⇒ ∃ n ≤ commitIndex[i]: log[i][n].term = currentTerm[i]",
		Doc:       "Some logs may still hold an uncommitted change from an older leader. Committing an entry of the new term rules that change out. Otherwise two single-server changes can create majorities that do not overlap. Joint changes and changes of learners need not wait.",
		Breaks:    "1 becomes leader of term 3; nothing of term 3 is committed; it proposes a configuration",
		Allowed:   "1 becomes leader of term 3; 2@3 is committed; it proposes a configuration",
		Causes:    "no empty entry at the start of a term, the single-server algorithm without its 2015 fix",
		Cite:      "Ongaro, raft-dev 2015, on single-server membership changes", Needs: ShowsConfigLog | ShowsCommit | ShowsRole, Faults: "F82",
	}
	SingleStepOrJoint = &Rule{
		ID: "M03", Name: "single-step-or-joint",
		Place:     "Raft!ChangeConfiguration",
		Statement: "a configuration change adds or removes one voter, or goes through a joint configuration",
		Formula:   "a configuration C' that follows C: |C'.voters Δ C.voters| ≤ 1 ∨ C' is joint with C'.old = C ∨ (C is joint ∧ C' = C.new)",
		Doc:       "Every majority of the old configuration must overlap every majority of the new one. Learners do not vote and may change freely. A follower may go through several configurations in one step. A leader may not go back from a joint configuration to the old voters. If it has committed in its own term by then, that is only inconclusive: it is safe where all leaders wait for such a commit.",
		Breaks:    "{1,2,3} is followed by {1,4,5}",
		Allowed:   "{1,2,3} is followed by {1,2,3,4}, or by {1,2,3}+{1,4,5} and then {1,4,5}",
		Causes:    "several changes put into one entry, a configuration set by an operator's command",
		Cite:      "Raft §6 · thesis §4.1", Needs: ShowsConfig, Faults: "F83 F87",
	}
	configAppliedAfterCommit = &Rule{
		ID: "M04", Name: "config-applied-after-commit",
		Place:     "Raft!Apply",
		Statement: "where configurations count once they are applied, a server uses one only after it has committed its entry",
		Formula:   "config'[i] = C ≠ config[i] ∧ the entry of C is at n ⇒ n ≤ commitIndex'[i]",
		Doc:       "With configOnApply in the profile, safety rests on every server using only committed configurations. A leader that leaves a joint configuration early commits with the new voters alone, while others still need the old ones.",
		Breaks:    "leader 1 is in {1,2,3}+{1,4,5}; it appends 7 = {1,4,5} and uses it; its commit index is 6",
		Allowed:   "the same, after 7 is committed",
		Causes:    "switching when the entry is appended, configOnApply in the header of a Raft that does not wait",
		Cite:      "thesis §4.1 · etcd raft, ConfChangeV2", Needs: ShowsConfig | ShowsCommit, Faults: "F87",
	}
	configFromLog = &Rule{
		ID: "M05", Name: "config-from-log",
		Place:     "Raft!Config",
		Statement: "a server uses the last configuration in its log",
		Formula:   "config[i] = the last configuration in log[i], or the one with which i started if there is none",
		Doc:       "Majorities overlap only if every configuration has gone through the log. With configOnApply in the profile, any configuration in the log will do; a state may not show one that is older than the last that it has applied. Without that key, a state may lag behind a new entry until its server campaigns or commits by it. The rule needs lines that show which entries are configurations.",
		Breaks:    "3 starts with {1,2,3}, and its log has only commands; it uses {3}",
		Allowed:   "3 stores 4@2 = {1,2,3,4}; it uses {1,2,3,4}",
		Causes:    "a configuration read from a file or a flag at a restart, one that is not undone when its entry is removed, an operator's forced reconfiguration",
		Cite:      "Raft §6 · thesis §4.1", Needs: ShowsConfig | ShowsConfigLog,
	}
	wipedAfterRemoval = &Rule{
		ID: "M06", Name: "wiped-after-removal",
		Place:     "Raft!Restart",
		Statement: "a voter comes back with an empty disk only after its removal is committed",
		Formula:   "i restarts empty ⇒ a configuration without i is committed",
		Doc:       "Until then the removal may be undone, and the server can help to elect a leader that lacks what it had acknowledged.",
		Breaks:    "3@2 = {a,c} is only in the log of a; b restarts empty",
		Allowed:   "the same, after 3@2 is committed",
		Causes:    "wiping a data directory without waiting for the removal to succeed",
		Cite:      "Core.tla Crash · thesis §4.1", Needs: ShowsConfigLog | ShowsRestart | ShowsReceives,
	}
	oneFirstConfig = &Rule{
		ID: "M07", Name: "one-first-config",
		Place:     "Raft!FirstConfig",
		Statement: "nobody wins under a first configuration that is not the group's",
		Formula:   "BecomeLeader(i) ∧ no leader has written a configuration in log[i] ⇒ config[i] = that of the first election",
		Doc:       "Quorums of two first configurations need not overlap, so each can elect a leader and commit.",
		Breaks:    "a wins under {a,b,c}; d starts empty with {d}, and wins",
		Allowed:   "d starts empty with {d}, and waits until it is added",
		Causes:    "bootstrapping a server that should join, different lists of peers",
		Cite:      "Core.tla Win · thesis §4.4", Needs: ShowsConfig | ShowsSends,
	}
	configMovesForward = &Rule{
		ID: "M08", Name: "config-moves-forward",
		Place:     "Raft!Apply",
		Statement: "where configurations count once they are applied, a running server never returns to an earlier one",
		Formula:   "config'[i] ≠ config[i] ⇒ the entry of config'[i] follows that of config[i]",
		Doc:       "The quorums of an old configuration need not overlap the present ones. A restart may begin with an earlier one, and apply the others again.",
		Breaks:    "a applies 2 = {a,b} and 3 = {a,b,c}; it uses {a,b}",
		Allowed:   "the same, after it has committed 4 = {a,b}",
		Causes:    "applying entries twice, loading an old snapshot",
		Cite:      "Core.tla MayCount · thesis §4.1", Needs: ShowsConfig | ShowsConfigLog,
	}
	configOneBehind = &Rule{
		ID: "M09", Name: "config-one-behind",
		Place:     "Raft!BecomeLeader Raft!AdvanceCommitIndex",
		Statement: "where configurations count once they are applied, a server wins or commits with at most one change unapplied",
		Formula:   "i wins with log l, or commits l ⇒ l has at most one change of the voters after config[i]",
		Doc:       "Only the quorums of neighbouring configurations overlap, and others may already use the last one in the log.",
		Breaks:    "c has 2 = {a,b,c,d} and 3 = {a,b,c,d,e}; it wins under {a,b,c}",
		Allowed:   "it wins under {a,b,c,d}",
		Causes:    "a crash that keeps entries and loses the commit index, a change that is proposed before the last one is applied",
		Cite:      "Core.tla MayCount · thesis §4.1", Needs: ShowsConfig | ShowsCommit,
	}
)
