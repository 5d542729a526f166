name: redpanda
title: "logs of Redpanda: the raft group of each partition"
source: Redpanda 24.3
doc: |
  Who leads a term, for the raft group of each partition, and the starts and stops of a node. It finds two leaders of a term.
enable: |
  Nothing; level info of the logger raft is the default.
cannot: |
  Votes, commits and entries. Threads write concurrently, so lines may be out of order. A topic that is deleted and
  created again gets a new Raft group, which is told apart by its group_id.
profile: {selfVoteOnTimeout: true}
envelope:
  regexp: '\b(?:TRACE|DEBUG|INFO|WARN|ERROR) +\S+ \S+ \[shard +\d+(?::\w+ *)?\] (?:main - |raft - (?:\[follower: (?:\{id: )?\{?(?P<follower>\d+)[^\]]*\] )?\[group_id:(?P<instance>\d+), \{(?P<group>[^}\]]+)\}[^\]]*\] (?:- )?)(?P<source>\w+\.cc):\d+ - (?P<message>.*)$'
  mark: 'raft - ['
detect: ['raft - \[group_id:\d+, \{[^}]*\}\] ']
drift: '\] raft - .*(?:the leader term|vote reply from|vote request with|[Ss]tepping down as)'
lines:
  - pattern: '^Redpanda v\d+\.'
    source: redpanda/application.cc
    note: process-starts
    text: Redpanda
  - pattern: '^Stopping\.\.\.'
    source: redpanda/application.cc
    note: shuts-down
    about: process
  - pattern: '^Shutdown complete\.'
    source: redpanda/application.cc
    note: stopped
    about: process
  - pattern: '^(?:Running with already-established|Registered with cluster as) node ID \{?(?P<id>\d+)'
    source: redpanda/application.cc
    why: the name of the node
    names: {id: $id}
  - pattern: '^becoming the leader term:(?P<term>\d+)'
    source: raft/vote_stm.cc
    cases:
      - when: {term: '1'}
        action: BecomeLeader
        lifetime: founds
        after: {currentTerm: $term, role: Leader}
      - action: BecomeLeader
        after: {currentTerm: $term, role: Leader}
  - pattern: '^became the leader term: ?(?P<term>\d+)'
    source: raft/vote_stm.cc
    why: repeats who leads
    note: leads
    term: $term
  - pattern: '^unable to replicate configuration as a leader - error code: \d+ - raft::errc::(?P<error>\w+)'
    source: raft/vote_stm.cc
    why: repeats who leads
    note: trouble
    text: 'was elected, and could not replicate its first entry (${error})'
  - pattern: '^[Rr]eceived vote request with larger term from node \{id: \{?(?P<peer>\d+).*, received (?P<term>\d+), current \d+'
    source: raft/consensus.cc
    why: votes
    note: campaigns
    peer: $peer
    term: $term
  - pattern: '^\[?heartbeats_majority\]? [Ss]tepping down'
    source: raft/consensus.cc
    why: a step down
    note: quorum-lost
  - pattern: '[Ss]tepping down as leader in term (?P<term>\d+)'
    source: raft/consensus.cc
    why: a step down
    note: trouble
    text: 'stopped leading term ${term}'
  - pattern: '^(?:recovery append entries error|Node .* recovery failed)'
    source: raft/recovery_stm.cc, raft/consensus.cc
    why: replication to a follower
    note: cannot-reach
    peer: $follower
  - pattern: '^Cannot transfer leadership: \{id: \{?(?P<peer>\d+).* needs recovery \((?P<has>\d+), \d+, (?P<of>\d+)\)'
    source: raft/consensus.cc
    why: a transfer that failed
    note: trouble
    text: 'could not hand over to server ${peer}, which is behind'
  - pattern: '^Stale append entries request processed.*prev_log_index: ?\{?(?P<index>\d+).*current state: .*commit_index: ?\{?(?P<committed>\d+)'
    source: raft/consensus.cc
    why: old requests
    note: says
    text: 'did not take entries after ${index} from the leader, because it has committed up to ${committed}'
  - pattern: '^Force replacing configuration with'
    source: raft/consensus.cc
    note: forced
    text: the configuration of a partition was replaced by force
  - pattern: '^Inconsistency detected between KVStore last_applied offset'
    source: raft/consensus.cc
    note: trouble
    text: starts with a log that is shorter than what it had applied
  - pattern: '^(?:\[prev?-vote:? \w+\] )?(?:vote reply from|[Vv]ote failed|vote error from|vote dispatch|sending vote request|no longer a candidate)'
    source: raft/vote_stm.cc
    why: votes
ignore:
  a start, whose place among the lines is not certain: '^[Ss]tart(ed|ing)'
  votes: '^(?:starting pre-vote|not granting vote)'
  old requests: '^Stale append entries'
  logs and snapshots: '^(?:Truncating log|Installing)|snapshot'
  a step down: 'stepping down - |^[Tt]ransfer leadership'
tests:
  - file: k1.log # a topic that was created again, and a short name of the scheduling group
    lines:
      - 'INFO  2026-03-02 10:00:00,001 [shard 0:rs  ] raft - [group_id:7, {kafka/t/0}] vote_stm.cc:428 - becoming the leader term:2'
      - 'INFO  2026-03-02 11:00:00,001 [shard 0:rs  ] raft - [group_id:31, {kafka/t/0}] vote_stm.cc:428 - becoming the leader term:2'
    want:
      - '[kafka/t/0] k1.log BecomeLeader after.role=Leader after.currentTerm=2'
      - '[kafka/t/0 (id 31)] k1.log BecomeLeader after.role=Leader after.currentTerm=2'
  - file: k1.log
    lines:
      - 'INFO  2024-09-01 10:00:00,001 [shard 1] raft - [group_id:7, {kafka/t/0}] vote_stm.cc:255 - becoming the leader term:3'
      - 'INFO  2024-09-01 10:00:00,002 [shard 1] raft - [group_id:7, {kafka/t/0}] consensus.cc:9 - started raft, log offsets: {}'
      - 'INFO  2024-09-01 10:00:00,003 [shard 1] kafka - up'
    want:
      - '[kafka/t/0] k1.log BecomeLeader after.role=Leader after.currentTerm=3'
      - 'ignored: a start, whose place among the lines is not certain'
      - 'ignored: not a Raft line'
  - file: k1.log
    lines:
      - 'INFO  2024-09-01 10:00:00,001 [shard 5] raft - [group_id:66, {kafka/t/4}] consensus.cc:1566 - Received vote request with larger term from node {id: {2}, revision: {12}}, received 20, current 19'
    want:
      - 'ignored: votes · note k1.log campaigns peer=2 term=20'
  - file: k1.log # behind a collector, and with the scheduling group beside the shard
    lines:
      - 'Sep 01 10:00:00 host rpk[7]: INFO  2024-09-01 10:00:00,001 [shard  1:raft] raft - [group_id:7, {kafka/t/0}] vote_stm.cc:279 - becoming the leader term:3'
      - 'INFO  2024-09-01 10:00:00,002 [shard  1:raft] raft - [group_id:7, {kafka/t/0}] vote_stm.cc:301 - became the leader term: 3'
      - 'INFO  2024-09-01 10:00:00,003 [shard 1/raft] raft - [group_id:7, {kafka/t/0}] vote_stm.cc:279 - becoming the leader term:4'
      - "ERROR 2024-09-01 10:00:00,004 [shard  1:raft] assert - Assert failure: (../../../src/v/raft/consensus.cc:2001) 'last_included_term' Unable to get term for snapshot"
    want:
      - '[kafka/t/0] k1.log BecomeLeader after.role=Leader after.currentTerm=3'
      - 'ignored: repeats who leads · note k1.log leads term=3'
      - unrecognised
      - sentinel
