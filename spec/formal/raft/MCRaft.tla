------------------------------- MODULE MCRaft -------------------------------
(***************************************************************************)
(* Limits that make Raft finite, for a model checker. A step that leaves   *)
(* them is counted as generated, but the search does not go on from there. *)
(***************************************************************************)
EXTENDS Raft

CONSTANTS
    MaxTerm,
    MaxLog,     \* entries in a log
    MaxMsgs,    \* different messages under way
    MaxCopies   \* copies of one message

Bounded ==
    /\ Cardinality(DOMAIN messages) <= MaxMsgs
    /\ \A m \in DOMAIN messages : messages[m] <= MaxCopies
    /\ \A i \in Server : currentTerm[i] <= MaxTerm /\ Len(log[i]) <= MaxLog

(***************************************************************************)
(* Models with many terms or with an extension would be too large for a    *)
(* test. The constraints below narrow them to the behaviours of interest.  *)
(* They need the servers "a", "b" and "c".                                 *)
(***************************************************************************)

\* a stands for election in the even terms, and the last server in the odd.
TakeTurns ==
    LET other == IF "c" \in Server THEN "c" ELSE "b" IN
    \A i \in Server :
        state[i] = "Candidate"
            => i = IF currentTerm[i] % 2 = 0 THEN "a" ELSE other

\* Nobody answers b, and a gets no answer from itself.
OnlyALeads ==
    \A m \in DOMAIN messages :
        m.type \in {"RequestVoteResponse", "AppendEntriesResponse"}
            => m.to = "a" /\ m.from # "a"

OneEntryEach ==
    \A i \in Server : \A n \in 2..Len(log[i]) :
        log[i][n - 1].term < log[i][n].term

\* a commits an entry with the help of b, and may begin one read. c takes over
\* without a noticing it. Only the two leaders execute entries.
StaleRead ==
    /\ read["a"].round <= 1 /\ read["c"].round = 0 /\ lastApplied["b"] = 0
    /\ currentTerm["c"] = 3 => commitIndex["a"] = 1
    /\ \A m \in DOMAIN messages :
          {m.from, m.to} = {"a", "c"} => m.term = 2 /\ currentTerm["c"] < 3
                                         /\ m.type # "HeartbeatRequest"

\* The story of Figure 8, with its variations. The leaders of terms 2 and 3
\* are deposed before they send their entries.
Figure8 ==
    /\ \A m \in DOMAIN messages :
          m.type = "AppendEntriesRequest" => m.term >= 4 /\ "b" = m.to
    /\ \A i \in Server :
          /\ currentTerm[i] >= 3 => log["a"] # <<>>
          /\ currentTerm[i] >= 4 => log["c"] # <<>>
          /\ currentTerm[i] >= 5 => log["b"] # <<>> \/ currentTerm["b"] = 5

(***************************************************************************)
(* Two mistakes, to show that these models can find them. Put one of the   *)
(* lines in the comments among the constants of the model.                 *)
(***************************************************************************)

\* figure8.cfg:  IsOwn <- AnyTerm
AnyTerm(i, n) == TRUE

\* reads.cfg:  MayAnswer <- Unconfirmed
Unconfirmed(i) == IsReading(i) /\ lastApplied[i] >= read[i].index

=============================================================================
