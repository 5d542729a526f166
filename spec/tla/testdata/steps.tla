---- MODULE steps ----
\* The rarer ways to write an action.
EXTENDS Naturals
VARIABLES x, y
Set(v, n) == v = n
RECURSIVE Times(_)
Times(n) == IF n = 0 THEN 0 ELSE x + Times(n - 1)
Init == Set(x, 1) /\ y = Times(2)
Up == up:: x < 4 /\ Set(x', x + 1)
Next == \/ [Up]_x /\ (x > 2 => y' = Times(3)) /\ (x <= 2 => UNCHANGED y)
        \/ ~ENABLED Up /\ x' = 0 /\ <<y' \in {0, 1, 12}>>_y
        \/ CASE y = 0 -> x' = 9 /\ y' = 5 [] OTHER -> UNCHANGED <<x, y>>
====
