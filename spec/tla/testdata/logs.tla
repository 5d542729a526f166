---- MODULE logs ----
\* Invariants that speak of whole logs.
EXTENDS Naturals, Sequences, FiniteSetsExt
Server == 1..3
VARIABLES log, term, commit
Init == log = [i \in Server |-> <<>>] /\ term = [i \in Server |-> 1] /\ commit = [i \in Server |-> 0]
Next == UNCHANGED <<log, term, commit>>

LogMatching == \A i, j \in Server : \A n \in (1..Len(log[i])) \cap (1..Len(log[j])) :
  log[i][n].term = log[j][n].term => SubSeq(log[i], 1, n) = SubSeq(log[j], 1, n)
LastOfTerm == \A i, j \in Server : term[i] > 1 =>
  Max({n \in DOMAIN log[i] : log[i][n].term = term[i]} \cup {0}) >= Max({n \in DOMAIN log[j] : log[j][n].term = term[i]} \cup {0})
Complete == \A i \in Server : LET committed == SubSeq(log[i], 1, commit[i]) IN
  \A n \in 1..Len(committed) : LET e == log[i][n] IN \A l \in {k \in Server : term[k] = 3} : term[l] > e.term => log[l][n] = e
NotAhead == \A n \in DOMAIN log[1] : \A i \in {2, 3} : log[1][n].term <= term[i]
OwnTerm == \A i \in {1} : \A n \in DOMAIN log[i] : term[i] # log[i][n].term \/ \E j \in {2, 3} : n <= commit[j]
Longest == IF Len(log[1]) >= Len(log[2]) THEN 1 ELSE 2
Follows == \A n \in 1..Min({Len(log[i]) : i \in Server}) : log[Longest][n] = log[3][n]
Rising == \A n \in 2..Len(log[1]) : log[1][n - 1].term <= log[1][n].term
NotFalling == \A i \in Server : \A n \in 1..Len(log[i]) - 1 : log[i][n].term <= log[i][n + 1].term
====
