----------------------------- MODULE KRaftFaults -----------------------------
(* Steps that KRaft.tla forbids, and that show only on the disks or in the answer to DescribeQuorum. *)
EXTENDS MCKRaft

SetLog(i, records) ==
    /\ log' = [log EXCEPT ![i] = records]
    /\ UNCHANGED <<quorumState, roleVars, highWatermark, committed, messages, version>>

AppendOldEpoch(i) == LastEpoch(log[i]) > 1 /\ SetLog(i, Append(log[i], Data(LastEpoch(log[i]) - 1)))

SkipLeaderChange(l) ==
    role[l] = "Leader" /\ log[l] # <<>> /\ LastEpoch(log[l]) < epoch[l] /\ Write(l, Data(epoch[l]))

\* It appends the record at once, which lists who has voted for it.
WinWithoutMajority(i) ==
    /\ role[i] = "Candidate" /\ ~IsMajority(granted[i], Voters(i))
    /\ \A a \in announced : a.epoch # epoch[i]
    /\ Become(i, "Leader", epoch[i], i, Nil)
    /\ log' = [log EXCEPT ![i] = Append(@, LeaderChange(epoch[i]))]
    /\ UNCHANGED <<highWatermark, committed, messages, version>>

\* A record that another server also has gets other contents.
ChangeRecord(i, n) ==
    /\ log[i][n].type = "Data"
    /\ \E j \in Server \ {i} : Len(log[j]) >= n /\ log[j][n] = log[i][n]
    /\ SetLog(i, [log[i] EXCEPT ![n].voters = {i}])

ChangeTwoVoters(l, S) ==
    /\ role[l] = "Leader" /\ MayChangeVoters(l)
    /\ S # {} /\ S # Voters(l) /\ ~DifferByOne(S, Voters(l))
    /\ Write(l, VotersRecord(epoch[l], S))

CountBeyondLog(l, i) ==
    /\ role[l] = "Leader" /\ i # l
    /\ endOffset' = [endOffset EXCEPT ![l][i] = Len(log[l]) + 1]
    /\ UNCHANGED <<quorumState, role, granted, hasFetched, logVars, messages, version>>

\* Server i takes for committed what differs from that of j. The snapshots of both then show it.
CommitDivergence(i, j) ==
    LET n == highWatermark[j]
    IN /\ n > 0 /\ n <= Len(log[i]) /\ log[i][n].epoch # log[j][n].epoch
       /\ highWatermark' = [highWatermark EXCEPT ![i] = n]
       /\ UNCHANGED <<quorumState, roleVars, log, committed, messages, version>>

\* Server i gets a record of a new epoch in the place of one that j knows to be committed.
OverwriteCommitted(i, j) ==
    /\ i # j /\ highWatermark[j] > Len(log[i])
    /\ SetLog(i, Append(log[i], LeaderChange(LatestEpoch + 1)))

Fault ==
    \E i \in Server :
        \/ AppendOldEpoch(i)
        \/ SkipLeaderChange(i)
        \/ WinWithoutMajority(i)
        \/ \E n \in DOMAIN log[i] : ChangeRecord(i, n)
        \/ \E S \in SUBSET (Server \ Brokers) : ChangeTwoVoters(i, S)
        \/ \E j \in Server : CountBeyondLog(i, j) \/ CommitDivergence(i, j) \/ OverwriteCommitted(i, j)
=============================================================================
