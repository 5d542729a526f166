---- MODULE sequences ----
\* Searching and sorting.
EXTENDS Naturals, Sequences, SequencesExt, TLC
VARIABLES s, out
Odd(n) == n % 2 = 1
Facts(q) == <<Last(q), Front(q), Contains(q, 1), IsPrefix(s, q), SortSeq(q, >), SetToSeqs(Range(q)), q \in Seq({2}), Snoc(0, q),
              SelectInSeq(q, Odd), SelectLastInSeq(q, Odd), SelectInSubSeq(q, 2, Len(q), Odd), SelectLastInSubSeq(q, 1, Len(s), Odd)>>
Init == s = <<>> /\ out = <<>>
Next == \E n \in 1..2 : Len(s) < 3 /\ s' = Cons(n, s) /\ out' = Facts(s')
====
