name: mongodb-text
title: "text logs of mongod before 4.4: elections of a replica set"
tested: MongoDB 4.2
doc: |
  Elections of protocol version 1, starts and stops, lost members and rollbacks. It finds two primaries of a term,
  and two votes of a member in a term that candidates have received.
enable: |
  Nothing; the component REPL is at the default verbosity.
cannot: |
  The oplog, which is pulled and not logged. A start does not print the term, so an old copy of a disk shows only
  if the member then votes or campaigns in an old term.
profile: {selfVoteOnTimeout: true}
envelope:
  regexp: '\d{4}-\d\d-\d\dT[\d:.+Z-]+ +[DIWEF]\d? +(?:REPL|ELECTION|REPL_HB|ROLLBACK|CONTROL|-) +\[[^\]]+\] (?P<message>.*)$'
  mark: ' ELECTION '
detect: ['\d{4}-\d\d-\d\dT[\d:.+Z-]+ +[DIWEF]\d? +(?:REPL|ELECTION|REPL_HB|ROLLBACK|NETWORK|STORAGE|ASIO|CONTROL|SHARDING|COMMAND) +\[[^\]]+\] ']
drift: ' REPL +\[[^\]]+\] (?:VoteRequester|.{0,40}\b[Ee]lection\b)'
lines:
  - pattern: '^MongoDB starting : pid='
    note: process-starts
    text: MongoDB
  - pattern: '^(?:got signal (?:2|15) \((?P<signal>\w+)\), will terminate|terminating, shutdown command received)'
    note: shuts-down
    about: process
    text: $signal
  - pattern: '^shutting down with code:(?P<code>\d+)'
    cases:
      - when: {code: '0'}
        note: stopped
        about: process
      - note: dies
        text: 'exit code ${code}'
  - pattern: '^(?P<error>(?:Fatal [Aa]ssertion|Invariant failure) .+)'
    note: dies
    text: $error
  - pattern: '^Did not find local replica set configuration document at startup'
    note: finds-no-data
    lifetime: empties
  - pattern: '^New replica set config in use: \{ _id: "(?P<name>[^"]+)"'
    why: the configuration
    keep: {set: $name}
  - pattern: '^This node is (?P<host>\S+) in the config'
    why: the name of the member
    names: {id: $host, address: $host, cluster: $set}
  - pattern: '^transition to (?P<new>[A-Z]\w+) from (?P<old>\w+)'
    cases:
      - when: {new: REMOVED}
        unless: {old: STARTUP}
        note: removes
      - when: {old: PRIMARY}
        action: BecomeFollower
        after: {role: Follower}
      - why: a state without its term
  - pattern: '^conducting a dry run election to see if we could be elected\. current term: (?P<term>\d+)'
    action: BecomePreCandidate
    after: {currentTerm: $term, role: PreCandidate}
  - pattern: '^Sending vote response: \{ term: (?P<term>[1-9]\d*), '
    action: Observe
    after: {currentTerm: $term}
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
  - pattern: '^(?:dry election run succeeded, running for election|[Ss]kipping dry run and running for election).* in term (?P<term>\d+)'
    action: Timeout
    after: {currentTerm: $term, role: Candidate}
  - pattern: '^election succeeded, assuming primary role in term (?P<term>\d+)'
    action: BecomeLeader
    after: {currentTerm: $term, role: Leader}
    durable: true
  - pattern: "^Starting an election, since we've seen no PRIMARY in the past (?P<took>\\d+ms)"
    why: an election is due
    note: loses-leader
    took: $took
  - pattern: '^(?:Not starting an election|not running for primary|not becoming primary),? .*(?:cannot see a majority|insufficient votes|lost dry run)'
    why: no election
    note: no-majority
  - pattern: '^VoteRequester\(term (?P<term>\d+)(?: dry run)?\) received an invalid response from (?P<voter>[^\s:]+:\d+): (?P<reason>[^;]+)'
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
    within: 4s
  - pattern: '^Member (?P<peer>\S+) is now in state PRIMARY'
    why: states of others
    note: says
    peer: $peer
    text: 'knew {peer} as primary'
  - pattern: '^Member (?P<peer>\S+) is now in state'
    why: states of others
    note: reaches
    peer: $peer
  - pattern: '^stepping down from primary, because a new term has begun'
    why: a step down
    note: hears-newer
  - pattern: '^Handing off election to (?P<peer>\S+)'
    note: hands-over
    peer: $peer
  - pattern: '^Starting an election due to step up request'
    why: an election is due
    note: asked-to-lead
  - pattern: '^Starting rollback'
    why: a rollback
    note: says
    text: began to roll back what the new primary does not have
  - pattern: '^We are too stale'
    why: a member that is behind
    note: trouble
    text: is too far behind to catch up by itself
  - pattern: '^(?:VoteRequester\(term \d+ dry run\) received a yes|Received vote request|Sending vote response|conducting a dry run|dry election run succeeded, running for election$|(?:Canceling|Scheduling) (?:priority|catchup|election)|Not starting an election|not (?:running for|becoming) primary|Starting an election for|Lost (?:dry run )?election)'
    why: an election, before its result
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
      - k1.log BecomeLeader after.role=Leader after.currentTerm=3 durable
      - "ignored: a vote that was refused · note k1.log trouble peer=10.0.0.3:27017: was refused the vote of {peer}: candidate's data is staler than mine"
      - 'ignored: not a Raft line'
