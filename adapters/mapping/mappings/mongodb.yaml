name: mongodb
title: "logs of mongod: elections of a replica set"
tested: MongoDB 8.3
doc: |
  Elections, votes and terms, starts and stops, lost members and rollbacks. It finds two primaries of a term,
  two votes of a member in a term, and a member that comes back with an older term.
enable: |
  Nothing; these lines are at the default verbosity since 4.4.
cannot: |
  The oplog, which is pulled and not logged. A vote names its candidate only once the log has shown the configuration.
profile: {selfVoteOnTimeout: true}
envelope:
  json: {message: msg, id: id, component: c}
  mark: '"c":"ELECTION"'
detect: ['"c":"(?:ELECTION|REPL|REPL_HB|ROLLBACK)", *"id":\d+', '"c":"CONTROL", *"id":\d+, *"ctx":"[^"]*","msg":"MongoDB starting"']
drift: '"c":"REPL",.*?"msg":"[^"]*(?:\b[Vv]ot(?:e|ing)\b|\b[Ee]lection\b|[Nn]ew term)'
lines:
  # The process
  - pattern: '^MongoDB starting'
    note: process-starts
    text: MongoDB
  - pattern: '^Received signal'
    fields: {signal: attr.signal, name: attr.error}
    cases:
      - when: {signal: '2|15'}
        note: shuts-down
        about: process
        text: $name
      - why: a signal that does not stop it
  - pattern: '^Terminating via shutdown command'
    note: shuts-down
    about: process
  - pattern: '^Shutting down$'
    fields: {code: attr.exitCode}
    cases:
      - when: {code: '0'}
        note: stopped
        about: process
      - when: {code: '\d+'}
        note: dies
        text: 'exit code ${code}'
  - pattern: '^Fatal assertion'
    fields: {assertion: attr.msgid}
    note: dies
    text: 'fatal assertion ${assertion}'
  - pattern: '^Invariant failure'
    fields: {expression: attr.expr}
    note: dies
    text: 'invariant failure: ${expression}'
  - pattern: '^Did not find local replica set configuration document at startup'
    note: finds-no-data
    lifetime: empties

  # Members
  - pattern: '^(?:New replica set config in use|Node is a member of a replica set)' # the second begins a rotated log
    fields: {name: attr.config._id, members: 'attr.config.members.#.host', number: attr.config.version}
    why: the configuration
    forget: [votedIn]
    keep: {set: $name, hosts: $members, version: $number}
  - pattern: '^Found self in config'
    fields: {host: attr.hostAndPort}
    why: the name of the member
    names: {id: $host, address: $host, cluster: $set}
  - pattern: '^Was able to quickly find new index in config'
    fields: {force: attr.force}
    cases:
      - when: {force: 'true'}
        note: forced
        text: it was reconfigured by force
      - why: the configuration
  - pattern: '^Replica set state transition'
    fields: {old: attr.oldState, new: attr.newState}
    cases:
      - when: {new: REMOVED}
        unless: {old: STARTUP}
        note: removes
      - when: {old: PRIMARY}
        action: BecomeFollower
        after: {role: Follower}
      - why: a state without its term
  - pattern: '^Member is in new state'
    fields: {peer: attr.hostAndPort, state: attr.newState}
    cases:
      - when: {state: PRIMARY}
        why: states of others
        note: says
        peer: $peer
        text: 'saw {peer} as primary'
      - why: states of others
        note: reaches
        peer: $peer
  - pattern: '^Member is now in state (?:RS_)?DOWN'
    fields: {peer: attr.hostAndPort}
    why: states of others
    note: cannot-reach
    peer: $peer
    within: 4s
  - pattern: '^Heartbeat failed after max retries'
    fields: {peer: attr.target}
    why: heartbeats
    note: cannot-reach
    peer: $peer
    within: 4s

  # Terms. A term reaches the disk only with a vote or an entry.
  - pattern: '^Updated term$' # at a start
    fields: {term: attr.term}
    action: Restart
    needs: [term]
    after: {currentTerm: $term}
  - pattern: '^Updating term$'
    fields: {old: attr.oldTerm, term: attr.newTerm}
    cases:
      - when: {old: '-1|0'} # at a start, before the line above
        why: the first term of a process
      - action: Observe
        needs: [term]
        after: {currentTerm: $term}
  - pattern: '^Conducting a dry run election'
    fields: {term: attr.currentTerm}
    action: BecomePreCandidate
    needs: [term]
    after: {currentTerm: $term, role: PreCandidate}
  - pattern: '^(?:Dry election run succeeded, running|Skipping dry run and running) for election'
    fields: {term: attr.newTerm}
    action: Timeout
    needs: [term]
    after: {currentTerm: $term, role: Candidate}
  - pattern: '^Election succeeded, assuming primary role'
    fields: {term: attr.term}
    action: BecomeLeader
    needs: [term]
    after: {currentTerm: $term, role: Leader}
    durable: true

  # A vote is printed before it is stored. It is certain once the candidate has it, or the same process goes on.
  - pattern: '^Responding to vote request'
    fields: {request: attr.request, response: attr.response}
    cases:
      - when: {request: '.*dryRun: true,.*'}
        why: a dry run
      - when:
          request: '.*dryRun: false, term: (?P<term>\d+), candidateIndex: (?P<index>\d+), configVersion: (?P<asked>\d+).*'
          response: '.*voteGranted: true.*'
          asked: $version
          term: $votedIn
        action: RespondRequestVote
        before: {currentTerm: $term, votedFor: '${hosts[voted]}'}
        message: {to: '${hosts[index]}', term: $term, success: "true"}
      - when:
          request: '.*dryRun: false, term: (?P<term>\d+), candidateIndex: (?P<index>\d+), configVersion: (?P<asked>\d+).*'
          response: '.*voteGranted: true.*'
          asked: $version
        action: RespondRequestVote
        message: {to: '${hosts[index]}', term: $term, success: "true"}
        set: {votedIn: $term, voted: $index}
      - when: {response: '.*term: (?P<term>\d+), voteGranted: true.*'}
        action: Observe
        after: {currentTerm: $term}
      - when: {response: '.*voteGranted: false, reason: "(?P<reason>[^".]+).*'}
        why: a vote that was refused
        note: says
        text: 'refused a vote: ${reason}'
  - pattern: '^VoteRequester processResponse'
    fields: {vote: attr.vote, dry: attr.dryRun, from: attr.from, term: attr.term, reason: attr.reason, failure: attr.failReason}
    cases:
      - when: {vote: 'yes', dry: 'false'}
        action: HandleRequestVoteResponse
        needs: [from, term]
        message: {from: $from, term: $term, success: "true"}
      - when: {vote: 'yes', dry: 'true'}
        why: a dry run
      - when: {vote: 'no'}
        why: a vote that was refused
        note: says
        peer: $from
        text: 'was refused the vote of {peer}: ${reason}'
      - when: {failure: '.+'}
        why: a vote without an answer

  - pattern: "^Starting an election, since we've seen no PRIMARY"
    why: an election is due
    note: loses-leader
  - pattern: '^Starting an election due to step up request'
    why: an election is due
    note: asked-to-lead
  - pattern: '^Handing off election'
    fields: {peer: attr.target}
    note: hands-over
    peer: $peer
  - pattern: '^Not starting an election'
    fields: {reason: attr.reason}
    cases:
      - when: {reason: '.*cannot see a majority.*'}
        why: no election
        note: leaderless
      - why: no election
        note: says
        text: 'did not campaign: ${reason}'
  - pattern: '^Not (?:running for|becoming) primary, we received insufficient votes'
    why: no election
    note: no-majority
  - pattern: "^Can't see a majority of the set"
    why: a step down
    note: quorum-lost
  - pattern: '^Stepping down from primary, because a new term has begun'
    why: a step down
    note: hears-newer
  - pattern: '^(?:Storing last vote document|Received vote request|Starting an election for a|Scheduling (?:priority|catchup) takeover|Canceling (?:priority|catchup) takeover|(?:Canceling|Postponing|Scheduled|Rescheduled) election timeout|Not (?:running for|becoming) primary|Lost (?:dry run )?election|Election failed|Waiting for in-progress election|Received replSetStepUp|Advancing committed opTime to a new term|Attempting to load local voted for|Did not find local initialized voted for)'
    why: an election, before its result
tests:
  - file: k1.log
    lines:
      - '{"t":{"$date":"2024-07-01T10:00:00.000+00:00"},"s":"I","c":"ELECTION","id":21438,"ctx":"ReplCoord-1","msg":"Conducting a dry run election to see if we could be elected","attr":{"currentTerm":8}}'
      - '{"t":{"$date":"2024-07-01T10:00:00.000+00:00"},"s":"I","c":"ELECTION","id":21444,"ctx":"ReplCoord-1","msg":"Dry election run succeeded, running for election","attr":{"newTerm":9}}'
      - '{"t":{"$date":"2024-07-01T10:00:00.001+00:00"},"s":"I","c":"ELECTION","id":6015300,"ctx":"ReplCoord-1","msg":"Storing last vote document in local storage for my election","attr":{"lastVote":{"term":9,"candidateIndex":1}}}'
      - '{"t":{"$date":"2024-07-01T10:00:00.002+00:00"},"s":"I","c":"NETWORK","id":22943,"ctx":"listener","msg":"Connection accepted"}'
      - '{"t":{"$date":"2024-07-01T10:00:00.004+00:00"},"s":"I","c":"ELECTION","id":21450,"ctx":"ReplCoord-1","msg":"Election succeeded, assuming primary role","attr":{"term":9}}'
      - '{"t":{"$date":"2024-07-01T10:00:00.004+00:00"},"s":"I","c":"ELECTION","id":21450,"ctx":"ReplCoord-1","msg":"Election succeeded, assuming primary role","attr":{"epoch":9}}'
      - '{"t":{"$date":"2024-07-01T10:00:00.005+00:00"},"s":"I","c":"ELECTION","id":1,"ctx":"ReplCoord-1","msg":"Something else"}'
    want:
      - k1.log BecomePreCandidate after.role=PreCandidate after.currentTerm=8
      - k1.log Timeout after.role=Candidate after.currentTerm=9
      - 'ignored: an election, before its result'
      - 'ignored: not a Raft line'
      - k1.log BecomeLeader after.role=Leader after.currentTerm=9 durable
      - unrecognised
      - unrecognised
  - file: k1.log # the candidate is a place in the configuration, if both have the same one
    lines:
      - '{"c":"REPL","id":21392,"msg":"New replica set config in use","attr":{"config":{"_id":"rs0","version":3,"members":[{"_id":7,"host":"a:27017"},{"_id":2,"host":"b:27017"}]}}}'
      - '{"c":"ELECTION","id":23980,"msg":"Responding to vote request","attr":{"request":"{ dryRun: false, term: 4, candidateIndex: 1, configVersion: 3, configTerm: 3 }","response":"{ term: 4, voteGranted: true, reason: \"\" }"}}'
      - '{"c":"ELECTION","id":23980,"msg":"Responding to vote request","attr":{"request":"{ dryRun: false, term: 5, candidateIndex: 1, configVersion: 4, configTerm: 4 }","response":"{ term: 5, voteGranted: true, reason: \"\" }"}}'
    want:
      - 'ignored: the configuration'
      - k1.log RespondRequestVote from=k1.log to=b:27017 term=4 success=true
      - k1.log Observe after.currentTerm=5
