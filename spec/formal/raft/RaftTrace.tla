------------------------------ MODULE RaftTrace ------------------------------
(***************************************************************************)
(* What a real trace has, and Raft.tla leaves out. `check --spec raft`     *)
(* explains each line by actions of Raft.tla and of this module. It only   *)
(* proposes the steps; their guards decide.                                *)
(*                                                                         *)
(* No model checks these actions. Those of parts 1 and 2 change nothing    *)
(* that safety rests on. Those of parts 3 and 4 do, and each says what it  *)
(* assumes.                                                                *)
(***************************************************************************)
EXTENDS Raft

CONSTANTS
    OnApply,    \* a configuration counts once it is applied
    MayFall     \* a late message may lower the commit index that lines show

VARIABLES
    voters,     \* a server's first configuration; with OnApply, its present one
    shown       \* its commit index and lastApplied, as far as lines have shown them

TraceInit ==
    /\ Init
    /\ voters = [i \in Server |-> <<>>]
    /\ shown  = [i \in Server |-> [commit |-> 0, applied |-> 0]]

NoStep == UNCHANGED <<vars, voters, shown>>

\* These two replace FirstConfig and Config.
StartedWith(i) == voters[i]
InForce(i)     == IF OnApply THEN voters[i] ELSE ConfigAt(i, Len(log[i]))

\* A step that sets some variables of i, and leaves the others as they are.
Sets(i, new) ==
    LET New(name, old) ==
            IF name \in DOMAIN new THEN [old EXCEPT ![i] = new[name]] ELSE old
    IN /\ currentTerm'   = New("currentTerm", currentTerm)
       /\ votedFor'      = New("votedFor", votedFor)
       /\ log'           = New("log", log)
       /\ commitIndex'   = New("commitIndex", commitIndex)
       /\ lastApplied'   = New("lastApplied", lastApplied)
       /\ snapshotIndex' = New("snapshotIndex", snapshotIndex)
       /\ firstIndex'    = New("firstIndex", firstIndex)
       /\ voters'        = New("voters", voters)
       /\ shown'         = New("shown", shown)
       /\ UNCHANGED <<messages, state, candidateVars, leaderVars, preVotes,
                      readVars>>

-----------------------------------------------------------------------------
(***************************************************************************)
(* 1. Values that lag                                                      *)
(*                                                                         *)
(* In Raft.tla a server may have committed and applied more than its lines *)
(* show. To act on what it knows a little later harms nobody.              *)
(***************************************************************************)
ShowCommitIndex(i, n) ==
    /\ n <= Settled(i)
    /\ n <= Len(log[i])
    /\ n >= shown[i].commit \/ MayFall
    /\ Sets(i, [shown |-> [shown[i] EXCEPT !.commit = n]])

ShowLastApplied(i, n) ==
    /\ n <= lastApplied[i]
    /\ n >= shown[i].applied
    /\ Sets(i, [shown |-> [shown[i] EXCEPT !.applied = n]])

\* Entries are applied in order, unless a snapshot stands for those between.
ShowApply(i, n, isEveryOneShown) ==
    /\ n > shown[i].applied
    /\ isEveryOneShown => n = shown[i].applied + 1 \/ n - 1 <= snapshotIndex[i]
    /\ ShowLastApplied(i, n)

ShowEntry(i, n, term) == n <= Len(log[i]) /\ TermAt(i, n) = term

\* The line on which a leader appends k entries may show its log without them.
ShowLogBeforeAppend(i, n, term, k) ==
    /\ state[i] = "Leader" /\ n + k = Len(log[i])
    /\ n = 0 \/ ShowEntry(i, n, term)

\* A leader keeps what j has acknowledged (L16). It starts again from 0 if j
\* was removed and added again, which can only delay a commit.
ShowMatchIndex(i, j, n) ==
    /\ n = 0 \/ n >= matchIndex[i][j]
    /\ matchIndex' = [matchIndex EXCEPT ![i][j] = Min(@, n)]

\* As ReadByLease, for a read that takes time. due was acknowledged when it
\* began, and its answer reflects the entries up to n.
ReadAt(i, n, due) ==
    /\ state[i] = "Leader" => HasOwnCommit(i)
    /\ n >= due
    /\ n <= Settled(i)

-----------------------------------------------------------------------------
(***************************************************************************)
(* 2. Messages that bind nobody                                            *)
(***************************************************************************)

\* TimeoutNow, or an answer that acknowledges nothing. It only carries a term.
Notify(i, j, type) ==
    OnlySend([type |-> type, from |-> i, to |-> j, term |-> currentTerm[i]])

\* A server may ask for pre-votes in any role, and about any term.
AskForPreVote(i, j, term) ==
    OnlySend([VoteRequest(i, j) EXCEPT !.type = "PreVoteRequest", !.term = term])

\* The question may be older than its line, and offer only n of the entries.
AskWithOlderLog(i, j, term, n) ==
    /\ n <= Len(log[i])
    /\ OnlySend([VoteRequest(i, j) EXCEPT
                    !.type = "PreVoteRequest", !.term = term,
                    !.lastLogIndex = n, !.lastLogTerm = TermAt(i, n)])

\* Its answer may have any term. A yes without a question counts for nothing.
AnswerPreVote(i, j, term, granted) ==
    OnlySend([type |-> "PreVoteResponse", from |-> i, to |-> j,
              term |-> term, voteGranted |-> granted])

\* A leader that counts itself only when its disk has answered.
AcknowledgeOwn(i, n) ==
    n <= Len(log[i]) /\ OnlySend(AppendResponse(i, i, TRUE, n))

\* The term comes with a message of a kind that the trace leaves out.
HearOfTerm(i, term) ==
    term > currentTerm[i] /\ term <= LatestTerm /\ Enter(i, term)

-----------------------------------------------------------------------------
(***************************************************************************)
(* 3. Disks                                                                *)
(***************************************************************************)

\* A server starts with entries that no leader has written. That is safe if
\* all servers get the same ones, and a majority has them.
Bootstrap(i, term, vote, entries) ==
    /\ state[i] = "Follower"
    /\ Sets(i, [currentTerm |-> term, votedFor |-> vote, log |-> entries,
                commitIndex |-> Len(entries)])

\* Raft.tla writes its disk in every step. A real crash may take the last
\* writes, as if their steps had never happened. That needs kept to have all
\* that others have seen, and no answer about the rest may count later. The
\* log that is left agrees with the present one up to common. While nobody has
\* seen its term, it may come back with any vote: that counts only once it is sent.
LoseWrites(i, term, vote, entries, common, kept) ==
    /\ term >= kept.term
    /\ term <= currentTerm[i]
    /\ vote \in kept.votes
    /\ Len(entries) >= Len(kept.entries)
    /\ SubSeq(entries, 1, Len(kept.entries)) = kept.entries
    /\ Sets(i, [currentTerm |-> term, votedFor |-> vote, log |-> entries,
                commitIndex   |-> Min(commitIndex[i], common),
                lastApplied   |-> Min(lastApplied[i], common),
                snapshotIndex |-> Min(snapshotIndex[i], common),
                firstIndex    |-> Min(firstIndex[i], common + 1)])

\* After a restart it may find a snapshot of what it had committed before.
FindSnapshot(i, n, committed) ==
    /\ n <= committed /\ n <= Len(log[i])
    /\ Sets(i, [commitIndex |-> n, lastApplied |-> n, snapshotIndex |-> n])

ForgetShown(i) == Sets(i, [shown |-> [commit |-> 0, applied |-> 0]])

NeedsOwnCopy(i, n) == ~IsQuorum(i, {j \in Server \ {i} : matchIndex[i][j] >= n})

-----------------------------------------------------------------------------
(***************************************************************************)
(* 4. Configurations                                                       *)
(***************************************************************************)
SetsOf(c) == {c[k] : k \in DOMAIN c}

ShowConfig(i, c) == SetsOf(Config(i)) = SetsOf(c)

\* Whoever starts a server names its voters. With OnApply, so does a snapshot.
StartWith(i, c) == Sets(i, [voters |-> c])

Lacks(c, i) == c # <<>> /\ \A S \in SetsOf(c) : i \notin S

\* An operator may wipe a server that is removed, and add it again under its
\* old name. This assumes that no quorum still counts on what it had.
ComeBackEmpty(i, term, vote) ==
    /\ \E j \in Server :
          \/ Lacks(Config(j), i) /\ (j = i \/ OnApply \/ Config(i) = voters[i])
          \/ \E n \in DOMAIN log[j] :
                Lacks(log[j][n].config, i) /\ ~Holds(i, Prefix(j, n))
    /\ Sets(i, [currentTerm |-> term, votedFor |-> vote, log |-> <<>>,
                commitIndex |-> 0, lastApplied |-> 0, snapshotIndex |-> 0,
                firstIndex |-> 1])

\* With OnApply, a change waits when it is applied and not when it is proposed.
\* This assumes that such a protocol is safe; Raft.tla does not show it.
ProposeConfiguration(i, c) ==
    OnApply /\ state[i] = "Leader" /\ AppendConfiguration(i, c)

ApplyConfiguration(i, c, isEntryShown) ==
    /\ OnApply
    /\ IsSingleStep(voters[i], c) \/ SetsOf(voters[i]) \cap SetsOf(c) # {}
    /\ isEntryShown => \E n \in 1..Settled(i) : SetsOf(log[i][n].config) = SetsOf(c)
    /\ StartWith(i, c)

=============================================================================
