---- MODULE functions ----
\* Functions of several arguments, products, and lazy sets inside other values.
EXTENDS Integers, FiniteSets, TLC
VARIABLES grid, out
paths[a, b \in 0..2] == IF a * b = 0 THEN 1 ELSE paths[a - 1, b] + paths[a, b - 1]
double[n \in Nat] == 2 * n
Init == grid = [a \in 1..2, b \in BOOLEAN |-> 0] /\ out = {}
Mark == \E <<a, b>> \in DOMAIN grid : grid' = [grid EXCEPT ![a, b] = paths[a, 2]]
Next == /\ Mark
        /\ LET S == Range(grid') \ {0}
           IN out' = [triples |-> S \X {1} \X {2}, pairs |-> (S \X {1}) \X {2}, same |-> <<SUBSET S>> = <<{{}, S}>>,
                      sums |-> [<<x, y>> \in S \X {1}, z \in {0} |-> double[x] + y + z], swaps |-> Permutations(S),
                      some |-> {<<x, y>> \in S \X S : x < y}, least |-> Min(S), count |-> Cardinality((2..Max(S)) \cup (0..1)),
                      order |-> <<S \subset {3, 6}, S \subseteq {3}, S \supset {3}, S \supseteq {3}, IsFiniteSet(S)>>]
====
