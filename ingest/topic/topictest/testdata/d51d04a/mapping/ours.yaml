name: ours
title: "logs of TiKV: the Raft groups of its regions"
doc: |
  Elections, granted votes with both ends of logs, and starts, for each region: two leaders of a term,
  two votes of a peer in a term, a vote for an older log. One file holds thousands of regions.
enable: |
  Nothing; level info, which is the default, is enough. Another user of raft-rs is read where its lines
  have raft_id and region_id in this form.
cannot: |
  Entries and commits. That a peer became a follower is not taken from its line: a start prints it before
  it tells that it is one.
profile: {selfVoteOnTimeout: true, bootstrapTerm: 5}
envelope:
  regexp: '\[raft\.rs:\d+\] (?P<message>\[.*\]) \[raft_id=(?P<server>\d+)\](?: \[peer_id=\d+\])?(?: \[region_id=(?P<group>\d+)\])'
  mark: '[raft_id='
detect: ['\[raft\.rs:\d+\] .* \[raft_id=\d+\]']
sentinels:
  - '(?:to_commit|hs\.commit) \d+ is out of range'
  - 'entry \d+ conflict with committed entry'
  - 'invalid transition \[\w+ -> (?:pre-)?\w+\]'
lines:
  - pattern: '^\["?newRaft"?\].*\[term=(?P<term>\d+)\]'
    action: Restart
    after: {currentTerm: $term}
  - pattern: '^\["became pre-candidate at term (?P<term>\d+)"\]'
    action: BecomePreCandidate
    after: {currentTerm: $term, role: PreCandidate}
  - pattern: '^\["became candidate at term (?P<term>\d+)"\]'
    action: Timeout
    after: {currentTerm: $term, role: Candidate}
  - pattern: '^\["became leader at term (?P<term>\d+)"\]'
    action: BecomeLeader
    after: {currentTerm: $term, role: Leader}
  - pattern: '^\["\[logterm: (?P<lastTerm>\d+), index: (?P<lastIndex>\d+), vote: 0\] cast vote for (?P<candidate>\d+) \[logterm: (?P<logTerm>\d+), index: (?P<logIndex>\d+)\] at term (?P<term>\d+)"\].*\["msg type"=MsgRequestVote\]'
    action: RespondRequestVote
    before: {currentTerm: $term, votedFor: none, lastIndex: $lastIndex, lastTerm: $lastTerm}
    message: {to: $candidate, term: $term, logIndex: $logIndex, logTerm: $logTerm, success: "true"}
  - pattern: '^\["\[logterm: (?P<lastTerm>\d+), index: (?P<lastIndex>\d+), vote: (?P<vote>\d+)\] cast vote for (?P<candidate>\d+) \[logterm: (?P<logTerm>\d+), index: (?P<logIndex>\d+)\] at term (?P<term>\d+)"\].*\["msg type"=MsgRequestVote\]'
    action: RespondRequestVote
    before: {currentTerm: $term, votedFor: $vote, lastIndex: $lastIndex, lastTerm: $lastTerm}
    message: {to: $candidate, term: $term, logIndex: $logIndex, logTerm: $logTerm, success: "true"}
  - pattern: '^\["received votes response"\] \[term=(?P<term>\d+)\] \[type=MsgRequestVoteResponse\] .*\[from=(?P<voter>\d+)\] \[vote=true\]'
    action: HandleRequestVoteResponse
    message: {from: $voter, term: $term, success: "true"}
ignore:
  a start or a step down: '^\["became follower at term'
  a pre-vote, which binds nobody: '^\["\[logterm: .* cast vote for .*\["msg type"=MsgRequestPreVote\]'
  a vote that was refused: '^\["\[logterm: .*(?:rejected vote|ignored vote)'
  an answer that is no vote: '^\["received votes response"\]'
  requests for votes, before they are sent: '^\["?(?:broadcasting vote request|starting a new election|campaign)'
  a message of another term: '^\["?(?:received a message with higher term|ignored a message with lower term|ignoring|stepped down)'
  configurations and transfers: '^\["?(?:switched to configuration|.*transfer|.*TimeoutNow)'
  replication and snapshots: '^\["?(?:.*snapshot|found conflict|decreased progress|rejected msgApp|received msgAppend rejection|.*fast-forwarded)'
tests:
  - lines:
      - '[2024/05/06 10:00:00.001 +00:00] [INFO] [raft.rs:2646] ["switched to configuration"] [config="Configuration { voters: {7, 8, 9} }"] [raft_id=7] [region_id=4]'
      - '[2024/05/06 10:00:00.002 +00:00] [INFO] [raft.rs:1120] ["became follower at term 5"] [term=5] [raft_id=7] [region_id=4]'
      - '[2024/05/06 10:00:00.003 +00:00] [INFO] [raft.rs:384] [newRaft] [peers="Configuration { voters: {7, 8, 9} }"] ["last term"=5] ["last index"=5] [applied=5] [commit=5] [term=5] [raft_id=7] [region_id=4]'
      - '[2024/05/06 10:00:01.001 +00:00] [INFO] [raft.rs:1550] ["starting a new election"] [term=5] [raft_id=7] [region_id=4]'
      - '[2024/05/06 10:00:01.002 +00:00] [INFO] [raft.rs:1170] ["became pre-candidate at term 5"] [term=5] [raft_id=7] [region_id=4]'
      - '[2024/05/06 10:00:01.003 +00:00] [INFO] [raft.rs:1144] ["became candidate at term 6"] [term=6] [raft_id=7] [region_id=4]'
      - '[2024/05/06 10:00:01.004 +00:00] [INFO] [raft.rs:2239] ["received votes response"] [term=6] [type=MsgRequestVoteResponse] [approvals=2] [rejections=0] [from=8] [vote=true] [raft_id=7] [region_id=4]'
      - '[2024/05/06 10:00:01.005 +00:00] [INFO] [raft.rs:1221] ["became leader at term 6"] [term=6] [raft_id=7] [region_id=4]'
      - '[2024/05/06 10:00:01.006 +00:00] [INFO] [raft.rs:1661] ["[logterm: 6, index: 20, vote: 0] cast vote for 12 [logterm: 6, index: 21] at term 7"] ["msg type"=MsgRequestVote] [raft_id=11] [peer_id=11] [region_id=10]'
      - '[2024/05/06 10:00:01.007 +00:00] [INFO] [raft.rs:1661] ["[logterm: 6, index: 20, vote: 0] cast vote for 12 [logterm: 6, index: 21] at term 6"] ["msg type"=MsgRequestPreVote] [raft_id=11] [peer_id=11] [region_id=10]'
      - '[2024/05/06 10:00:01.008 +00:00] [INFO] [peer.rs:250] ["deleting applied snap file"] [region_id=10]'
    want:
      - 'ignored: configurations and transfers'
      - 'ignored: a start or a step down'
      - '[4] 7 Restart after.currentTerm=5'
      - 'ignored: requests for votes, before they are sent'
      - '[4] 7 BecomePreCandidate after.role=PreCandidate after.currentTerm=5'
      - '[4] 7 Timeout after.role=Candidate after.currentTerm=6'
      - '[4] 7 HandleRequestVoteResponse from=8 to=7 term=6 success=true'
      - '[4] 7 BecomeLeader after.role=Leader after.currentTerm=6'
      - '[10] 11 RespondRequestVote from=11 to=12 term=7 logIndex=21 logTerm=6 success=true before.currentTerm=7 before.votedFor=none before.lastIndex=20 before.lastTerm=6'
      - 'ignored: a pre-vote, which binds nobody'
      - 'ignored: not of raft'
  - lines: # what stops a peer
      - '[2024/05/06 10:00:00.001 +00:00] [FATAL] [lib.rs:509] ["to_commit 21 is out of range [last_index 17]"] [backtrace=...] [thread_name=raftstore-1-0]'
      - '[2024/05/06 10:00:00.002 +00:00] [FATAL] [lib.rs:509] ["hs.commit 9 is out of range [5, 7]"] [raft_id=7] [region_id=4]'
      - '[2024/05/06 10:00:00.003 +00:00] [FATAL] [lib.rs:509] ["entry 12 conflict with committed entry 14"] [raft_id=7] [region_id=4]'
      - '[2024/05/06 10:00:00.004 +00:00] [FATAL] [lib.rs:509] ["invalid transition [leader -> candidate]"] [raft_id=7] [region_id=4]'
    want: [sentinel, sentinel, sentinel, sentinel]
