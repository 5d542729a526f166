name: patroni
title: "logs of Patroni, also with its own raft"
doc: |
  Who holds the leader lock, and why a member gives it up or cannot take it. This only feeds the story of an
  incident.
enable: |
  Nothing; level INFO is the default.
cannot: |
  Terms, votes, entries and commits: PySyncObj, the raft in Patroni, prints none of them.
envelope:
  regexp: '\d{4}-\d\d-\d\d (?:@ )?\d\d:\d\d:\d\d(?:[,.]\d+)?(?:\t| (?:\w+ )?(?:\[\d+\]: )?(?:DEBUG|INFO|WARNING|ERROR|CRITICAL): )(?P<message>.*)$'
  mark: 'Patroni'
detect: ['(?:INFO|ERROR|WARNING): (?:Lock owner: |no action\. I am \(|[Dd]emot(?:ed|ing) self|failed to update leader lock|raft has lost majority|promoted self to leader|[Ee]rror communicating with DCS)', 'Lock owner: \S+; I am \S']
lines:
  - pattern: '^no action\. +I am \((?P<server>[^)]+)\), the leader with the lock'
    why: who leads
    note: says
    text: held the leader lock
  - pattern: '^no action\. +I am \((?P<server>[^)]+)\), a secondary,? and following a leader \((?P<peer>[^)]+)\)'
    why: who leads
    note: says
    peer: $peer
    text: 'followed {peer}'
  - pattern: '^Lock owner: None; I am (?P<server>\S+)'
    why: who leads
    note: says
    text: saw that nobody held the leader lock
  - pattern: '^Lock owner: (?P<peer>[^;]+); I am (?P<server>\S+)'
    why: who leads
    note: says
    peer: $peer
    text: 'saw {peer} hold the leader lock'
  - pattern: '^raft has lost majority'
    why: no majority
    note: trouble
    text: had no majority in its raft
  - pattern: '^failed to update leader lock'
    why: the lock is lost
    note: trouble
    text: could not renew the leader lock
  - pattern: '^[Dd]emot(?:ed|ing) self because (?P<why>.{1,80})'
    why: a step down
    note: trouble
    text: 'gave up the leadership: "${why}"'
  - pattern: '^Demoting self'
    why: a step down
    note: trouble
    text: gave up the leadership
  - pattern: '^promoted self to leader'
    why: who leads
    note: says
    text: took the lock and became leader
  - pattern: '^[Ee]rror communicating with DCS|DCS is not accessible'
    why: the lock is lost
    note: trouble
    text: could not reach the store that holds the leader lock
  - pattern: '^not promoting because (?P<why>.{1,80})'
    why: no election
    note: trouble
    text: 'did not become leader: "${why}"'
  - pattern: '^following a different leader because I am not the healthiest node'
    why: no election
    note: trouble
    text: did not become leader, because another member was healthier
tests:
  - file: k1.log
    lines:
      - '2024-07-25 10:00:46,788 INFO: Lock owner: pg2; I am pg1'
      - '2024-07-25 10:00:56,803 ERROR: failed to update leader lock'
      - '2024-07-25 10:00:58,833 INFO: demoted self because failed to update leader lock in DCS'
      - '2024-07-25 10:00:58,834 WARNING: Loop time exceeded, rescheduling immediately.'
    want:
      - 'ignored: who leads · note pg1 says peer=pg2: saw {peer} hold the leader lock'
      - 'ignored: the lock is lost · note k1.log trouble: could not renew the leader lock'
      - 'ignored: a step down · note k1.log trouble: gave up the leadership: "failed to update leader lock in DCS"'
      - 'ignored: not a Raft line'
