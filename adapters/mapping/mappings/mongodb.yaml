name: mongodb
title: "logs of mongod: elections of a replica set"
doc: |
  Elections of protocol version 1: who campaigns after a dry run, and who wins which term. It finds two
  primaries of a term.
enable: |
  Nothing; the lines of the component ELECTION are at the default verbosity since 4.4.
cannot: |
  Votes of others, step-downs, whose lines have no term, and the oplog, which is pulled and not
  logged. The log of a member does not name it.
profile: {selfVoteOnTimeout: true}
envelope:
  json: {message: msg, id: id, component: c}
  mark: '"c":"ELECTION"'
detect: ['"c":"(ELECTION|REPL)", *"id":\d+']
lines:
  - pattern: '^Election succeeded, assuming primary role'
    fields: {term: attr.term}
    action: BecomeLeader
    needs: [term]
    after: {currentTerm: $term, role: Leader}
  - pattern: '^Dry election run succeeded, running for election'
    fields: {term: attr.newTerm}
    action: Timeout
    needs: [term]
    after: {currentTerm: $term, role: Candidate}
  - pattern: "^Starting an election, since we've seen no PRIMARY"
    why: an election is due
    note: loses-leader
  - pattern: '^Not starting an election'
    fields: {reason: attr.reason}
    why: no election
    note: trouble
    text: 'did not campaign: ${reason}'
  - pattern: '^VoteRequester processResponse'
    fields: {vote: attr.vote, from: attr.from, term: attr.term}
    why: answers of voters
    note: says
    text: 'heard ${vote} from ${from}, which it had asked for its vote in term ${term}'
  - pattern: '^Responding to vote request'
    fields: {answer: attr.response}
    why: answers of voters
    note: says
    text: 'answered a candidate: ${answer}'
  - pattern: "^Can't see a majority of the set"
    why: no election
    note: quorum-lost
  - pattern: '^Member is in new state'
    fields: {peer: attr.hostAndPort, state: attr.newState}
    why: states of others
    note: says
    text: 'saw ${peer} turn ${state}'
  - pattern: '^Heartbeat failed after max retries'
    fields: {peer: attr.target}
    why: heartbeats
    note: cannot-reach
    peer: $peer
ignore:
  a vote that is stored: '^Storing last vote document'
  a dry run: '^Conducting a dry run election'
  an election is due: '^Starting an election'
  a state without its term: '^Replica set state transition'
  answers of voters: '^(VoteRequester|Received vote)'
  no election: '^(Not starting an election|Canceling|Scheduling|Election timed out|Stepping down|Lost)'
tests:
  - file: k1.log
    lines:
      - '{"t":{"$date":"2024-07-01T10:00:00.000+00:00"},"s":"I","c":"ELECTION","id":21444,"ctx":"ReplCoord-1","msg":"Dry election run succeeded, running for election","attr":{"newTerm":9}}'
      - '{"t":{"$date":"2024-07-01T10:00:00.001+00:00"},"s":"I","c":"ELECTION","id":6015300,"ctx":"ReplCoord-1","msg":"Storing last vote document in local storage for my election","attr":{"lastVote":{"term":9,"candidateIndex":1}}}'
      - '{"t":{"$date":"2024-07-01T10:00:00.002+00:00"},"s":"I","c":"NETWORK","id":22943,"ctx":"listener","msg":"Connection accepted"}'
    want:
      - k1.log Timeout after.role=Candidate after.currentTerm=9
      - 'ignored: a vote that is stored'
      - 'ignored: not a Raft line'
  - file: k1.log
    lines:
      - '{"t":{"$date":"2024-07-01T10:00:00.003+00:00"},"s":"I",  "c":"ELECTION", "id":21438,   "ctx":"ReplCoord-1","msg":"Conducting a dry run election to see if we could be elected","attr":{"currentTerm":8}}'
      - '{"t":{"$date":"2024-07-01T10:00:00.004+00:00"},"s":"I",  "c":"ELECTION", "id":21450,   "ctx":"ReplCoord-1","msg":"Election succeeded, assuming primary role","attr":{"term":9}}'
      - '{"t":{"$date":"2024-07-01T10:00:00.005+00:00"},"s":"I",  "c":"ELECTION", "id":1,       "ctx":"ReplCoord-1","msg":"Something else"}'
    want:
      - 'ignored: a dry run'
      - k1.log BecomeLeader after.role=Leader after.currentTerm=9
      - unrecognised
