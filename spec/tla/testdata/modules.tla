---- MODULE modules ----
\* INSTANCE without a name, with parameters, in LET, and with a definition for a constant.
EXTENDS Naturals
VARIABLES a, b
Top == 2
INSTANCE inner WITH x <- a
Of(v) == INSTANCE inner WITH x <- v, Top <- Top + 1
Next == \/ Up /\ UNCHANGED b
        \/ Of(b)!Up /\ UNCHANGED a
        \/ LET I == INSTANCE inner WITH x <- b IN I!Down(3) /\ a' = 7
Spec == Init /\ b = 0 /\ [][Next]_<<a, b>> /\ WF_<<a, b>>(Next)
====
