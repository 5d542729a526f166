---- MODULE jobs ----
\* Invariants that speak of sets and functions that grow.
EXTENDS Naturals
VARIABLES status, done, queue, limit
Init == status = <<>> /\ done = {} /\ queue = {} /\ limit = 1
Next == UNCHANGED <<status, done, queue, limit>>

Finished == \A j \in done : status[j] = 1
Recorded == \A j \in DOMAIN status : status[j] = 1 => j \in done
Submitted == done \subseteq DOMAIN status
Apart == done \cap queue = {}
Positive == \A j \in done : j > 0
Limited == \A j \in done : status[j] <= limit
Neighbour == \A j \in done : j \in DOMAIN status /\ j + 2 \notin queue
Typed == done \in SUBSET (Nat \ {0}) /\ DOMAIN status \subseteq Nat
Subset == done \in SUBSET Nat
====
