---- MODULE pairs ----
\* Invariants that speak of all pairs of entries or members.
EXTENDS Naturals, Sequences
VARIABLES history, logs, sent, owner, gap
Init == history = <<>> /\ logs = [s \in {"a", "b"} |-> <<>>] /\ sent = {} /\ owner = <<>> /\ gap = 0
Next == UNCHANGED <<history, logs, sent, owner, gap>>

Unique == \A i, j \in DOMAIN history : history[i].key = history[j].key => i = j
Nested == \A i \in DOMAIN history : \A j \in 1..i - 1 : history[j].key < history[i].key
Later == \A i \in 1..Len(history), j \in i + 1..Len(history) : history[i].key + gap < history[j].key
Others == \A i \in DOMAIN history : \A j \in DOMAIN history \ {i} : history[i] # history[j]
Shifted == \A i, j \in 1..Len(history) - 1 : i <= j => history[i].key < history[j + 1].key
Sorted == \A s \in {"a", "b"} : \A i, j \in DOMAIN logs[s] : i < j => logs[s][i].key < logs[s][j].key
Across == \A i \in DOMAIN logs["a"], j \in DOMAIN history : logs["a"][i] = history[j] => i = j
Messages == \A m, n \in sent : m.key = n.key => m = n
Owners == \A k, l \in DOMAIN owner : k # l => owner[k] # owner[l]
NoTwins == ~\E i, j \in DOMAIN history : i # j /\ history[i].key = history[j].key
NoOlder == ~\E m \in sent : \E n \in sent : m.key = n.key /\ m.copy < n.copy
Triples == \A i \in {1, 2}, j, k \in DOMAIN history : j < k => history[j].key + i < history[k].key
====
