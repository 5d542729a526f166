name: nuraft
title: logs of NuRaft, by itself or in ClickHouse Keeper
source: NuRaft 3.0
tested: NuRaft 3.0, with its own logger
doc: |
  Elections, who leads a term, vote requests, what voters decide and the answers that candidates get.
  It finds two leaders of a term, and two votes of a server in a term that candidates have received.
enable: |
  Level info of the raft logger; in ClickHouse Keeper, raft_logs_level information, which is the default.
cannot: |
  Append requests and their answers, commits and what is applied, whose lines are incomplete. A log names its server
  only at a start or an election; give other files their number with --node.
profile: {selfVoteOnTimeout: true}
envelope:
  regexp: '(?:\d{4}\.\d\d\.\d\d [\d:.]+ \[ \d+ \] \{[^}]*\} <\w+> (?:RaftInstance|NuRaft): |\d{4}-\d\d-\d\d\|[\d:.]+\|(?:TRACE|DEBUG|INFO |INFO|WARN |WARN|ERROR|FATAL)\||\d{4}-\d\d-\d\dT[\d:.]+_\d{3}[+-][\d:]+ \[[ \w]+\] \[[A-Z=]{4}\] )(?P<message>.*)$'
detect: ['RaftInstance: ', '\t\[(?:handle_\w+|raft_server|asio_service)\.cxx:\d+, \w+\(\)\]', '<\w+> NuRaft: ', '<\w+> Keeper(?:Dispatcher|Server|StateManager|StateMachine|LogStore|SnapshotManager|SnapshotManagerS3|Context): ', '\|(TRACE|DEBUG|INFO|WARN|ERROR) ?\|(\[(VOTE|LOG|BECOME|PRE-VOTE|PRIORITY)|Receive a |Response back a |deny, req term)']
drift: '(?:RaftInstance: |NuRaft: |\|[A-Z ]{4,5}\||_\d{3}[+-][\d:]+ \[).*(?:VOTE|decision: |elected|BECOME|=== LEADER)'
lines:
  - pattern: '^ *=== INIT RAFT SERVER ==='
    source: src/raft_server.cxx
    note: process-starts
    text: NuRaft
  - begin: '^peer \d+: DC ID '
    pattern: '^peer \d+: DC ID .* my id: (?P<id>\d+), '
    source: src/raft_server.cxx
    why: the name of the server
    names: {id: $id}
  - begin: '^new configuration: log idx '
    pattern: '^new configuration: log idx .* my id: (?P<id>\d+), leader: (?P<leader>-?\d+), term: (?P<term>\d+)'
    source: src/handle_commit.cxx
    cases:
      - when: {leader: '-1'}
        why: the name of the server
        names: {id: $id}
      - why: repeats who leads
        names: {id: $id}
        note: leads
        peer: $leader
        term: $term
  - pattern: '^declined append: peer (?P<peer>\d+),'
    source: src/handle_append_entries.cxx
    why: append requests and answers
    note: reaches
    peer: $peer
  - pattern: '^recovered from RPC failure from peer (?P<peer>\d+),'
    source: src/raft_server.cxx
    why: append requests and answers
    note: reaches
    peer: $peer
  - pattern: '^shutting down raft core'
    source: src/raft_server.cxx
    note: shuts-down
    about: process
  - pattern: '^raft_server shutdown completed'
    source: src/raft_server.cxx
    note: stopped
    about: process
  - pattern: '^\[VOTE INIT\] my id (?P<id>\d+), my role candidate, term (?P<term>\d+), log idx (?P<index>\d+), log term (?P<logTerm>\d+)'
    source: src/handle_vote.cxx
    action: Timeout
    names: {id: $id}
    after: {currentTerm: $term, role: Candidate}
  - pattern: '^\[PRE-VOTE INIT\] my id (?P<id>\d+),'
    source: src/handle_vote.cxx
    why: pre-votes and priorities
    names: {id: $id}
    note: asks-first
  - pattern: '^\[BECOME FOLLOWER\] term (?P<term>\d+)'
    source: src/raft_server.cxx
    action: BecomeFollower
    after: {currentTerm: $term, role: Follower}
  - pattern: '^Server is elected as leader for term (?P<term>\d+)'
    source: src/handle_vote.cxx
    action: BecomeLeader
    after: {currentTerm: $term, role: Leader}
  - begin: '^\[VOTE REQ\] my role '
    pattern: '^\[VOTE REQ\] my role \S+, from peer (?P<peer>\d+), log term: req (?P<logTerm>\d+) / mine \d+ .*last idx: req (?P<index>\d+) / mine \d+, term: req (?P<term>\d+) / mine (?P<mine>\d+) .*voted_for (?P<vote>-?\d+)'
    source: src/handle_vote.cxx
    action: HandleRequestVoteRequest
    message: {from: $peer, term: $term, logIndex: $index, logTerm: $logTerm}
  - pattern: '^decision: O \(grant\), voted_for (?P<candidate>\d+), term (?P<term>\d+)'
    source: src/handle_vote.cxx
    action: RespondRequestVote
    message: {to: $candidate, term: $term, success: "true"}
  - pattern: '^\[VOTE RESP\] peer (?P<voter>\d+) \(O\), resp term (?P<term>\d+)'
    source: src/handle_vote.cxx
    action: HandleRequestVoteResponse
    message: {from: $voter, term: $term, success: "true"}
  - pattern: '^\[ELECTION TIMEOUT\] current role: (?P<role>\w+), log last term \d+, state term (?P<term>\d+)'
    source: src/handle_timeout.cxx
    cases:
      - when: {role: follower}
        unless: {term: '0'} # it has never had a leader
        why: pre-votes and priorities
        note: loses-leader
      - why: pre-votes and priorities
  - pattern: '^\[PRE-VOTE\] rejected by quorum'
    source: src/handle_vote.cxx
    why: pre-votes and priorities
    note: trouble
    text: asked for votes, and a majority refused, because it still hears a leader or is ahead
  - pattern: '^total (?P<n>\d+) nodes \(including this node\) responded for pre-vote .* at least (?P<least>\d+) nodes'
    source: src/handle_vote.cxx
    why: pre-votes and priorities
    note: trouble
    text: 'cannot campaign: ${n} of the ${least} servers that it needs answered, itself included'
  - pattern: '^\[PRE-VOTE DONE\] this node has been removed'
    source: src/handle_vote.cxx
    why: pre-votes and priorities
    note: removes
  - pattern: '^(?P<n>\d+) nodes .* are not responding longer than (?P<ms>\d+) ms'
    source: src/raft_server.cxx
    why: a slow disk or network
    note: trouble
    text: 'led, and ${n} servers had not answered it for ${ms} ms'
  - pattern: '^will yield the leadership of this node'
    source: src/raft_server.cxx
    why: a step down
    note: quorum-lost
  - pattern: '^ *=== LEADER \(term (?P<term>\d+)\) ==='
    source: src/handle_vote.cxx
    why: repeats who leads
    note: leads
    term: $term
  - pattern: '^peer \((?P<peer>\d+)\) response error'
    source: src/raft_server.cxx
    why: a slow disk or network
    note: cannot-reach
    peer: $peer
  - pattern: '^appending entries from peer (?P<peer>\d+) took long time \((?P<ms>\d+) ms\)'
    source: src/handle_append_entries.cxx
    why: a slow disk or network
    note: slow-disk
    took: '${ms}ms'
  - pattern: '^Receive a append_entries_request message from (?P<peer>\d+) with .*(?: and|,) Term=(?P<term>\d+)'
    source: src/raft_server.cxx
    why: append requests and answers
    note: leads
    peer: $peer
    term: $term
  - pattern: '^deny, req term \d+, my term \d+, req log idx (?P<theirs>\d+), my log idx (?P<mine>\d+)'
    source: src/handle_append_entries.cxx
    why: append requests and answers
    note: says
    has: $mine
    of: $theirs
    text: 'refused entries that follow entry {of}; its log ended at {has}'
  - pattern: "^2-node cluster's .*, adjust quorum to 1"
    source: src/handle_vote.cxx, src/handle_append_entries.cxx
    note: trouble
    text: lowered its quorum to one server, so both servers may lead
  - pattern: '^rollback logs: (?P<from>\d+) - (?P<to>\d+)'
    source: src/handle_append_entries.cxx
    note: says
    text: 'dropped entries ${from} to ${to}, which differed from those of the leader'
  - pattern: '^(?:decision: X \(deny\)|\[VOTE RESP\] (?:peer \d+ \(X\)|from peer \d+, my role \S+ but different resp term)|\[VOTE REQ\] (?:force|this server))'
    source: src/handle_vote.cxx
    why: a vote that was refused
  - pattern: '^(?:\[PRE-VOTE (?:REQ|RESP|DONE)\]|pre-vote decision: )'
    source: src/handle_vote.cxx
    why: pre-votes and priorities
  - pattern: '^\[BECOME LEADER\]'
    source: src/raft_server.cxx
    why: repeats who leads
    note: leads # a lone voter logs nothing else
ignore:
  append requests and answers: '^(?:Receive a |Response back a |from peer |deny, |\[LOG |bad log_idx|local log idx|append_entries|last config index|commit upto|trigger commit|overwrite at)'
  pre-votes and priorities: '^(?:\[PRIORITY\]|[Ee]lection timeout|Election completed)'
  a slow disk or network: '^(?:appending entries from peer|session \d+ |failed to |connect|peer \d+ )'
  a start: '^(?:parameters:|new election timeout|detect a config|skip initialization|bg append|wait for|Raft ASIO|global pool|server \d+ |new config|config at|change:)'
  a commit that a snapshot has overtaken: '^sm_commit_index_ has been changed'
  snapshots: 'snapshot'
tests:
  - file: k1.log # the logger that comes with NuRaft
    lines:
      - "2026-03-02T10:00:01.100_001+00:00 [7f3a] [INFO] Server is elected as leader for term 4\t[handle_vote.cxx:420, handle_vote_resp()]"
    want:
      - k1.log BecomeLeader after.role=Leader after.currentTerm=4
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
      - 'ignored: pre-votes and priorities'
      - 'ignored: a slow disk or network · note none slow-disk'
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
