name: scylladb
title: "logs of ScyllaDB: the raft group of its topology and schema"
source: ScyllaDB 2026.3
doc: |
  Who starts and stops leading group 0. The lines have no term, so nearly nothing can be checked; a node
  that hears from two leaders in one term says so itself.
enable: |
  Nothing; level info is the default.
cannot: |
  Terms, votes, entries and commits: only level trace of the logger raft has them, which is not read.
profile: {selfVoteOnTimeout: true}
envelope:
  regexp: '\[shard +\d+(?::[\w ]+)?\] (?P<module>raft\w*|init) - (?P<message>.*)$'
  mark: '] raft'
detect: ['\[shard +\d+(?::[\w ]+)?\] (?:raft_group0|raft_group_registry|raft_topology) - ']
drift: '\] raft\w* - .*(?:ing leadership|\belection\b)'
lines:
  - pattern: '^Scylla version \S+ with build-id \S+ starting'
    source: main.cc
    note: process-starts
    text: ScyllaDB
  - pattern: '^Signal received; shutting down'
    source: main.cc
    note: shuts-down
    about: process
  - pattern: '^Scylla version \S+ shutdown complete'
    source: main.cc
    note: stopped
    about: process
  - pattern: '^Server (?P<id>[0-9a-f-]+) is starting group 0'
    source: service/raft/raft_group0.cc
    why: the name of the server
    names: {id: $id}
  - pattern: '^gaining leadership'
    source: service/raft/raft_group0.cc
    action: BecomeLeader
    group: group 0
    after: {role: Leader}
    note: says
    text: became leader
  - pattern: '^losing leadership'
    source: service/raft/raft_group0.cc
    action: BecomeFollower
    group: group 0
    after: {role: Follower}
    note: trouble
    text: lost the leadership
  - pattern: '^marking Raft server (?P<peer>\S+) as dead'
    source: service/raft/raft_group_registry.cc
    group: group 0
    why: who is reachable
    note: cannot-reach
    peer: $peer
  - pattern: '^marking Raft server (?P<peer>\S+) as alive'
    source: service/raft/raft_group_registry.cc
    why: who is reachable
    note: reaches
    peer: $peer
ignore:
  a start: '^(?:setup_group0|finish_setup_after_join|Starting)'
  topology, which builds on raft: '^(?:start|stop|enter|exec|raft topology|topology|reload|updating|obtained|refresh|CDC|tablet|Tablet|removed|added|waiting|bootstrap|node|load|nothing|no )'
tests:
  - file: k1.log
    lines:
      - 'INFO  2024-09-01 10:00:00,001 [shard 0:strm] raft_group0 - gaining leadership'
      - 'INFO  2024-09-01 10:00:00,002 [shard 0:strm] raft_topology - start topology coordinator fiber'
      - 'INFO  2024-09-01 10:00:05,001 [shard  0: gms] raft_group0 - losing leadership'
      - 'Sep 01 10:00:06 h1 scylla[7]:  [shard  0:main] raft_group_registry - marking Raft server 5c1e as dead for raft groups'
      - 'INFO  2024-09-01 10:00:07,001 [shard 0: gms] gossip - node 10.0.0.2 is up'
      - 'ERROR 2024-09-01 10:00:08,001 [shard 0:main] raft - Got append request/install snapshot/read_quorum from an unexpected leader'
    want:
      - '[group 0] k1.log BecomeLeader after.role=Leader · note k1.log says: became leader'
      - 'ignored: topology, which builds on raft'
      - '[group 0] k1.log BecomeFollower after.role=Follower · note k1.log trouble: lost the leadership'
      - 'ignored: who is reachable · note k1.log cannot-reach peer=5c1e'
      - 'ignored: not a Raft line'
      - sentinel
