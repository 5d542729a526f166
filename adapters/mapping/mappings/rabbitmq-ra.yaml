name: rabbitmq-ra
title: "logs of RabbitMQ: quorum queues and the metadata store"
tested: RabbitMQ 4.2
source: ra 3.1 (ra_server.erl, ra_server_proc.erl)
doc: |
  Elections and granted votes of each quorum queue and of the metadata store, starts and stops, and lost nodes.
  It finds two leaders of a term, two votes of a node in a term, and a node that comes back with an older term.
enable: |
  Nothing; level info is the default.
cannot: |
  Entries and commits, and streams. A queue that is deleted and declared again continues as a new group, such as "#2".
  Do not filter the logs: without the lines about the deletion, such a queue may look like an old copy of a disk.
  A second leader of term 1 is taken for that of a new queue, unless it has voted in the first election.
profile: {selfVoteOnTimeout: true}
envelope:
  regexp: '^(?:.*?\[\w+ *\] (?P<pid><[\d.]+>) )?(?:(?P<group>queue ''[^'']*'' in vhost ''[^'']*''|RabbitMQ metadata store):? )?(?P<message>.*)$'
detect:
  - "(?:queue '[^']*' in vhost '[^']*'|RabbitMQ metadata store): (?:follower|leader|Leader|candidate|detected a new leader|granting|declining|election called|vote granted|pre.vote|term mismatch)"
  - 'Quorum queue recovery: '
  - '<[\d.]+> +(?:starting Ra system: |Starting RabbitMQ \d|rabbit on node )'
drift: "(?:' in vhost '[^']*'|RabbitMQ metadata store):? .*(?:\\bvot(?:e|ing)|election|candidate|leader|\\bterm\\b)"
lines:
  # The node
  - pattern: '^Logging: configured log handlers are now ACTIVE'
    note: process-starts
    text: RabbitMQ
  - pattern: '^SIGTERM received - shutting down'
    note: shuts-down
    about: process
    text: SIGTERM
  - pattern: '^RabbitMQ is asked to stop'
    note: shuts-down
    about: process
  - pattern: '^Successfully stopped RabbitMQ and its dependencies'
    note: stopped
    about: process
  - pattern: '^(?:BOOT FAILED|Application rabbit exited with reason: (?P<error>[^s].{0,120}))'
    note: dies
    text: $error
  # The folder has the node's name, and is printed before the first election. The banner comes after it.
  - pattern: '^starting Ra system: \w+ in directory: .*/(?:coordination|quorum)/(?P<node>[^/\s]+@[^/\s]+)$|^ node +: (?P<node>\S+@\S+)$'
    why: the name of the node
    names: {id: $node}
  - pattern: '^DB: virgin node -> run peer discovery'
    note: finds-no-data
  - pattern: "^Quorum queue recovery: configured member of (?P<group>queue '[^']*' in vhost '[^']*') was not found"
    note: trouble # only this queue is affected, so the node was not wiped
    text: 'began a new log of ${group}: the old one is lost, or the node was down when the queue was made'

  # Other nodes
  - pattern: "^node '?(?P<peer>[^'\\s]+)'? down: "
    note: cannot-reach
    about: process
    peer: $peer
  - pattern: "^node '?(?P<peer>[^'\\s]+)'? up$"
    note: reaches
    peer: $peer
  - pattern: '^rabbit on node \S+ (?:up|down)$'
    why: other nodes
    keep: {clustered: 'yes'}
  - pattern: "^Khepri clustering: Node '?(?P<peer>[^'\\s]+)'? successfully added to cluster"
    note: adds
    peer: $peer
    keep: {clustered: 'yes'}

  # Each new node leads a metadata store of its own, and deletes it to join the others. So the store's elections count
  # only once the log has shown another node.
  - pattern: '^Deleting server rabbitmq_metadata and its data directory'
    cases:
      - when: {clustered: 'yes'}
        why: the metadata store is reset
        group: RabbitMQ metadata store
        lifetime: dissolves
        forget: [clustered]
      - why: the metadata store of a single node
  - pattern: '^(?P<from>\w+) -> (?P<to>\w+) in term: (?P<term>\d+) '
    cases:
      - when: {group: RabbitMQ metadata store, clustered: 'yes', from: candidate, term: '1'}
        why: the metadata store is reset
        lifetime: dissolves
        forget: [clustered]
      - when: {group: RabbitMQ metadata store}
        unless: {clustered: 'yes'}
        why: the metadata store of a single node
      - when: {from: candidate, to: leader, term: '1'}
        unless: {pid: $voter} # a process that has voted for another is of the old queue
        action: BecomeLeader
        lifetime: founds
        after: {currentTerm: $term, role: Leader}
        durable: true
      - when: {from: candidate, to: leader}
        action: BecomeLeader
        after: {currentTerm: $term, role: Leader, votedFor: $server}
        durable: true
      - when: {from: leader, to: follower}
        action: BecomeFollower
        after: {currentTerm: $term, role: Follower}
        durable: true
      # The other changes are printed at level debug. A member that is added anew begins with term 0.
      - when: {from: recovered, to: follower}
        unless: {term: '0'}
        action: Restart
        after: {currentTerm: $term}
      - when: {to: candidate}
        unless: {term: '1'}
        action: Timeout
        after: {currentTerm: $term, role: Candidate}
        durable: true
      - why: a state that Raft does not have, or a pre-vote
  - pattern: "^terminating with reason 'delete'"
    cases:
      - when: {group: 'queue .*'}
        why: a member is deleted
        lifetime: dissolves
      - why: a member is deleted

  # The term is on disk before a vote is printed, the vote itself only afterwards. So a vote is certain once the same
  # process goes on.
  - pattern: "^granting vote for \\{[^,]+,'?(?P<candidate>[^}']+)'?\\} with last (?:indexterm|\\{index, term\\}) \\{(?P<index>\\d+),(?P<logTerm>\\d+)\\} for term (?P<term>\\d+)"
    cases:
      - when: {pid: $voter, term: $votedIn}
        action: RespondRequestVote
        before: {currentTerm: $term, votedFor: $voted}
        message: {to: $candidate, term: $term, success: "true", logIndex: $index, logTerm: $logTerm}
      - when: {term: '1', index: '0'}
        action: RespondRequestVote
        lifetime: founds
        message: {to: $candidate, term: $term, success: "true", logIndex: $index, logTerm: $logTerm}
        set: {voter: $pid, votedIn: $term, voted: $candidate}
      - action: RespondRequestVote
        after: {currentTerm: $term}
        durable: true
        message: {to: $candidate, term: $term, success: "true", logIndex: $index, logTerm: $logTerm}
        set: {voter: $pid, votedIn: $term, voted: $candidate}
        keep: {clustered: 'yes'}
  # A follower prints this again for the leader that it has just lost, even in the next term. So only its own term is
  # certain, and the story hears only of a leader that differs from the last one.
  - pattern: "^detected a new leader \\{[^,]+,'?(?P<leader>[^}']+)'?\\} in term (?P<term>\\d+)"
    cases:
      - when: {term: '1', pid: $follower}
        why: repeats who leads
      - when: {term: '1'}
        action: Observe
        lifetime: founds
        after: {currentTerm: $term}
        note: leads
        peer: $leader
        term: $term
        set: {follower: $pid, followed: $leader}
      - when: {pid: $voter, term: $votedIn, leader: $voted}
        unless: {leader: $followed}
        action: Observe
        after: {currentTerm: $term, votedFor: $voted}
        durable: true
        note: leads
        peer: $leader
        term: $term
        set: {followed: $leader}
      - when: {pid: $voter, term: $votedIn}
        action: Observe
        after: {currentTerm: $term, votedFor: $voted}
        durable: true
        set: {followed: $leader}
      - when: {followed: '.+'}
        unless: {leader: $followed}
        action: Observe
        after: {currentTerm: $term}
        durable: true
        note: leads
        peer: $leader
        term: $term
        set: {followed: $leader}
        keep: {clustered: 'yes'}
      - action: Observe
        after: {currentTerm: $term}
        durable: true
        set: {followed: $leader}
        keep: {clustered: 'yes'}

  - pattern: '^(?:Leader monitor down with|Leader node \S+ may be down)'
    note: loses-leader
  - pattern: "^leader saw \\w+ from \\{[^,]+,'?(?P<peer>[^}']+)'?\\} for term (?P<term>\\d+),? abdicates"
    why: a step down
    note: hears-newer
    peer: $peer
    keep: {clustered: 'yes'}
  - pattern: "^declining (?:pre-)?vote (?:for|to) \\{[^,]+,'?(?P<candidate>[^}']+)'?\\} for term (?P<term>\\d+)"
    why: a vote that was refused
    note: refuses
    peer: $candidate
    term: $term
  - pattern: "^transfer leadership to \\{[^,]+,'?(?P<peer>[^}']+)'?\\} requested"
    note: hands-over
    peer: $peer
  - pattern: '^Forcing cluster change'
    note: forced
    text: the other members were dropped by force
  - pattern: '^leader not in new cluster - goodbye'
    note: removes
  - pattern: "^leader saw peer with last_index \\[(?P<has>\\d+) in \\d+\\] lower than recorded match index \\[(?P<of>\\d+)\\]"
    note: trouble
    has: $has
    of: $of
    text: 'saw a follower whose log ends at entry {has}, although it had acknowledged {of}'
  - pattern: '^term mismatch - follower had entry at (?P<index>\d+) '
    note: says
    text: 'had another entry ${index} than the leader, and asked for earlier entries'
  - pattern: '^(?:(?:pre_vote )?election (?:called for|triggered)|vote granted for term|pre_vote granted|(?:granting|declining) pre-vote|follower (?:ignored \w+, non-voter|request_vote_rpc for)|candidate \w+ with higher term|is not new, setting election timeout)'
    why: an election, before its result
  - pattern: '^(?:follower (?:did not have entry|got append_entries_rpc|receiving snapshot)|setting last index|resetting last index|leader (?:received last_index|saw \w+ (?:for|from) unknown)|(?:receive|install|begin_accept|receiving)[_ ]snapshot|recover(?:y|ing) )'
    why: replication
  - pattern: '^(?:await_condition - Leader|Leader node \S+ is back up|(?:follower )?leader ca(?:ll|st) - |follower received leader command|transfer leadership requested|command .* NOT appended to log|terminating (?:with|leader|follower) |updating leader record|rabbit_fifo_client |Will start up to \d+ replicas|(?:local )?Khepri-based RabbitMQ metadata store |(?:\w+: )?(?:follower )?(?:applying|committing|enabling|reverting) (?:ra )?cluster change)'
    why: requests and members
tests:
  - file: k1.log
    lines:
      - "2026-06-01 10:00:00.000000+00:00 [info] <0.9.0>  node           : rabbit@c"
      - "2026-06-01 10:00:00.000000+00:00 [info] <0.9.0> queue 'jobs' in vhost '/': detected a new leader {'%2F_jobs',rabbit@b} in term 3"
      - "2026-06-01 10:00:00.000000+00:00 [info] <0.9.0> queue 'jobs' in vhost '/': granting vote for {'%2F_jobs',rabbit@a} with last {index, term} {12,3} for term 4 previous term was 3"
      - "2026-06-01 10:00:00.000000+00:00 [info] <0.9.0> queue 'jobs' in vhost '/': detected a new leader {'%2F_jobs',rabbit@b} in term 4"
      - "2026-06-01 10:00:00.000000+00:00 [info] <0.9.0> queue 'jobs' in vhost '/': detected a new leader {'%2F_jobs',rabbit@a} in term 4"
      - "2026-06-01 10:00:00.000000+00:00 [info] <0.9.0> queue 'jobs' in vhost '/': granting vote for {'%2F_jobs',rabbit@b} with last indexterm {12,3} for term 4 previous term was 4"
      - "2026-06-01 10:00:00.000000+00:00 [info] <0.9.0> queue 'jobs' in vhost '/': casting a vote for {'%2F_jobs',rabbit@b}"
      - "2026-06-01 10:00:00.000000+00:00 [info] <0.9.0> queue 'jobs' in vhost '/': delivery_limit not set, defaulting to 20"
      - "2026-06-01 10:00:00.000000+00:00 [error] <0.9.0> queue 'jobs' in vhost '/': leader saw append_entries_rpc for same term 4 this should not happen!"
    want:
      - 'ignored: the name of the node'
      - "[queue 'jobs' in vhost '/'] k1.log Observe after.currentTerm=3 durable"
      - "[queue 'jobs' in vhost '/'] k1.log RespondRequestVote from=k1.log to=rabbit@a term=4 logIndex=12 logTerm=3 success=true after.currentTerm=4 durable"
      - "[queue 'jobs' in vhost '/'] k1.log Observe after.currentTerm=4 after.votedFor=rabbit@a durable"
      - "[queue 'jobs' in vhost '/'] k1.log Observe peer=rabbit@a term=4 after.currentTerm=4 after.votedFor=rabbit@a durable · note k1.log leads peer=rabbit@a term=4"
      - "[queue 'jobs' in vhost '/'] k1.log RespondRequestVote from=k1.log to=rabbit@b term=4 logIndex=12 logTerm=3 success=true before.currentTerm=4 before.votedFor=rabbit@a"
      - unrecognised
      - 'ignored: not a Raft line'
      - sentinel
  - file: k1.log # a queue that is declared again, and a node that joins
    lines:
      - "2026-06-01 10:00:00.000000+00:00 [notice] <0.8.0> queue 'jobs' in vhost '/': candidate -> leader in term: 2 machine version: 7, last applied 9"
      - "2026-06-01 10:00:00.000000+00:00 [notice] <0.8.0> queue 'jobs' in vhost '/': terminating with reason 'delete'"
      - "2026-06-01 10:00:00.000000+00:00 [notice] <0.9.0> queue 'jobs' in vhost '/': candidate -> leader in term: 1 machine version: 7, last applied 0"
      - "2026-06-01 10:00:00.000000+00:00 [notice] <0.7.0> RabbitMQ metadata store: candidate -> leader in term: 2 machine version: 2, last applied 17"
      - "2026-06-01 10:00:00.000000+00:00 [info] <0.6.0> rabbit on node rabbit@a up"
      - "2026-06-01 10:00:00.000000+00:00 [notice] <0.7.0> RabbitMQ metadata store: candidate -> leader in term: 2 machine version: 2, last applied 94"
      - "2026-06-01 10:00:09.000000+00:00 [notice] <0.5.0> Logging: configured log handlers are now ACTIVE"
      - "2026-06-01 10:00:09.000000+00:00 [info] <0.7.0> RabbitMQ metadata store: detected a new leader {rabbitmq_metadata,rabbit@a} in term 3"
    want:
      - "[queue 'jobs' in vhost '/'] k1.log BecomeLeader after.role=Leader after.currentTerm=2 after.votedFor=k1.log durable"
      - 'ignored: a member is deleted'
      - "[queue 'jobs' in vhost '/' #2] k1.log BecomeLeader after.role=Leader after.currentTerm=1 durable"
      - 'ignored: the metadata store of a single node'
      - 'ignored: other nodes'
      - '[RabbitMQ metadata store] k1.log BecomeLeader after.role=Leader after.currentTerm=2 after.votedFor=k1.log durable'
      - 'ignored: process-starts · note none process-starts: RabbitMQ'
      - '[RabbitMQ metadata store] k1.log Observe after.currentTerm=3 durable restarted'
  - file: k1.log # a second leader of term 1, in the process that has voted for the first
    lines:
      - "2026-12-01 10:00:00.000001+00:00 [info] <0.587.0> queue 'q' in vhost '/': granting vote for {'%2F_q','r@k2'} with last {index, term} {0,0} for term 1 previous term was 0"
      - "2026-12-01 10:00:00.000002+00:00 [notice] <0.587.0> queue 'q' in vhost '/': candidate -> leader in term: 1 machine version: 7"
    want:
      - "[queue 'q' in vhost '/'] k1.log RespondRequestVote from=k1.log to=r@k2 term=1 logIndex=0 logTerm=0 success=true"
      - "[queue 'q' in vhost '/'] k1.log BecomeLeader after.role=Leader after.currentTerm=1 after.votedFor=k1.log durable"
