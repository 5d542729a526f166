name: scylladb
title: "logs of ScyllaDB: the raft group of its topology and schema"
doc: |
  Who starts and stops leading group 0. The lines have no term, so nearly nothing can be checked; a node
  that hears from two leaders in one term says so itself.
enable: |
  Nothing; level info is the default.
cannot: |
  Terms, votes, entries and commits: only level trace of the logger raft has them, which is not read.
profile: {selfVoteOnTimeout: true}
envelope:
  regexp: '\[shard +\d+(?::[\w ]+)?\] (?P<module>raft\w*) - (?P<message>.*)$'
  mark: '] raft'
detect: ['\[shard +\d+(?::[\w ]+)?\] (?:raft_group0|raft_group_registry|raft_topology) - ']
lines:
  - pattern: '^gaining leadership'
    action: BecomeLeader
    group: group 0
    after: {role: Leader}
    note: says
    text: became leader
  - pattern: '^losing leadership'
    action: BecomeFollower
    group: group 0
    after: {role: Follower}
    note: trouble
    text: lost the leadership
  - pattern: '^marking Raft server (?P<peer>\S+) as dead'
    group: group 0
    why: who is reachable
    note: cannot-reach
    peer: $peer
ignore:
  who is reachable: '^marking Raft server'
  a start: '^(?:Server \S+ is starting group 0|setup_group0|finish_setup_after_join|Starting)'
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
