---- MODULE recursion ----
\* Recursive operators and functions, and infix operators of one's own.
EXTENDS Naturals, Sequences
VARIABLES n, s
RECURSIVE Sum(_)
Sum(q) == IF q = <<>> THEN 0 ELSE Head(q) + Sum(Tail(q))
fact[k \in 0..5] == IF k = 0 THEN 1 ELSE k * fact[k - 1]
a \prec b == a < b /\ a # 0
Init == n = 1 /\ s = <<1, 2>>
Grow == Sum(s) \prec 5 /\ s' = Append(s, n) /\ n' = fact[n % 4]
Cut  == Len(s) > 1 /\ s' = Tail(s) /\ n' = n + Sum(s) % 3
Next == (Grow \/ Cut) /\ n' < 6
====
