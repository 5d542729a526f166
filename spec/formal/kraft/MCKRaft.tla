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
    MaxData,   \* How many records of a log may be Data.
    OddEpochs, \* The servers that may be candidates in the epochs 1, 3, ...
    EvenEpochs

MayStand(e) == IF e % 2 = 1 THEN OddEpochs ELSE EvenEpochs

Bounds ==
    /\ \A i \in Server :
        /\ epoch[i] <= MaxEpoch
        /\ Len(log[i]) <= MaxLog
        /\ Len(SelectSeq(log[i], LAMBDA r : r.type = "Data")) <= MaxData
    /\ \A m \in requests : m.candidate \in MayStand(IF m.preVote THEN m.epoch + 1 ELSE m.epoch)

NextWithoutCrashes == Election \/ Replication \/ Reconfiguration

\* The candidates cannot reach each other, so the other servers decide every election. That
\* is enough for Figure 8, and leaves far fewer states.
Rivals == \A i \in OddEpochs \cup EvenEpochs : role[i] \notin {"Follower", "Resigned"} /\ votedFor[i] \in {i, Nil}

\* Put this in the place of CoversOwnRecord, and figure8.cfg loses a committed record.
AnyRecord(l, n) == TRUE
=============================================================================
