name: patroni
title: "logs of Patroni, also with its own raft"
tested: Patroni 4.1
source: Patroni 4.1 (patroni/ha.py)
doc: |
  Who holds the leader lock, and why a member gives it up or cannot take it. This only feeds the story of an
  incident.
enable: |
  Nothing; level INFO is the default.
setting: 'keep the leader lock in etcd, and check the logs of etcd: Patroni and its own Raft print no term at any level'
cannot: |
  Terms, votes, entries and commits: PySyncObj, the raft in Patroni, prints none of them.
envelope:
  regexp: '\d{4}-\d\d-\d\d (?:@ )?\d\d:\d\d:\d\d(?:[,.]\d+)?(?:\t| (?:\w+ )?(?:\[\d+\]: )?(?:DEBUG|INFO|WARNING|ERROR|CRITICAL): )(?P<message>.*)$'
detect: ['(?:INFO|ERROR|WARNING): (?:Lock owner: |no action\. I am \(|[Dd]emot(?:ed|ing) self|failed to update leader lock|promoted self to leader|[Ee]rror communicating with DCS)', 'Lock owner: \S+; I am \S']
drift: '(?:INFO|WARNING|ERROR): (?:no action\. |(?:promot|[Dd]emot)(?:ed|ing) self)'
lines:
  - pattern: '^no action\. +I am \((?P<self>[^)]+)\), the (?:standby )?leader with the lock'
    names: {id: $self}
    why: who leads
    note: says
    text: held the leader lock
  - pattern: '^no action\. +I am \((?P<self>[^)]+)\), a secondary,? and following a (?:standby )?leader \((?P<peer>[^)]+)\)'
    names: {id: $self}
    why: who leads
    note: says
    peer: $peer
    text: 'followed {peer}'
  - pattern: '^Lock owner: None; I am (?P<self>\S+)'
    names: {id: $self}
    why: who leads
    note: says
    text: saw that nobody held the leader lock
  - pattern: '^Lock owner: (?P<peer>[^;]+); I am (?P<self>\S+)'
    names: {id: $self}
    why: who leads
    note: says
    peer: $peer
    text: 'saw {peer} hold the leader lock'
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
  - pattern: '^promoted self to (?:a standby )?leader|^initialized a new cluster'
    why: who leads
    note: leads
  - pattern: '^[Ee]rror communicating with DCS|DCS is not accessible'
    why: the lock is lost
    note: trouble
    text: could not reach the store that holds the leader lock
  - pattern: '^not promoting because (?P<why>.{1,80})'
    why: no election
    note: trouble
    text: 'did not become leader: "${why}"'
  - pattern: '^following a different leader because [Ii] am not the healthiest node'
    why: no election
    note: says
    text: did not become leader, because another member was healthier
  - pattern: '^no action\. +I am \([^)]+\)$'
    why: who leads
  - pattern: '^Request failed to (?P<peer>[^\s:]+): GET '
    why: a member that does not answer
    note: cannot-reach
    peer: $peer
  - pattern: '^running pg_rewind from (?P<peer>[^\s=]+)$'
    why: a rewind
    note: says
    peer: $peer
    text: 'took back what {peer} does not have'
tests:
  - file: k1.log
    lines:
      - '2024-07-25 10:00:46,788 INFO: Lock owner: pg2; I am pg1'
      - '2024-07-25 10:00:56,803 ERROR: failed to update leader lock'
      - '2024-07-25 10:00:58,833 INFO: demoted self because failed to update leader lock in DCS'
      - '2024-07-25 10:00:58,834 WARNING: Loop time exceeded, rescheduling immediately.'
    want:
      - 'ignored: who leads · note k1.log says peer=pg2: saw {peer} hold the leader lock'
      - 'ignored: the lock is lost · note k1.log trouble: could not renew the leader lock'
      - 'ignored: a step down · note k1.log trouble: gave up the leadership: "failed to update leader lock in DCS"'
      - 'ignored: not a Raft line'
