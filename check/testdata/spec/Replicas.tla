---- MODULE Replicas ----
\* Elections and log replication in the style of Raft, for BenchmarkSpecification.
EXTENDS Naturals, Sequences, FiniteSets, FiniteSetsExt, SequencesExt
CONSTANT Server
VARIABLES term, role, vote, voters, log, commit, match, net

Majority == {Q \in SUBSET Server : 2 * Cardinality(Q) > Cardinality(Server)}
TermAt(s, n) == IF n = 0 THEN 0 ELSE log[s][n].term
Each(v) == [s \in Server |-> v]
Answer(m, kind, n) == net' = (net \ {m}) \cup {[kind |-> kind, term |-> m.term, from |-> m.to, to |-> m.from, index |-> n]}

Init == /\ term = Each(1) /\ role = Each("follower") /\ vote = Each("none") /\ voters = Each({})
        /\ log = Each(<<>>) /\ commit = Each(0) /\ match = Each(Each(0)) /\ net = {}

Campaign(s) ==
  /\ role[s] # "leader"
  /\ term' = [term EXCEPT ![s] = @ + 1] /\ role' = [role EXCEPT ![s] = "candidate"]
  /\ vote' = [vote EXCEPT ![s] = "none"] /\ voters' = [voters EXCEPT ![s] = {}]
  /\ UNCHANGED <<log, commit, match, net>>

Ask(s, t) ==
  /\ role[s] = "candidate"
  /\ net' = net \cup {[kind |-> "ask", term |-> term[s], from |-> s, to |-> t, index |-> Len(log[s]), at |-> TermAt(s, Len(log[s]))]}
  /\ UNCHANGED <<term, role, vote, voters, log, commit, match>>

Lead(s) ==
  /\ role[s] = "candidate" /\ voters[s] \in Majority
  /\ role' = [role EXCEPT ![s] = "leader"] /\ match' = [match EXCEPT ![s] = Each(0)]
  /\ UNCHANGED <<term, vote, voters, log, commit, net>>

Write(s) ==
  /\ role[s] = "leader"
  /\ log' = [log EXCEPT ![s] = Append(@, [term |-> term[s]])]
  /\ UNCHANGED <<term, role, vote, voters, commit, match, net>>

Copy(s, t, n) ==
  /\ role[s] = "leader" /\ s # t
  /\ net' = net \cup {[kind |-> "copy", term |-> term[s], from |-> s, to |-> t, index |-> n,
                       at |-> TermAt(s, n - 1), entry |-> log[s][n], commit |-> commit[s]]}
  /\ UNCHANGED <<term, role, vote, voters, log, commit, match>>

Commit(s) ==
  LET safe == {n \in 1..Len(log[s]) : {t \in Server : t = s \/ match[s][t] >= n} \in Majority}
  IN /\ role[s] = "leader" /\ safe # {} /\ TermAt(s, Max(safe)) = term[s]
     /\ commit' = [commit EXCEPT ![s] = Max(safe)]
     /\ UNCHANGED <<term, role, vote, voters, log, match, net>>

Receive(m) ==
  LET s == m.to
      last == TermAt(s, Len(log[s]))
  IN CASE m.term > term[s] ->
            /\ term' = [term EXCEPT ![s] = m.term] /\ role' = [role EXCEPT ![s] = "follower"] /\ vote' = [vote EXCEPT ![s] = "none"]
            /\ UNCHANGED <<voters, log, commit, match, net>>
       [] m.term = term[s] /\ m.kind = "ask" ->
            /\ vote[s] \in {"none", m.from}
            /\ m.at > last \/ (m.at = last /\ m.index >= Len(log[s]))
            /\ vote' = [vote EXCEPT ![s] = m.from] /\ Answer(m, "vote", m.index)
            /\ UNCHANGED <<term, role, voters, log, commit, match>>
       [] m.term = term[s] /\ m.kind = "vote" ->
            /\ voters' = [voters EXCEPT ![s] = @ \cup {m.from}] /\ net' = net \ {m}
            /\ UNCHANGED <<term, role, vote, log, commit, match>>
       [] m.term = term[s] /\ m.kind = "copy" ->
            /\ m.index <= Len(log[s]) + 1 /\ TermAt(s, m.index - 1) = m.at
            /\ log' = [log EXCEPT ![s] = IF m.index <= Len(@) /\ @[m.index] = m.entry THEN @ ELSE Append(SubSeq(@, 1, m.index - 1), m.entry)]
            /\ commit' = [commit EXCEPT ![s] = Max({@, Min({m.commit, m.index})})] /\ Answer(m, "ack", m.index)
            /\ UNCHANGED <<term, role, vote, voters, match>>
       [] m.term = term[s] /\ m.kind = "ack" ->
            /\ match' = [match EXCEPT ![s][m.from] = m.index] /\ net' = net \ {m}
            /\ UNCHANGED <<term, role, vote, voters, log, commit>>

Next == \/ \E s \in Server : Campaign(s) \/ Lead(s) \/ Write(s) \/ Commit(s)
        \/ \E s, t \in Server : Ask(s, t) \/ \E n \in DOMAIN log[s] : Copy(s, t, n)
        \/ \E m \in net : Receive(m)

Committed(s) == SubSeq(log[s], 1, commit[s])
OneLeader == \A s, t \in Server : role[s] = "leader" /\ role[t] = "leader" /\ term[s] = term[t] => s = t
LogMatching == \A s, t \in Server : \A n \in DOMAIN log[s] \cap DOMAIN log[t] :
                 log[s][n].term = log[t][n].term => SubSeq(log[s], 1, n) = SubSeq(log[t], 1, n)
Agreement == \A s, t \in Server : commit[s] <= commit[t] => IsPrefix(Committed(s), log[t])
LeaderHasAll == \A s, t \in Server : role[s] = "leader" /\ term[s] >= term[t] => IsPrefix(Committed(t), log[s])
====
