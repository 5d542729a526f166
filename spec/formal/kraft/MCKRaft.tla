------------------------------- MODULE MCKRaft -------------------------------
(***************************************************************************)
(* The bounds that make KRaft finite. Each .cfg file beside this module is *)
(* a model of it:                                                          *)
(*                                                                         *)
(*     java -jar tla2tools.jar -config figure8.cfg MCKRaft                 *)
(***************************************************************************)
EXTENDS KRaft

CONSTANTS
    MaxEpoch,
    MaxLog,
    MaxData,   \* How many records of a log may be Data, or repeat the voters.
    OddEpochs, \* The servers that may be candidates in the epochs 1, 3, ...
    EvenEpochs

MayStand(e) == IF e % 2 = 1 THEN OddEpochs ELSE EvenEpochs

ChangesNothing(records, n) ==
    \/ records[n].type = "Data"
    \/ records[n].type = "Voters" /\ records[n].voters = VotersOf(Prefix(records, n - 1))

Bounds ==
    /\ \A i \in Server :
        /\ epoch[i] <= MaxEpoch
        /\ Len(log[i]) <= MaxLog
        /\ MaxData >= MaxLog \/ Cardinality({n \in DOMAIN log[i] : ChangesNothing(log[i], n)}) <= MaxData
    /\ \A m \in requests : m.candidate \in MayStand(IF m.preVote THEN m.epoch + 1 ELSE m.epoch)

NextWithoutCrashes == Election \/ Replication \/ Reconfiguration

\* The candidates cannot reach each other, so the other servers decide every election. That
\* is enough for Figure 8, and leaves far fewer states.
Rivals == \A i \in OddEpochs \cup EvenEpochs : role[i] \notin {"Follower", "Resigned"} /\ votedFor[i] \in {i, Nil}

\* Put this in the place of CoversOwnRecord, and figure8.cfg loses a committed record.
AnyRecord(l, n) == TRUE

-----------------------------------------------------------------------------
(* resign.cfg: the first leader writes and resigns, and a server may stand *)
(* for the second epoch without need. After that the quorum is left alone. *)
(* No constraint cuts these behaviours short, which would hide a stall.    *)

Disturbance(i) ==
    /\ epoch[i] < MaxEpoch
    /\ \/ Resign(i)
       \/ Len(log[i]) < MaxLog /\ AppendData(i)
       \/ i \in MayStand(epoch[i] + 1) /\ (BecomeProspective(i) \/ BecomeCandidate(i))
       \/ \E l \in Server, n \in 1..MaxLog : Len(log[i]) < n /\ n <= Len(log[l]) /\ CopyRecords(i, l, n)

CalmNext == \E i \in Server : Disturbance(i) \/ (LatestEpoch > 0 /\ Progress(i))
CalmSpec == Init /\ [][CalmNext]_vars /\ Fairness

RecordsAreDecided == \A n \in 1..MaxLog : IsDecidedInTheEnd(1, n)

-----------------------------------------------------------------------------
(* Directed models follow a plot, with one scene for each epoch. A scene   *)
(* says what may happen, and the next one may begin at any time. Every     *)
(* step of Directed is a step of Next. A configuration replaces Plot, and  *)
(* perhaps Also. It names the mistakes that break an invariant in it.      *)

Plot == <<>>
Also == FALSE \* Further steps, in any scene.

\* The candidates stand, and ask the voters. The winner may change to the sets of voters
\* in changes, and the followers fetch from it.
Scene(candidates, voters, changes, followers) ==
    [candidates |-> candidates, voters |-> voters, changes |-> changes, followers |-> followers]

Stand(i, e) ==
    /\ e \in DOMAIN Plot /\ i \in Plot[e].candidates /\ epoch[i] < e
    /\ IF epoch[i] + 1 < e THEN LearnEpoch(i, e - 1) ELSE Resign(i) \/ BecomeCandidate(i)

Play(scene) ==
    \/ \E j \in scene.voters : LearnEpoch(j, LatestEpoch) \/ \E m \in requests : GrantVote(j, m)
    \/ \E l \in scene.candidates :
        \/ BecomeLeader(l)
        \/ /\ IsLed(l)
           /\ \/ AppendLeaderChange(l) \/ AppendData(l) \/ AdvanceHighWatermark(l)
              \/ \E S \in scene.changes : LastEpoch(log[l]) = epoch[l] /\ ChangeVoters(l, S)
              \/ \E i \in scene.followers :
                  \/ Follow(i, epoch[l], l) \/ Truncate(i, l) \/ ReportEndOffset(i, l)
                  \/ \E n \in Len(log[i]) + 1..Len(log[l]) : CopyRecords(i, l, n)

Directed ==
    \/ \E i \in Server : Stand(i, LatestEpoch) \/ Stand(i, LatestEpoch + 1)
    \/ LatestEpoch > 0 /\ Play(Plot[LatestEpoch])
    \/ Also

\* Without this, each election could also end half done.
EachIsElected == \A i \in Server : role[i] = "Candidate" => epoch[i] = LatestEpoch

\* ballots.cfg: 1 and 3 compete for the vote of 2, which restarts and is upgraded.
Contest == <<Scene({1, 3}, {2}, {}, {2})>>
Upgrade == BecomeProspective(2) \/ \E v \in Versions : Restart(2, v)
OthersStayOld == version[1] = 3 /\ version[3] = 3

\* logs.cfg: the log of 1 is longer than that of 3, which has the later record.
LongerOrLater == <<Scene({1}, {2}, {}, {2, 3}), Scene({3}, {2}, {}, {1, 2}), Scene({1}, {2}, {}, {})>>

\* members.cfg: 1 shrinks the quorum or leaves it, while 2 and 3 elect another leader.
Secession == <<Scene({1}, {2}, {{1}, {1, 2}, {2, 3}}, {2}), Scene({2}, {3}, {}, {})>>

\* handover.cfg: 1 and 4 each remove the other from four voters.
Removals ==
    <<Scene({1}, {2, 3}, {{1, 2, 3}}, {}), Scene({4}, {2, 3}, {{2, 3, 4}}, {2, 3}), Scene({1}, {2}, {}, {})>>

-----------------------------------------------------------------------------
(* again.cfg: 1 and 2 stand for one epoch, and 3 elects 2. Then 2 removes  *)
(* 3 and itself from the voters, and 1 restarts.                           *)

LoserIsLeftAlone ==
    \/ \E i \in {1, 2} : epoch[i] = 0 /\ (BecomeProspective(i) \/ BecomeCandidate(i))
    \/ \E m \in requests : GrantPreVote(3, m) \/ (m.candidate = 2 /\ GrantVote(3, m))
    \/ LearnEpoch(3, 1) \/ BecomeLeader(1) \/ BecomeLeader(2)
    \/ AppendLeaderChange(2) \/ AdvanceHighWatermark(2)
    \/ ChangeVoters(2, {1, 2}) \/ ChangeVoters(2, {1})
    \/ Follow(1, 1, 2) \/ ReportEndOffset(1, 2)
    \/ \E n \in Len(log[1]) + 1..Len(log[2]) : CopyRecords(1, 2, n)
    \/ Restart(1, 4)

\* Put this in the place of RoleAtStart, and again.cfg has only one leader.
MendedRoleAtStart(i) ==
    IF leader[i] = i THEN "Resigned"
    ELSE IF votedFor[i] = i /\ leader[i] = Nil /\ i \in Voters(i) THEN "Candidate"
    ELSE IF leader[i] \in Voters(i) THEN "Follower"
    ELSE "Unattached"

-----------------------------------------------------------------------------
(* alone.cfg: Kafka counts a leader's end just before the flush. It reads  *)
(* no Fetch in between, so this matters only for the only voter.           *)

CountsBeforeFlush(l) == IF Voters(l) = {l} THEN highWatermark[l] ELSE Len(log[l])
=============================================================================
