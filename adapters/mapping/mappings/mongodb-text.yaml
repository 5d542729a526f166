name: mongodb-text
title: "text logs of mongod before 4.4: elections of a replica set"
doc: |
  Elections of protocol version 1: who votes for whom, who wins which term, and why a member does not campaign.
  It finds two primaries of a term.
enable: |
  Nothing; the component REPL is at the default verbosity.
cannot: |
  The oplog, which is pulled and not logged. The log of a member does not name it.
profile: {selfVoteOnTimeout: true}
envelope:
  regexp: '\d{4}-\d\d-\d\dT[\d:.+Z-]+ +[DIWEF]\d? +(?:REPL|ELECTION|REPL_HB|ROLLBACK) +\[[^\]]+\] (?P<message>.*)$'
  mark: ' REPL '
detect: ['\d{4}-\d\d-\d\dT[\d:.+Z-]+ +[DIWEF]\d? +(?:REPL|ELECTION|REPL_HB|ROLLBACK|NETWORK|STORAGE|ASIO|CONTROL|SHARDING|COMMAND) +\[[^\]]+\] ']
lines:
  - pattern: '^VoteRequester\(term (?P<term>\d+)\) received a yes vote from (?P<voter>[^\s;]+)'
    action: HandleRequestVoteResponse
    message: {from: $voter, term: $term, success: "true"}
  - pattern: '^VoteRequester\(term (?P<term>\d+)(?: dry run)?\) received a no vote from (?P<voter>\S+) with reason "(?P<reason>[^"]*)'
    why: a vote that was refused
    note: trouble
    peer: $voter
    text: 'was refused the vote of {peer}: ${reason}'
  - pattern: '^VoteRequester\(term (?P<term>\d+)(?: dry run)?\) failed to receive response from (?P<voter>[^\s:]+(?::\d+)?)'
    why: a vote that was refused
    note: cannot-reach
    peer: $voter
  - pattern: '^(?:dry election run succeeded, running for election|running for election|[Ss]kipping dry run and running for election).* in term (?P<term>\d+)'
    action: Timeout
    after: {currentTerm: $term, role: Candidate}
  - pattern: '^election succeeded, assuming primary role in term (?P<term>\d+)'
    action: BecomeLeader
    after: {currentTerm: $term, role: Leader}
  - pattern: "^Starting an election, since we've seen no PRIMARY in the past (?P<took>\\d+ms)"
    why: an election is due
    note: loses-leader
    took: $took
  - pattern: '^(?:Not starting an election|not running for primary|not becoming primary),? .*(?:cannot see a majority|insufficient votes|lost dry run)'
    why: no election
    note: no-majority
  - pattern: '^VoteRequester\(term (?P<term>\d+)(?: dry run)?\) received an invalid response from (?P<voter>[^\s:]+:\d+): (?P<reason>[^;]{1,80})'
    why: a vote that was refused
    note: trouble
    peer: $voter
    text: 'got no vote of {peer}: ${reason}'
  - pattern: "^can't see a majority of the set, relinquishing primary"
    why: a step down
    note: quorum-lost
  - pattern: '^(?:Error in heartbeat .* to|Heartbeat to) (?P<peer>[^\s,]+)'
    why: heartbeats
    note: cannot-reach
    peer: $peer
  - pattern: '^Member (?P<peer>\S+) is now in state RS_DOWN'
    why: states of others
    note: cannot-reach
    peer: $peer
  - pattern: '^Member (?P<peer>\S+) is now in state PRIMARY'
    why: states of others
    note: says
    peer: $peer
    text: 'knew {peer} as primary'
  - pattern: '^(?:[Ss]tepping down from primary|Relinquishing primary)(?P<why>.{0,80})'
    why: a step down
    note: trouble
    text: 'stepped down as primary${why}'
  - pattern: '^(?:Starting rollback|Rollback using)'
    why: a rollback
    note: trouble
    text: took back writes that the new primary does not have
  - pattern: '^(?:.*too stale to catch up|We are too stale)'
    why: a member that is behind
    note: trouble
    text: is too far behind to catch up by itself
ignore:
  a state without its term: '^transition to '
  states of others: '^Member \S+ is now in state'
  no election: '^(?:Canceling|Scheduling|conducting a dry run|Not starting|not running|not becoming|Starting an election)'
  all else of replication: '^[A-Za-z]'
tests:
  - file: k1.log
    lines:
      - '2019-08-25T10:00:00.284+0000 I  REPL     [replexec-2] VoteRequester(term 3) received a yes vote from 10.0.0.2:27017; response message: { term: 3, voteGranted: true }'
      - "2019-08-25T10:00:00.100+0000 I REPL     [replexec-1] Starting an election, since we've seen no PRIMARY in the past 10000ms"
      - '2019-08-25T10:00:00.300+0000 I REPL     [replexec-1] election succeeded, assuming primary role in term 3'
      - '2019-08-25T10:00:00.310+0000 I REPL     [replexec-1] VoteRequester(term 4 dry run) received a no vote from 10.0.0.3:27017 with reason "candidate''s data is staler than mine"; response message: {}'
      - '2019-08-25T10:00:00.400+0000 I NETWORK  [listener] connection accepted'
    want:
      - k1.log HandleRequestVoteResponse from=10.0.0.2:27017 to=k1.log term=3 success=true
      - 'ignored: an election is due · note k1.log loses-leader'
      - k1.log BecomeLeader after.role=Leader after.currentTerm=3
      - "ignored: a vote that was refused · note k1.log trouble peer=10.0.0.3:27017: was refused the vote of {peer}: candidate's data is staler than mine"
      - 'ignored: not a Raft line'
