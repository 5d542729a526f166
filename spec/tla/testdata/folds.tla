---- MODULE folds ----
\* Folds, and recursion over two different LAMBDAs.
EXTENDS Integers, Sequences, SequencesExt, FiniteSetsExt, BagsExt
VARIABLES s, bag, out
RECURSIVE Map(_, _)
Map(f(_), q) == IF q = <<>> THEN q ELSE <<f(Head(q))>> \o Map(f, Tail(q))
Init == s = <<>> /\ bag = EmptyBag /\ out = <<>>
Note == out' = <<FoldLeft(-, 0, s), FoldRight(-, s, 0), FoldSeq(+, 0, s), FoldSet(+, 0, ToSet(s)), FoldFunction(+, 0, bag),
                 FoldBag(+, 0, bag), BagToSet(BagRemove(bag, 1)), Map(LAMBDA x : x + 1, s), Map(LAMBDA x : x + 2, s)>>
Next == \E x \in {1, 3} : Len(s) < 3 /\ s' = Append(s, x) /\ bag' = BagAdd(bag, x) /\ Note
====
