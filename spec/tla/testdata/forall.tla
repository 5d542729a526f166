---- MODULE forall ----
\* Actions under \A. A name that \E or LET binds in there is read again after the later members have used its slot.
EXTENDS Naturals
VARIABLES x, y, z
Put(k, n) == CASE k = 1 -> x' = n [] k = 2 -> y' = n [] OTHER -> z' = n
Init == \A k \in 1..3 : CASE k = 1 -> x \in {0, 1} [] k = 2 -> y = 0 [] OTHER -> z = 0
Each == \A k \in 1..3 : \E n \in 0..2 : LET m == (n + k + x) % 5 IN n # y /\ (Put(k, m) \/ Put(k, m + n))
Nested == \A i \in 0..1 : \E n \in 5..7 : \A j \in 1..2 : Put(i + j, n + (x % 2)) \/ Put(i + j, i)
Pairs == \A <<k, n>> \in {<<1, 8>>, <<2, y>>}, m \in {1, 2} : Put(k, n) /\ z' \in m..3
Empty == (\A k \in 1..x : x' = 9 /\ UNCHANGED <<y, z>>) /\ x' \in {0, 9} /\ y' = 0 /\ z' \in {z, 0}
Next == y + z < 2 /\ (Each \/ Nested \/ Pairs \/ Empty)
====
