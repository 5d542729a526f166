---- MODULE layers ----
EXTENDS Integers, Sequences
VARIABLES x, y
Mix(a, b) == LET c == a + 1 IN (c + 2 * b + c * a) % 5
HeadOr(isEmpty, head) == IF isEmpty THEN 0 ELSE head
Twice(Op(_), a) == Op(Op(a))
Rises(a) == a' > a
Pick(v, n) == \E k \in {n, n + 1} : v' = k % 5
Near(n) == \E k \in {0, 1} : x' = (n + k) % 5 \/ x' = (n + 2 * k) % 5
Either(A, B) == A \/ B
Sum(n) == LET F[i \in 0..n] == IF i = 0 THEN x ELSE (F[i - 1] + F[i - 1] + n) % 5 IN F[n]
Init == x = 0 /\ y = 0
Next == \/ x' = Mix(Mix(x, 1), Mix(y, Mix(x, y))) /\ y' = HeadOr(FALSE, y) + HeadOr(TRUE, Head(<<>>))
        \/ Pick(x, y) /\ Pick(y, x') /\ (Rises(x + y) \/ Rises(x - y)) = TRUE
        \/ Near(x) /\ Near(x + 1) /\ Near(y) /\ y' = Twice(LAMBDA a : Mix(a, x'), Sum(2) + Sum(y))
        \/ LET z == Mix(x', y) IN Either(Pick(x, 1), Either(Pick(x, 3), FALSE)) /\ z > 1 /\ z < 4 /\ y' = z
====
