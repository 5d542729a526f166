---- MODULE learned ----
EXTENDS Naturals
CONSTANT Node
VARIABLE n
Init == n = [i \in Node |-> 0]
Add(i) == n' = [n EXCEPT ![i] = (@ + 1) % 4]
Next == \E i \in Node : Add(i)

Small == \A i \in Node : n[i] < 3
Close == \A i, j \in Node : n[i] < n[j] + 2
Rises == [][\A i \in Node : n'[i] >= n[i]]_n
Partial == \A i \in Node : <<1, 2>>[n[i] + 1] > 0
OneIsSmall == \E i \in Node : n[i] < 2
====
