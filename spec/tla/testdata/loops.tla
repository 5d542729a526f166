---- MODULE loops ----
\* Loops of which a part is the same in every round, and parts that only look so.
EXTENDS Integers, FiniteSets
VARIABLES x, out
RECURSIVE Sum(_), Below(_)
Sum(n) == IF n = 0 THEN 0 ELSE n + Sum(n - 1)
Below(n) == IF n = 0 THEN {0} ELSE UNION {{m + n * n : m \in Below(k)} \cup {n + 1} : k \in 0..n - 1}
Twice(Op(_), n) == Op(Op(n))
Near(n) == {k \in 0..9 : k * k > n + x}
Init == x = 0 /\ out = {}
Next == /\ x' = (x + 1) % 7
        /\ out' = [filter |-> {i \in 0..9 : (i * 3) % 7 < x + 1},
                   after |-> {i + (x' * 2) : i \in 1..3},
                   pairs |-> {(i * x) + j : i, j \in 1..3},
                   nested |-> [i \in 1..3 |-> {j \in 1..9 : j % (i + 1) = x % 2}],
                   grid |-> [i \in 1..2, j \in 1..2 |-> i * 2 + j + x * x],
                   listed |-> {<<i, j>> \in (1..3) \X (1..3) : i + 1 \notin {j, x}},
                   shadow |-> {\E i \in {i + x} : i + 1 > 4 : i \in 1..3},
                   let |-> {LET a == i * x IN {a + 1 + j : j \in 1..2} : i \in 1..3},
                   argument |-> {Near(i + 1) : i \in 1..3},
                   operator |-> {Twice(LAMBDA n : n + i, x + 1) : i \in 1..3},
                   sum |-> {i + Sum(x) : i \in 1..3},
                   again |-> Below(x % 4),
                   local |-> {LET f[n \in 0..2] == IF n = 0 THEN i ELSE f[n - 1] + 1 IN <<f[1], f[2] + x>> : i \in 1..3},
                   enabled |-> {i \in 1..4 : ENABLED (x' \in 1..3 /\ x' + 1 = i /\ out' = out)}]
====
