name: dragonboat
title: "logs of dragonboat: the state in front of every raft line"
doc: |
  Elections, granted votes with both servers' last entries, and who leads a term, for each shard.
  It finds two leaders
  of a term, two votes of a replica in a term, a vote for an older log.
enable: |
  logger.GetLogger("raft").SetLevel(logger.INFO), which is the default level.
cannot: |
  Every line carries first, last, term, commit and applied of its replica. They may be from before or after
  the step, so they are used only for votes. Entries and commits cannot be seen.
profile: {selfVoteOnTimeout: true, configOnApply: true, bootstrapTerm: 1}
envelope:
  regexp: '\[f:(?P<first>\d+),l:(?P<last>\d+),t:(?:0|(?P<lastTerm>\d+)),c:(?P<commit>\d+),a:(?P<applied>\d+)\] \[0*(?P<group>\d+):0*(?P<server>\d+)\] t(?P<now>\d+) (?P<message>.*)$'
  mark: '[f:'
detect: ['transport: \S+ became unreachable, affected \d+ nodes', '\[f:\d+,l:\d+,t:\d+,c:\d+,a:\d+\]', 'github\.com/lni/dragonboat']
lines:
  - pattern: '^became (?:a |the )?leader'
    action: BecomeLeader
    after: {currentTerm: $now, role: Leader}
  - pattern: '^became (?:a |the )?candidate'
    action: Timeout
    after: {currentTerm: $now, role: Candidate}
  - pattern: '^became (?:a |the )?follower'
    action: BecomeFollower
    after: {currentTerm: $now, role: Follower}
  - pattern: '^cast vote from n?0*(?P<candidate>\d+) index (?P<index>\d+) term (?P<term>\d+), log term: (?P<logTerm>\d+)'
    action: RespondRequestVote
    before: {currentTerm: $now, lastIndex: $last, lastTerm: $lastTerm}
    message: {to: $candidate, term: $term, logIndex: $index, logTerm: $logTerm, success: "true"}
  - pattern: '^received RequestVoteResp from n?0*(?P<voter>\d+)'
    action: HandleRequestVoteResponse
    message: {from: $voter, term: $now, success: "true"}
  - pattern: '^rejected vote from n?0*(?P<candidate>\d+) index (?P<index>\d+) term (?P<term>\d+)'
    why: a vote that was refused
    note: refuses
    peer: $candidate
    term: $term
  - pattern: '^become follower\w* after receiving higher term from n?0*(?P<peer>\d+)'
    why: a later term
    note: hears-later
    peer: $peer
  - pattern: '^has lost quorum'
    why: quorum is lost
    note: quorum-lost
ignore:
  a message of an older term: '^ignored \w+ with lower term'
  probing of logs: '^(?:rejected Replicate|conflict|paused|decreased)'
  a vote that was refused: '^(?:rejected vote|dropped)'
  snapshots: 'snapshot'
  counting votes: '^(?:received |got )'
  pre-votes: '[pP]re-?[vV]ote'
  who does not vote: '^became an? (?:observer|witness|nonVoting)'
  an election is due: '^(?:campaign |will campaign|sent RequestVote)'
  members: '^(?:set (?:remote|observer|witness|nonVoting)|added bootstrap)'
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
      - '[128] 2 HandleRequestVoteResponse from=3 to=2 term=4 success=true'
      - 'ignored: counting votes'
      - 'ignored: counting votes'
      - '[128] 2 BecomeLeader after.role=Leader after.currentTerm=4'
      - '[128] 1 RespondRequestVote from=1 to=2 term=5 logIndex=14 logTerm=4 success=true before.currentTerm=5 before.lastIndex=12'
  - lines: # what changes no state
      - '2024-08-01 10:00:00.000001 I raft: [f:1,l:0,t:0,c:0,a:0] [128:2] t1 added bootstrap ConfigChangeAddNode, 2, b'
      - '2024-08-01 10:00:00.000002 I raft: [f:1,l:9,t:4,c:9,a:9] [128:2] t4 ignored Heartbeat with lower term (3) from n00001'
      - '2024-08-01 10:00:00.000003 W raft: [f:1,l:9,t:4,c:9,a:9] [128:2] t4 has lost quorum'
    want:
      - 'ignored: members'
      - 'ignored: a message of an older term'
      - 'ignored: quorum is lost · note 2 quorum-lost'
  - lines: # panics
      - '2024-08-01 10:00:00.000001 C raft: invalid commitTo index 15, lastIndex() 12'
      - '2024-08-01 10:00:00.000002 C raft: entry 9 conflicts with committed entry, committed 11'
      - '2024-08-01 10:00:00.000003 C raft: committed entries being changed, committed 11, first idx 9'
      - '2024-08-01 10:00:00.000004 C raft: committed value moving backwards index 9, committed 11'
      - 'panic: transitioning to candidate state from leader'
    want: [sentinel, sentinel, sentinel, sentinel, sentinel]
