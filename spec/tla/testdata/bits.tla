---- MODULE bits ----
\* Bits, powers, and the operators of TLC.
EXTENDS Integers, Bitwise, TLC
VARIABLES n, out
Init == n = 0 /\ out = <<>>
Next == /\ Assert(n <= 12, "too large") /\ PrintT(n) /\ TLCSet(1, n) /\ TLCCache(n, {}) = n
        /\ n' = Print("n", TLCEval((n + 5) % 13))
        /\ out' = <<n & 6, n | 5, n ^^ 9, Not(n), shiftL(n, 2), shiftR(n, 1), (-2) ^ n, ToString(n),
                    n - 3 \in Nat \ {0}, -n \in Int, n > 3 <=> n < 9, "a" \in STRING>>
====
