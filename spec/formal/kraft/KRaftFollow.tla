---------------------------- MODULE KRaftFollow ----------------------------
(***************************************************************************)
(* With --spec kraft, tracecheck proposes one behaviour of KRaft.tla. This *)
(* module compares its states with the input, and keeps them small.        *)
(***************************************************************************)
EXTENDS KRaft

HasRole(i, shown)      == role[i] = shown
HasEpoch(i, shown)     == epoch[i] = shown
HasLeader(i, shown)    == leader[i] = shown
HasVote(i, shown)      == votedFor[i] = shown
HasVersion(i, shown)   == version[i] = shown
HasVoters(i, shown)    == Voters(i) = shown
HasLastEpoch(i, shown) == LastEpoch(log[i]) = shown
HasLength(i, shown)    == Len(log[i]) = shown

\* The proposal may have fetched further than the line that shows these voters.
HasReadVoters(i, shown) == \E n \in 0..Len(log[i]) : VotersOf(Prefix(log[i], n)) = shown

IsKnownEpoch(e)    == e <= LatestEpoch
HasCommittedAll(l) == highWatermark[l] = Len(log[l])

\* Server i grants a request of c in epoch e. last is the epoch of c's last record, or Nil if that is not shown.
Grant(i, c, e, last, preVote) ==
    \E m \in {r \in requests : r.candidate = c /\ r.epoch = e /\ r.preVote = preVote} :
        /\ last \in {Nil, m.lastEpoch}
        /\ IF preVote THEN GrantPreVote(i, m) ELSE GrantVote(i, m)

\* This abbreviates BecomeCandidate(i), repeated up to epoch e, with requests that never arrive.
LoseElections(i, e) ==
    /\ version[i] = 3 /\ i \in Voters(i) /\ role[i] # "Leader"
    /\ epoch[i] < e
    /\ Become(i, "Candidate", e, Nil, i)

-----------------------------------------------------------------------------
(* Forgetting                                                              *)
(*                                                                         *)
(* The actions ask of logs where they end, where they part, and which      *)
(* voters they name. A record that marks none of these can be taken out of *)
(* all logs at once: the order of all remaining offsets stays as it is.    *)
(* needed has the epochs that the rest of the input still names.           *)

IsSpare(k, needed) ==
    LET holders == {i \in Server : Len(log[i]) >= k}
        IsCommittedAt(n) == \E c \in committed : c.at = n
    IN /\ \A i \in holders : /\ log[i][k].type # "Voters"
                             /\ log[i][k].epoch \notin needed
                             /\ log[i][k].epoch < LastEpoch(log[i])
       /\ Cardinality({SubSeq(log[i], k, k + 1) : i \in holders}) = 1
       /\ IsCommittedAt(k) => IsCommittedAt(k + 1) \* A leader that lacks it lacks the next one too.

ForgetRecord(k, needed) ==
    LET Moved(n) == IF n >= k THEN n - 1 ELSE n
        Without(s) == IF Len(s) < k THEN s ELSE Prefix(s, k - 1) \o SubSeq(s, k + 1, Len(s))
    IN /\ IsSpare(k, needed)
       /\ log' = [i \in Server |-> Without(log[i])]
       /\ highWatermark' = [i \in Server |-> Moved(highWatermark[i])]
       /\ endOffset' = [l \in Server |-> [i \in Server |-> Moved(endOffset[l][i])]]
       /\ requests' = {[m EXCEPT !.endOffset = Moved(@)] : m \in requests}
       /\ committed' = {[c EXCEPT !.at = Moved(@)] : c \in {d \in committed : d.at # k}}

\* A message may always be lost, and the first commit of a record demands more than later ones.
ForgetHistory(needed) ==
    /\ requests' = {m \in requests : m.epoch \in needed}
    /\ announced' = {a \in announced : a.epoch \in needed}
    /\ committed' = {c \in committed : \A d \in committed : d.at = c.at => c.in <= d.in}
=============================================================================
