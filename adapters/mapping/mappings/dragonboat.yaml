name: dragonboat
title: "logs of programs on dragonboat"
tested: dragonboat 4.0
source: dragonboat 4.0 (internal/raft/raft.go, node.go)
doc: |
  Elections, granted votes with both servers' last entries, starts and members, for each shard. It finds two leaders
  of a term, two votes of a replica in a term, a vote for an older log, and a replica that comes back with an older term.
enable: |
  Nothing; level INFO is the default.
cannot: |
  Entries and commits. Only the logger "dragonboat" at DEBUG tells a stop from a crash. Ids are printed modulo 100,000, so shards 7 and
  100007 look like one shard with two leaders: do not check such logs. Reports show a replica id with one
  address, even if it is on another host in another shard.
profile: {selfVoteOnTimeout: true, configOnApply: true, bootstrapTerm: 1}
envelope:
  regexp: '(?:\[f:(?P<first>\d+),l:(?P<last>\d+),t:(?:0|(?P<lastTerm>\d+)),c:(?P<commit>\d+),a:(?P<applied>\d+)\] \[0*(?P<group>\d+):0*(?P<server>\d+)\] t(?P<now>\d+) |\[0*(?P<group>\d+):0*(?P<server>\d+)\] |\bdragonboat: (?:\[0*(?P<group>\d+):0*(?P<server>\d+)\] )?)(?P<message>.*)$'
  mark: '[f:'
detect: ['transport: \S+ became unreachable, affected \d+ nodes', '\[f:\d+,l:\d+,t:\d+,c:\d+,a:\d+\]', 'github\.com/lni/dragonboat', 'dragonboat version: \d']
drift: '\[\d+:\d+\] .*(?:[Vv]ote|became |candidate|campaign)'
lines:
  - pattern: '^nodehost address: (?P<address>\S+)'
    why: the address of the server
    names: {name: $address, address: $address}
  - pattern: '^go version: '
    note: process-starts
    text: dragonboat
  - pattern: '^logdb first entry \d+ size \d+ commit \d+ term (?P<term>\d+)'
    action: Restart
    after: {currentTerm: $term}
  - pattern: '^created, initial: \w+, new: true'
    note: finds-no-data
    lifetime: empties
  - pattern: '^added bootstrap ConfigChangeAddNode, (?P<id>\d+), (?P<address>\S+)'
    why: members
    peerNames: {id: $id, address: $address}
  # A start applies the old changes again, so they are not news. Only the removal of the replica itself stops it.
  - pattern: '^applied ADD(?: \w+)? ccid \d+ \(\d+\), n0*(?P<id>\d+) \((?P<address>[^)]+)\)'
    why: members
    peerNames: {id: $id, address: $address}
  - pattern: '^applied ConfChange Remove for itself'
    note: removes

  - pattern: '^became (?:a |the )?leader'
    action: BecomeLeader
    after: {currentTerm: $now, role: Leader}
  - pattern: '^became (?:a |the )?candidate'
    action: Timeout
    after: {currentTerm: $now, role: Candidate}
  - pattern: '^became PreVote candidate'
    action: BecomePreCandidate
    after: {currentTerm: $now, role: PreCandidate}
  - pattern: '^became (?:a |the )?follower'
    cases:
      - when: {last: '0'} # it loads its state after this line
        why: the start of an empty replica
      - action: BecomeFollower
        after: {currentTerm: $now, role: Follower}
  - pattern: '^cast vote from n?0*(?P<candidate>\d+) index (?P<index>\d+) term (?P<term>\d+), log term: (?P<logTerm>\d+)'
    action: RespondRequestVote
    before: {currentTerm: $now, lastIndex: $last, lastTerm: $lastTerm}
    message: {to: $candidate, term: $term, logIndex: $index, logTerm: $logTerm, success: "true"}
  # A candidate stores its term before it asks others, and counts its own vote before that.
  - pattern: '^received RequestVoteResp from n?0*(?P<voter>\d+)'
    cases:
      - when: {voter: $server}
        why: counting votes
      - action: HandleRequestVoteResponse
        message: {from: $voter, term: $now, success: "true"}
        after: {currentTerm: $now}
        durable: true
  - pattern: '^rejected vote n?0*(?P<candidate>\d+) index ?\d+ term ?(?P<term>\d+),logterm ?(?P<logTerm>\d+),grant ?\w+,utd ?(?P<current>\w+)'
    cases:
      - when: {current: 'false'}
        why: a vote that was refused
        note: log-is-older
        peer: $candidate
        term: $term
      - why: a vote that was refused
        note: refuses
        peer: $candidate
        term: $term
  - pattern: '^dropped RequestVote at term \d+ from n?0*(?P<candidate>\d+), leader available'
    why: a vote that was refused
    note: hears-leader
    peer: $candidate
    term: $now
  - pattern: '^received (?:Heartbeat|Replicate|InstallSnapshot) with higher term \((?P<term>\d+)\) from n?0*(?P<peer>\d+)'
    why: a later term
    note: leads
    peer: $peer
    term: $term
  - pattern: '^become follower\w* after receiving higher term from n?0*(?P<peer>\d+)'
    why: a later term
    note: hears-later
    peer: $peer
  - pattern: '^has lost quorum'
    why: quorum is lost
    note: quorum-lost
  - pattern: '^had (?P<ticks>\d+) LocalTick msgs in one batch'
    note: overdue
    text: 'handled ${ticks} ticks of its clock at once: it had stood still or was overloaded'
  - pattern: '^(?:ignored \w+ with lower term|received \w+ with higher term|dropped \w+ from \S+ term \d+, term not matched)'
    why: a message of another term
  - pattern: '^(?:received (?:\d+ (?:votes|preVotes)|Request(?:Pre)?VoteResp rejection|RequestPreVoteResp from)|sent Request(?:Pre)?Vote to|(?:cast|rejected) preVote|campaign skipped|will start a campaign)'
    why: counting votes
  - pattern: '^became (?:an? )?(?:observer|witness|nonVoting)'
    why: who does not vote
ignore:
  probing of logs: '^(?:rejected Replicate|conflict|paused|decreased|no remote for)'
  requests without a leader: '^(?:dropped (?:proposal|ReadIndex|read index|config change|LeaderTransfer|rate limit)|rate limit message)'
  snapshots: '(?:sending|restore|restored) snapshot|snapshot failed|restored remote progress|called handleInstallSnapshot|restore aborted'
  members: '^(?:set (?:remote|observer|witness|nonVoting)|becoming leader with pending)'
tests:
  - lines:
      - '2024-08-01 10:00:00.000001 I raft: [f:1,l:12,t:3,c:11,a:11] [128:2] t4 became candidate'
      - '2024-08-01 10:00:00.000002 I raft: [f:1,l:13,t:4,c:11,a:11] [128:2] t4 became leader'
      - '2024-08-01 10:00:00.000003 I logdb: using plain logdb'
    want:
      - '[128] 2 Timeout after.role=Candidate after.currentTerm=4'
      - '[128] 2 BecomeLeader after.role=Leader after.currentTerm=4'
      - 'ignored: not a Raft line'
  - lines: # replicas are written in two ways, and so are roles
      - '2024-08-01 10:00:00.000001 W raft: [f:1,l:12,t:3,c:11,a:11] [00128:00003] t4 cast vote from n00002 index 13 term 4, log term: 3'
      - '2024-08-01 10:00:00.000002 W raft: [f:1,l:13,t:3,c:11,a:11] [00128:00002] t4 received RequestVoteResp from n00003'
      - '2024-08-01 10:00:00.000003 W raft: [f:1,l:13,t:3,c:11,a:11] [00128:00002] t4 received RequestVoteResp rejection from n00001 at term 4'
      - '2024-08-01 10:00:00.000004 W raft: [f:1,l:13,t:3,c:11,a:11] [00128:00002] t4 received RequestPreVoteResp from n00001'
      - '2024-08-01 10:00:00.000005 I raft: [f:1,l:14,t:4,c:11,a:11] [00128:00002] t4 became the leader'
      - '2024-08-01 10:00:00.000006 W raft: [f:13,l:12,t:0,c:12,a:12] [00128:00001] t5 cast vote from n00002 index 14 term 5, log term: 4'
    want:
      - '[128] 3 RespondRequestVote from=3 to=2 term=4 logIndex=13 logTerm=3 success=true before.currentTerm=4 before.lastIndex=12 before.lastTerm=3'
      - '[128] 2 HandleRequestVoteResponse from=3 to=2 term=4 success=true after.currentTerm=4 durable'
      - 'ignored: counting votes'
      - 'ignored: counting votes'
      - '[128] 2 BecomeLeader after.role=Leader after.currentTerm=4'
      - '[128] 1 RespondRequestVote from=1 to=2 term=5 logIndex=14 logTerm=4 success=true before.currentTerm=5 before.lastIndex=12'
  - lines: # what changes no state
      - '2024-08-01 10:00:00.000001 I raft: [f:1,l:0,t:0,c:0,a:0] [128:2] t1 added bootstrap ConfigChangeAddNode, 2, b'
      - '2024-08-01 10:00:00.000002 I raft: [f:1,l:9,t:4,c:9,a:9] [128:2] t4 ignored Heartbeat with lower term (3) from n00001'
      - '2024-08-01 10:00:00.000003 W raft: [f:1,l:9,t:4,c:9,a:9] [128:2] t4 has lost quorum'
      - '2024-08-01 10:00:00.000004 W raft: [f:1,l:9,t:4,c:9,a:9] [128:2] t5 rejected vote n00003 index7 term5,logterm3,granttrue,utdfalse'
      - '2024-08-01 10:00:00.000005 W raft: [f:1,l:9,t:4,c:9,a:9] [128:2] t6 received RequestVoteResp from n00002'
    want:
      - 'ignored: members'
      - 'ignored: a message of another term'
      - 'ignored: quorum is lost · note 2 quorum-lost'
      - 'ignored: a vote that was refused · note 2 log-is-older peer=3 term=5'
      - 'ignored: counting votes'
  - lines: # panics
      - '2024-08-01 10:00:00.000001 C raft: invalid commitTo index 15, lastIndex() 12'
      - '2024-08-01 10:00:00.000002 C raft: entry 9 conflicts with committed entry, committed 11'
      - '2024-08-01 10:00:00.000003 C raft: committed entries being changed, committed 11, first idx 9'
      - '2024-08-01 10:00:00.000004 C raft: committed value moving backwards index 9, committed 11'
      - 'panic: transitioning to candidate state from leader'
    want: [sentinel, sentinel, sentinel, sentinel, sentinel]
