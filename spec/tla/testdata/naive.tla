---- MODULE naive ----
\* The library of the naive evaluator in naive_test.go. Infinite sets are just large enough for the models.
Nat == 0..20
Int == -20..20
STRING == {"a", "b"}
BOOLEAN == {TRUE, FALSE}
Seq(S) == UNION {[1..n -> S] : n \in 0..3}

a => b == IF a THEN b ELSE TRUE
a <=> b == a = b
a # b == ~(a = b)
a > b == b < a
a <= b == ~(b < a)
a >= b == ~(a < b)
a % b == a - b * (a \div b)
a ^ b == IF b = 0 THEN 1 ELSE a * a ^ (b - 1)
a | b == a + b - (a & b)
a ^^ b == (a | b) - (a & b)
shiftL(a, n) == a * 2 ^ n
shiftR(a, n) == a \div 2 ^ n
Not(a) == IF a = 0 THEN 0 ELSE 2 * Not(a \div 2) + 1 - (a % 2)

x \notin S == ~(x \in S)
S \cup T == UNION {S, T}
S \cap T == {x \in S : x \in T}
S \ T == {x \in S : x \notin T}
S \subseteq T == \A x \in S : x \in T
S \subset T == S \subseteq T /\ S # T
S \supseteq T == T \subseteq S
S \supset T == T \subset S
IsFiniteSet(S) == TRUE
Max(S) == CHOOSE x \in S : \A y \in S : x >= y
Min(S) == CHOOSE x \in S : \A y \in S : x <= y

Range(f) == {f[x] : x \in DOMAIN f}
ToSet(f) == Range(f)
k :> v == [x \in {k} |-> v]
f @@ g == [x \in DOMAIN f \cup DOMAIN g |-> IF x \in DOMAIN f THEN f[x] ELSE g[x]]
Permutations(S) == {f \in [S -> S] : Range(f) = S}
SetToSeqs(S) == {f \in [1..Cardinality(S) -> S] : Range(f) = S}

\* Arguments are passed by name. With evaluates one only once.
With(v, op(_)) == CHOOSE r \in {op(x) : x \in {v}} : TRUE
Len(s) == Cardinality(DOMAIN s)
SubSeq(s, a, b) == With(s, LAMBDA t : [i \in 1..(b - a + 1) |-> t[a + i - 1]])
s \o t == With(<<s, t>>, LAMBDA p : [i \in 1..Len(p[1]) + Len(p[2]) |-> IF i <= Len(p[1]) THEN p[1][i] ELSE p[2][i - Len(p[1])]])
Head(s) == s[1]
Last(s) == s[Len(s)]
Tail(s) == With(s, LAMBDA t : SubSeq(t, 2, Len(t)))
Append(s, x) == s \o <<x>>
Cons(x, s) == <<x>> \o s
Contains(s, x) == x \in Range(s)
IsPrefix(s, t) == Len(s) <= Len(t) /\ \A i \in DOMAIN s : s[i] = t[i]
SelectSeq(s, P(_)) == FoldLeft(LAMBDA r, x : IF P(x) THEN Append(r, x) ELSE r, <<>>, s)
SortSeq(s, less(_, _)) == CHOOSE t \in {[i \in DOMAIN s |-> s[p[i]]] : p \in Permutations(DOMAIN s)} : \A i \in 2..Len(s) : ~less(t[i], t[i - 1])
SelectInSubSeq(s, a, b, P(_)) == IF a > b THEN 0 ELSE IF P(s[a]) THEN a ELSE SelectInSubSeq(s, a + 1, b, P)
SelectLastInSubSeq(s, a, b, P(_)) == Max({0} \cup {i \in a..b : P(s[i])})
SelectInSeq(s, P(_)) == SelectInSubSeq(s, 1, Len(s), P)
SelectLastInSeq(s, P(_)) == SelectLastInSubSeq(s, 1, Len(s), P)

FoldSet(op(_, _), base, S) == With(S, LAMBDA T : IF T = {} THEN base ELSE LET x == CHOOSE x \in T : TRUE IN op(x, FoldSet(op, base, T \ {x})))
FoldFunction(op(_, _), base, f) == FoldSet(LAMBDA x, r : op(f[x], r), base, DOMAIN f)
FoldSeq(op(_, _), base, s) == FoldFunction(op, base, s)
FoldLeft(op(_, _), base, s) == IF s = <<>> THEN base ELSE FoldLeft(op, op(base, s[1]), Tail(s))
FoldRight(op(_, _), s, base) == IF s = <<>> THEN base ELSE op(s[1], FoldRight(op, Tail(s), base))
FoldBag(op(_, _), base, b) == FoldSet(LAMBDA p, r : op(r, p[1]), base, UNION {{x} \X (1..b[x]) : x \in DOMAIN b})

EmptyBag == <<>>
SetToBag(S) == [x \in S |-> 1]
BagToSet(b) == DOMAIN b
BagIn(x, b) == x \in DOMAIN b
CopiesIn(x, b) == IF BagIn(x, b) THEN b[x] ELSE 0
BagCardinality(b) == FoldFunction(+, 0, b)
a (+) b == [x \in DOMAIN a \cup DOMAIN b |-> CopiesIn(x, a) + CopiesIn(x, b)]
a (-) b == [x \in {y \in DOMAIN a : a[y] > CopiesIn(y, b)} |-> a[x] - CopiesIn(x, b)]
BagAdd(b, x) == b (+) (x :> 1)
BagRemove(b, x) == b (-) (x :> 1)

TLCEval(x) == x
TLCSet(n, x) == TRUE
TLCCache(x, key) == x
Print(x, y) == y
PrintT(x) == TRUE
Assert(P, why) == P
====
