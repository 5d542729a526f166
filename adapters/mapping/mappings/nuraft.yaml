name: nuraft
title: logs of NuRaft, by itself or in ClickHouse Keeper
doc: |
  Elections, who leads a term, vote requests, what voters decide and the answers that candidates get.
  It finds two leaders of a term, two votes of a server in a term. Records of several lines are put together.
enable: |
  Level debug or trace of the raft logger; in ClickHouse Keeper, level trace of the server's logger.
cannot: |
  Append requests and their answers, commits and what is applied, whose lines are incomplete;
  step-downs. Peers are named by number, so give each file its number with --node.
profile: {selfVoteOnTimeout: true}
envelope:
  regexp: '(?:\d{4}\.\d\d\.\d\d [\d:.]+ \[ \d+ \] \{[^}]*\} <\w+> (?:RaftInstance|NuRaft): |\d{4}-\d\d-\d\d\|[\d:.]+\|(?:TRACE|DEBUG|INFO |INFO|WARN |WARN|ERROR|FATAL)\|)(?P<message>.*)$'
detect: ['RaftInstance: ', '<\w+> NuRaft: ', '<\w+> Keeper(?:Dispatcher|Server|StateManager|StateMachine|LogStore|SnapshotManager|SnapshotManagerS3|Context): ', '\|(TRACE|DEBUG|INFO|WARN|ERROR) ?\|(\[(VOTE|LOG|BECOME|PRE-VOTE|PRIORITY)|Receive a |Response back a |deny, req term)']
lines:
  - pattern: '^\[VOTE INIT\] my id \d+, my role candidate, term (?P<term>\d+), log idx (?P<index>\d+), log term (?P<logTerm>\d+)'
    action: Timeout
    after: {currentTerm: $term, role: Candidate}
  - pattern: '^Server is elected as leader for term (?P<term>\d+)'
    action: BecomeLeader
    after: {currentTerm: $term, role: Leader}
  - begin: '^\[VOTE REQ\] my role '
    pattern: '^\[VOTE REQ\] my role \S+, from peer (?P<peer>\d+), log term: req (?P<logTerm>\d+) / mine \d+ .*last idx: req (?P<index>\d+) / mine \d+, term: req (?P<term>\d+) / mine (?P<mine>\d+) .*voted_for (?P<vote>-?\d+)'
    action: HandleRequestVoteRequest
    message: {from: $peer, term: $term, logIndex: $index, logTerm: $logTerm}
  - pattern: '^decision: O \(grant\), voted_for (?P<candidate>\d+), term (?P<term>\d+)'
    action: RespondRequestVote
    message: {to: $candidate, term: $term, success: "true"}
  - pattern: '^\[VOTE RESP\] peer (?P<voter>\d+) \(O\), resp term (?P<term>\d+)'
    action: HandleRequestVoteResponse
    message: {from: $voter, term: $term, success: "true"}
  - pattern: '^[Ee]lection timeout, initiate leader election'
    why: pre-votes and priorities
    note: loses-leader
  - pattern: '^\[PRE-VOTE\] rejected by quorum'
    why: pre-votes and priorities
    note: trouble
    text: asked for votes, and a majority refused, because it still hears a leader or is ahead
  - pattern: '^total (?P<n>\d+) nodes \(including this node\) responded for pre-vote .* at least (?P<least>\d+) nodes'
    why: pre-votes and priorities
    note: trouble
    text: 'cannot campaign: ${n} of the ${least} servers that it needs answered, itself included'
  - pattern: '^\[PRE-VOTE DONE\] this node has been removed'
    why: pre-votes and priorities
    note: trouble
    text: was removed from the cluster
  - pattern: '^(?P<n>\d+) nodes .* are not responding longer than (?P<ms>\d+) ms'
    why: a slow disk or network
    note: trouble
    text: 'led, and ${n} servers had not answered it for ${ms} ms'
  - pattern: '^will yield the leadership of this node'
    why: a step down
    note: quorum-lost
  - pattern: '^=== LEADER \(term (?P<term>\d+)\) ==='
    why: repeats who leads
    note: leads
    term: $term
  - pattern: '^(?:failed to connect to )?peer \(?(?P<peer>\d+)\)?(?: response error| has not responded| connection|, )'
    why: a slow disk or network
    note: cannot-reach
    peer: $peer
  - pattern: '^appending entries from peer (?P<peer>\d+) took long time \((?P<ms>\d+) ms\)'
    why: a slow disk or network
    note: trouble
    text: 'took ${ms} ms to write what the leader sent, probably because of a slow disk'
  - pattern: '^Receive a append_entries_request message from (?P<peer>\d+) with .* and Term=(?P<term>\d+)'
    why: append requests and answers
    note: leads
    peer: $peer
    term: $term
  - pattern: '^deny, req term \d+, my term \d+, req log idx (?P<theirs>\d+), my log idx (?P<mine>\d+)'
    why: append requests and answers
    note: says
    has: $mine
    of: $theirs
    text: 'refused entries that follow entry {of}; its log ended at {has}'
ignore:
  a vote that was refused: '^(?:decision: |\[VOTE RESP\])'
  append requests and answers: '^(?:Receive a |Response back a |from peer |deny, |\[LOG |bad log_idx|local log idx|append_entries|last config index|commit upto|trigger commit|overwrite at)'
  a step down: '^(?:\[BECOME FOLLOWER\]|\[BECOME LEADER\])'
  pre-votes and priorities: '^(?:\[PRE-VOTE|pre-vote decision|\[PRIORITY\]|\[ELECTION|[Ee]lection timeout)'
  a slow disk or network: '^(?:appending entries from peer|session \d+ |failed to |connect|peer \d+ )'
  a start: '^(?: *=== INIT|parameters:|new election timeout|detect a config|skip initialization|bg append|wait for|Raft ASIO|global pool|server \d+ |new config|config at|change:)'
  a commit that a snapshot has overtaken: '^sm_commit_index_ has been changed'
  snapshots: 'snapshot'
tests:
  - file: k1.log
    lines:
      - '2024.05.06 10:00:00.000001 [ 9 ] {} <Information> RaftInstance: Server is elected as leader for term 12'
      - '2024.05.06 10:00:00.000002 [ 9 ] {} <Information> RaftInstance: [PRIORITY] decay, target 5 -> 4, mine 4'
      - '2024.05.06 10:00:00.000003 [ 9 ] {} <Trace> KeeperTCPHandler: session 4'
      - '2024.05.06 10:00:00.000004 [ 9 ] {} <Warning> RaftInstance: Election timeout, initiate leader election'
      - '2024.05.06 10:00:00.000005 [ 9 ] {} <Warning> RaftInstance: appending entries from peer 4 took long time (895 ms)'
    want:
      - k1.log BecomeLeader after.role=Leader after.currentTerm=12
      - 'ignored: pre-votes and priorities'
      - 'ignored: not a Raft line'
      - 'ignored: pre-votes and priorities · note k1.log loses-leader'
      - 'ignored: a slow disk or network · note k1.log trouble: took 895 ms to write what the leader sent, probably because of a slow disk'
  - file: k1.log
    lines:
      - '2024-05-06|10:00:00.001|INFO |[VOTE REQ] my role follower, from peer 3, log term: req 4 / mine 4'
      - 'last idx: req 80 / mine 79, term: req 6 / mine 5'
      - 'priority: target 1 / mine 1, voted_for -1'
      - '2024-05-06|10:00:00.002|INFO |[VOTE INIT] my id 2, my role candidate, term 7, log idx 79, log term 4, priority (target 1 / mine 1)'
    want:
      - 'ignored: part of a record'
      - 'ignored: part of a record'
      - k1.log HandleRequestVoteRequest from=3 to=k1.log term=6 logIndex=80 logTerm=4
      - k1.log Timeout after.role=Candidate after.currentTerm=7
  - file: k2.log
    lines:
      - '2024.05.06 10:00:00.000001 [ 9 ] {} <Information> RaftInstance: decision: O (grant), voted_for 3, term 6'
      - '2024.05.06 10:00:00.000002 [ 9 ] {} <Information> RaftInstance: decision: X (deny), voted_for 3, term 6'
      - '2024.05.06 10:00:00.000003 [ 9 ] {} <Information> RaftInstance: [VOTE RESP] peer 3 (O), resp term 6, my role candidate, granted 2, responded 2, num voting members 3, quorum 2'
      - '2024.05.06 10:00:00.000004 [ 9 ] {} <Warning> RaftInstance: Receive AppendEntriesRequest from another leader(3) with same term, there must be a bug. Ignore it instead of exiting.'
      - '2024.05.06 10:00:00.000004 [ 9 ] {} <Error> RaftInstance: empty log at idx 8, must be log corruption'
      - '2024.05.06 10:00:00.000005 [ 9 ] {} <Error> RaftInstance: sm_commit_index_ has been changed from 8 to 10, this thread attempted 9'
    want:
      - k2.log RespondRequestVote from=k2.log to=3 term=6 success=true
      - 'ignored: a vote that was refused'
      - k2.log HandleRequestVoteResponse from=3 to=k2.log term=6 success=true
      - sentinel
      - sentinel
      - 'ignored: a commit that a snapshot has overtaken'
