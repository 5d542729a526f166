---- MODULE TraceLockServer ----
\* A trace specification, as one would write it for TLC: only the behaviours of LockServer that fit the log.
EXTENDS LockServer, Json

Log == ndJsonDeserialize("trace.ndjson")
LoggedClients == {Log[i].event_args[1] : i \in DOMAIN Log}
LoggedLocks == {Log[i].event_args[2] : i \in DOMAIN Log}

VARIABLE at

TraceInit == Init /\ at = 1
TraceNext == /\ at <= Len(Log)
             /\ at' = at + 1
             /\ LET c == Log[at].event_args[1]
                    l == Log[at].event_args[2]
                IN \/ Log[at].event = "Ask" /\ Ask(c, l)
                   \/ Log[at].event = "Grant" /\ Grant(c, l)
                   \/ Log[at].event = "Release" /\ Release(c, l)

TraceSpec == TraceInit /\ [][TraceNext]_<<holder, waiting, at>> /\ WF_at(TraceNext)
Matched == <>(at > Len(Log))
====
