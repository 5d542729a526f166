name: cockroachdb
title: "logs of CockroachDB: the Raft groups of its ranges"
source: CockroachDB (commit ab0193c)
doc: |
  Elections and granted votes with both servers' last entries, for each range.
  It finds two leaders of a term, two votes of
  a replica in a term, a vote for an older log. A range is a group and a replica is a server, so one
  file holds thousands of groups. Formats crdb-v1 and crdb-v2.
enable: |
  cockroach start --vmodule=raft=2. At the default verbosity only a range that is stuck
  prints the state of its raft, with who leads which term.
cannot: |
  Entries and commits. "became follower" is not used, because a start prints it too.
  The JSON formats are not read.
profile: {selfVoteOnTimeout: true, bootstrapTerm: 5}
envelope:
  regexp: '^[A-Z]\d{6} \d{2}:\d{2}:\d{2}\.\d{6} .*\[[^\]]*\b(?:r(?P<group>\d+)/\d+[^\]]*|n\d+)\] (?:\d+ +)?(?P<message>[‹]?(?P<server>[0-9a-f]+)[›]? .* at term .*|.*(?:have been waiting .* for proposing|raft status: |outgoing Raft queue to node ).*)'
  mark: ' at term '
detect: ['^I\d{6} \d{2}:\d{2}:\d{2}\.\d{6} .*\bconfig\] .*\bbinary: (?:‹)?CockroachDB ', '^[A-Z]\d{6} \d{2}:\d{2}:\d{2}\.\d{6} .*\[[^\]]*\br\d+/\d+[^\]]*\] .*(?:became (?:pre-)?(?:candidate|follower|leader) at term \d+|have been waiting|unable to serve request|slow lease acquisition)', 'github\.com/cockroachdb/cockroach/pkg/', '"raftState":"State\w+"', 'replica unavailable: \(n\d+,s\d+\)', '^[IWEF]\d{6} \d{2}:\d{2}:\d{2}\.\d{6} \d+ [\w/.@-]+\.go:\d+ .*\[(?:[\w,-]+,)?n\d+\b']
node: '^[A-Z]\d{6} [^\[]*\[(?:T\d+,|V\w+,)*(?P<node>n\d+)[,\]]'
drift: '\b(?:became \S+ at term|(?:cast|rejected|sent|received) Msg(?:Pre)?Vote)'
lines:
  - pattern: '^\S+ became pre-candidate at term (?P<term>\d+)'
    source: pkg/raft/raft.go
    action: BecomePreCandidate
    after: {currentTerm: $term, role: PreCandidate}
  - pattern: '^\S+ became candidate at term (?P<term>\d+)'
    source: pkg/raft/raft.go
    action: Timeout
    after: {currentTerm: $term, role: Candidate}
  - pattern: '^\S+ became leader at term (?P<term>\d+)'
    source: pkg/raft/raft.go
    action: BecomeLeader
    after: {currentTerm: $term, role: Leader}
  - pattern: '^\S+ \[logterm: (?P<lastTerm>\d+), index: (?P<lastIndex>\d+), vote: 0\] cast MsgVote for (?P<candidate>[0-9a-f]+) \[logterm: (?P<logTerm>\d+), index: (?P<logIndex>\d+)\] at term (?P<term>\d+)'
    source: pkg/raft/raft.go
    action: RespondRequestVote
    before: {currentTerm: $term, votedFor: none, lastIndex: $lastIndex, lastTerm: $lastTerm}
    message: {to: $candidate, term: $term, logIndex: $logIndex, logTerm: $logTerm, success: "true"}
  - pattern: '^\S+ \[logterm: (?P<lastTerm>\d+), index: (?P<lastIndex>\d+), vote: (?P<vote>[0-9a-f]+)\] cast MsgVote for (?P<candidate>[0-9a-f]+) \[logterm: (?P<logTerm>\d+), index: (?P<logIndex>\d+)\] at term (?P<term>\d+)'
    source: pkg/raft/raft.go
    action: RespondRequestVote
    before: {currentTerm: $term, votedFor: $vote, lastIndex: $lastIndex, lastTerm: $lastTerm}
    message: {to: $candidate, term: $term, logIndex: $logIndex, logTerm: $logTerm, success: "true"}
  - pattern: '^\S+ received MsgVoteResp from (?P<voter>[0-9a-f]+) at term (?P<term>\d+)'
    source: pkg/raft/raft.go
    cases:
      - when: {voter: $server} # older versions count it before it is stored
        why: its own vote
      - action: HandleRequestVoteResponse
        message: {from: $voter, term: $term, success: "true"}
  - pattern: '^\S+ \[logterm: .*\] ignored Msg(?:Pre)?Vote from (?P<candidate>[0-9a-f]+) .* at term (?P<term>\d+): (?:lease is not expired|recently received communication from leader|supporting fortified leader)'
    source: pkg/raft/raft.go
    why: a vote that was refused
    note: hears-leader
    peer: $candidate
    term: $term
  - pattern: '^\S+ \[logterm: .*\] rejected MsgVote from (?P<candidate>[0-9a-f]+) .* at term (?P<term>\d+)'
    source: pkg/raft/raft.go
    why: a vote that was refused
    note: refuses
    peer: $candidate
    term: $term
  # A range that is stuck: its follower knows who leads the term. What the replica is itself may be old by now.
  - pattern: 'raft status: .{0,4}\{"id":"(?P<server>[0-9a-f]+)","term":(?P<term>\d+),"vote":"[0-9a-f]+","commit":\d+,"lead":"(?P<leader>[1-9a-f][0-9a-f]*)",(?:"leadEpoch":"\d+",)?"raftState":"StateFollower"'
    source: pkg/kv/kvserver/replica_circuit_breaker.go, pkg/raft/status.go
    action: HandleHeartbeatRequest
    message: {from: $leader, term: $term}
  - begin: 'have been waiting .* for proposing'
    pattern: 'Raft status: .{0,4}\{"id":"(?P<server>[0-9a-f]+)","term":(?P<term>\d+),"vote":"[0-9a-f]+","commit":\d+,"lead":"(?P<leader>[1-9a-f][0-9a-f]*)","raftState":"StateFollower"'
    source: replica_write.go of older versions
    action: HandleHeartbeatRequest
    message: {from: $leader, term: $term}
  - pattern: '^while processing outgoing Raft queue to node (?P<peer>\d+): '
    source: pkg/kv/kvserver/raft_transport.go
    why: another node
    peerNames: {name: 'n${peer}'}
  - pattern: '^\S+ became follower at term'
    source: pkg/raft/raft.go
    why: a start or a step down
  - pattern: '^\S+ (?:\[logterm: .*(?:cast|rejected) MsgPreVote |received MsgPreVoteResp )'
    source: pkg/raft/raft.go
    why: a pre-vote, which binds nobody
  - pattern: '^\S+ received MsgVoteResp rejection from'
    source: pkg/raft/raft.go
    why: a vote that was refused
  - pattern: '^\S+ (?:\[logterm: \d+, index: \d+\] sent Msg(?:Pre)?Vote request to|is starting a new election at term|cannot campaign at term)'
    source: pkg/raft/raft.go
    why: a request for votes, before it is sent
ignore:
  a range that is stuck: 'raft status: '
  what it learns of others: '^\S+ (?:\[term: \d+\] |elected leader |lost leader |changed leader )'
tests:
  - lines:
      - 'I240511 09:10:11.000001 301 raft/raft.go:921 ⋮ [T1,n1,s1,r42/1:‹/Table/5{0-1}›] 17  1 is starting a new election at term 6'
      - 'I240511 09:10:11.000002 301 raft/raft.go:901 ⋮ [T1,n1,s1,r42/1:‹/Table/5{0-1}›] 18  1 became pre-candidate at term 6'
      - 'I240511 09:10:11.000003 301 raft/raft.go:880 ⋮ [T1,n1,s1,r42/1:‹/Table/5{0-1}›] 19  1 became candidate at term 7'
      - 'I240511 09:10:11.000004 301 raft/raft.go:1060 ⋮ [T1,n1,s1,r42/1:‹/Table/5{0-1}›] 20  1 [logterm: 6, index: 30] sent MsgVote request to 2 at term 7'
      - 'I240511 09:10:11.000005 302 raft/raft.go:1280 ⋮ [T1,n2,s2,r42/2:‹/Table/5{0-1}›] 21  2 [logterm: 6, index: 30, vote: 0] cast MsgVote for 1 [logterm: 6, index: 30] at term 7'
      - 'I240511 09:10:11.000006 301 raft/raft.go:1690 ⋮ [T1,n1,s1,r42/1:‹/Table/5{0-1}›] 22  1 received MsgVoteResp from 2 at term 7'
      - 'I240511 09:10:11.000007 301 raft/raft.go:950 ⋮ [T1,n1,s1,r42/1:‹/Table/5{0-1}›] 23  1 became leader at term 7'
      - 'I190101 10:00:00.000001 12 vendor/go.etcd.io/etcd/raft/raft.go:712  [n78,s468,r2335433/44:/Table/53/1/{"a"-"b"}] 2c became candidate at term 8'
      - 'I240511 09:10:12.000001 55 kv/kvserver/store_rebalancer.go:300 ⋮ [T1,n1,s1] 24  load-based lease transfers'
    want:
      - 'ignored: a request for votes, before it is sent'
      - '[42] 1 BecomePreCandidate after.role=PreCandidate after.currentTerm=6'
      - '[42] 1 Timeout after.role=Candidate after.currentTerm=7'
      - 'ignored: a request for votes, before it is sent'
      - '[42] 2 RespondRequestVote from=2 to=1 term=7 logIndex=30 logTerm=6 success=true before.currentTerm=7 before.votedFor=none before.lastIndex=30 before.lastTerm=6'
      - '[42] 1 HandleRequestVoteResponse from=2 to=1 term=7 success=true'
      - '[42] 1 BecomeLeader after.role=Leader after.currentTerm=7'
      - '[2335433] 2c Timeout after.role=Candidate after.currentTerm=8'
      - 'ignored: not a Raft line'
  - lines: # at the default verbosity
      - 'W240511 09:10:11.000001 288 kv/kvserver/replica_circuit_breaker.go:268 ⋮ [T1,n2,s2,r27/2:‹/System/tsd›] 31  replica unavailable: (n2,s2):2 unable to serve request to r27; raft status: {"id":"2","term":347,"vote":"0","commit":25448,"lead":"1","raftState":"StateFollower","applied":25448}'
      - 'W240511 09:10:11.000002 288 kv/kvserver/replica_circuit_breaker.go:268 ⋮ [T1,n2,s2,r28/2:‹/System/tsd›] 32  replica unavailable: lost quorum; raft status: {"id":"2","term":9,"vote":"2","commit":31,"lead":"0","raftState":"StatePreCandidate","applied":31}'
      - 'W191109 14:37:31.369802 288 storage/replica_write.go:199  [n2,s2,r27/2:/System/tsd] have been waiting 60.38s for proposing command RequestLease [/Min,/Max).'
      - 'This range is likely unavailable.'
      - 'and the following Raft status: {"id":"2","term":348,"vote":"0","commit":25448,"lead":"3","raftState":"StateFollower","applied":25448}'
      - 'W250511 09:10:11.000001 288 kv/kvserver/replica_circuit_breaker.go:175 ⋮ [T1,n2,s2,r29/2:‹/System/tsd›] 33  replica unavailable: raft status: {"id":"2","term":12,"vote":"1","commit":90,"lead":"1","leadEpoch":"3","raftState":"StateFollower","applied":90}'
    want:
      - '[27] 2 HandleHeartbeatRequest from=1 to=2 term=347'
      - 'ignored: a range that is stuck'
      - 'ignored: part of a record'
      - 'ignored: part of a record'
      - '[27] 2 HandleHeartbeatRequest from=3 to=2 term=348'
      - '[29] 2 HandleHeartbeatRequest from=1 to=2 term=12'
  - lines:
      - 'W240511 09:10:11.000001 88 kv/kvserver/raft_transport.go:637  [n1] while processing outgoing Raft queue to node 2: rpc error: code = Unavailable'
    want: ['ignored: another node']
  - lines: # what stops a node
      - 'F240511 09:10:11.000001 301 raft/raftlog.go:310 ⋮ [T1,n1,s1,r42/1:‹/Table/5{0-1}›] 25  tocommit(21) is out of range [lastIndex(17)]. Was the raft log corrupted, truncated, or lost?'
      - 'F240511 09:10:11.000002 301 raft/raft.go:1900 ⋮ [T1,n1,s1,r42/1:‹/Table/5{0-1}›] 26  1 state.commit 9 is out of range [5, 7]'
      - 'F240511 09:10:11.000003 301 raft/raftlog.go:120 ⋮ [T1,n1,s1,r42/1:‹/Table/5{0-1}›] 27  entry 12 conflict with committed entry [committed(14)]'
      - 'panic: invalid transition [leader -> candidate]'
    want: [sentinel, sentinel, sentinel, sentinel]
