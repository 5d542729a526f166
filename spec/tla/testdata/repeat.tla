---- MODULE repeat ----
\* Actions in recursive operators.
EXTENDS Naturals
VARIABLES x, y
RECURSIVE Add(_, _), Both(_), Set(_, _, _), Even(_), Odd(_), Later(_, _), Tree(_), Start(_)
Start(n) == IF n = 0 THEN x \in {0, 1} ELSE Start(n - 1) /\ y = x
Add(n, sum) == IF n = 0 THEN x' = sum ELSE \E d \in 1..3 : Add(n - 1, sum + d) \/ Add(n - 1, sum * d)
\* What follows the inner call reads the parameter of the outer one.
Both(n) == IF n = 0 THEN x' \in 20..22 ELSE \E d \in 0..2 : Both(n - 1) /\ y' \in {n + d, 2 * n} /\ x' # 20 + d
Set(v, w, n) == IF n = 0 THEN v = 30 /\ w = y ELSE Set(w, v, n - 1)
Even(n) == (n > 0 /\ Odd(n - 1)) \/ (n = 0 /\ x' = 40)
Odd(n) == n > 0 /\ Even(n - 1)
Later(action, n) == IF n = 0 THEN action ELSE Later(action, n - 1)
Tree(n) == IF n < 2 THEN (IF n = 0 THEN x' \in {50, 51} ELSE y' \in {0, 7}) ELSE \A k \in 1..2 : Tree(n - k)
Local == LET RECURSIVE Down(_)
             Down(n) == x' = 60 + n \/ (n > 0 /\ Down(n - 1))
         IN Down(2)
Init == Start(1)
Next == /\ x < 3
        /\ \/ (Add(2, x) \/ Even(x + y) \/ Local) /\ UNCHANGED y
           \/ Both(2) \/ Set(x', y', x + 2) \/ Tree(4)
           \/ \E n \in 1..3 : Later(x' = 70 + n /\ y' = n, n)
====
