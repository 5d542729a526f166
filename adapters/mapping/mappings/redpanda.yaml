name: redpanda
title: "logs of Redpanda: the raft group of each partition"
doc: |
  Who leads a term, for the raft group of each partition. It finds two leaders of a term.
enable: |
  Nothing; level info of the logger raft is the default.
cannot: |
  Votes, step-downs, commits and entries: debug and trace of raft show more of them, which is counted
  only. A line carries its group, and not its node. Threads write concurrently, so lines may be
  out of order.
profile: {selfVoteOnTimeout: true}
envelope:
  regexp: '\b(?:TRACE|DEBUG|INFO|WARN|ERROR) +\S+ \S+ \[shard +\d+(?::\w+)?\] raft - (?:\[follower: (?:\{id: )?\{?(?P<follower>\d+)[^\]]*\] )?\[group_id:\d+, \{(?P<group>[^}\]]+)\}[^\]]*\] (?:- )?(?P<source>\w+\.cc):\d+ - (?P<message>.*)$'
  mark: 'raft - ['
detect: ['raft - \[group_id:\d+, \{[^}]*\}\] ']
lines:
  - pattern: '^becoming the leader term:(?P<term>\d+)'
    action: BecomeLeader
    after: {currentTerm: $term, role: Leader}
  - pattern: '^became the leader term: ?(?P<term>\d+)'
    why: repeats who leads
    note: leads
    term: $term
  - pattern: '^unable to replicate configuration as a leader - error code: \d+ - raft::errc::(?P<error>\w+)'
    why: repeats who leads
    note: trouble
    text: 'was elected, and could not replicate its first entry (${error})'
  - pattern: '^[Rr]eceived vote request with larger term from node \{id: \{?(?P<peer>\d+).*, received (?P<term>\d+), current \d+'
    why: votes
    note: campaigns
    peer: $peer
    term: $term
  - pattern: '^\[?heartbeats_majority\]? [Ss]tepping down'
    why: a step down
    note: quorum-lost
  - pattern: '[Ss]tepping down as leader in term (?P<term>\d+)'
    why: a step down
    note: trouble
    text: 'stopped leading term ${term}'
  - pattern: '^(?:recovery append entries error|Node .* recovery failed|Error while (?:sending|replicating))'
    why: replication to a follower
    note: cannot-reach
    peer: $follower
  - pattern: '^Cannot transfer leadership: \{id: \{?(?P<peer>\d+).* needs recovery \((?P<has>\d+), \d+, (?P<of>\d+)\)'
    why: a transfer that failed
    note: trouble
    text: 'could not hand over to server ${peer}, which is behind'
ignore:
  a start, whose place among the lines is not certain: '^[Ss]tart(ed|ing)'
  votes: '^(?:vote reply|[Vv]ote|sending vote|[Rr]eceived vote)'
  old requests: '^Stale append entries'
  logs and snapshots: '^(?:Truncating log|Installing)|snapshot'
  a step down: '[Ss]tepping down|^Resigned|^[Tt]ransfer'
tests:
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
