name: rabbitmq-ra
title: "logs of RabbitMQ: the quorum queues of ra"
doc: |
  Granted votes and who leads a term, for each process of a queue. It finds two leaders of a
  term that one process has met.
enable: |
  Level info, which is the default, is enough; log.file.level = debug in rabbitmq.conf adds pre-votes.
cannot: |
  Two votes in a term: a vote is logged before it is on disk, and a process number may be reused
  after a restart. Commits and entries, and anything across processes of a queue: a queue may be deleted and created
  again under the same name, so a process is a group of its own. A line names its queue, and not its node.
profile: {selfVoteOnTimeout: true}
envelope:
  regexp: "^\\d{4}-\\d\\d-\\d\\d [^\\[]+\\[\\w+\\] (?P<pid><[\\d.]+>) queue '(?P<queue>[^']*)' in vhost '(?P<vhost>[^']*)': (?P<message>.*)$"
  mark: "queue '"
detect: ["queue '[^']*' in vhost '[^']*': (follower|leader|candidate|detected a new leader|granting vote|declining|election called|vote granted|pre.vote|term mismatch|declining)", 'Quorum queue recovery: ']
lines:
  - pattern: "^granting vote for \\{'?(?P<q>[^,']+)'?,'?(?P<candidate>[^}']+)'?\\} with last indexterm \\{(?P<index>\\d+),(?P<logTerm>\\d+)\\} for term (?P<term>\\d+)"
    action: RespondRequestVote
    group: '${vhost} ${queue} ${pid}'
    message: {to: $candidate, term: $term, success: "true", logIndex: $index, logTerm: $logTerm}
  - pattern: "^detected a new leader \\{'?(?P<q>[^,']+)'?,'?(?P<leader>[^}']+)'?\\} in term (?P<term>\\d+)"
    action: HandleHeartbeatRequest
    group: '${vhost} ${queue} ${pid}'
    message: {from: $leader, term: $term}
  - pattern: "^leader saw \\w+ from \\{'?(?P<q>[^,']+)'?,'?(?P<peer>[^}']+)'?\\} for term (?P<term>\\d+) abdicates"
    why: a step down
    group: '${vhost} ${queue} ${pid}'
    note: hears-newer
    peer: $peer
  - pattern: "^declining (?:pre-)?vote for \\{'?(?P<q>[^,']+)'?,'?(?P<candidate>[^}']+)'?\\} for term (?P<term>\\d+)"
    why: a vote that was refused
    group: '${vhost} ${queue} ${pid}'
    note: refuses
    peer: $candidate
    term: $term
  - pattern: "^election called for in term (?P<term>\\d+)"
    why: an election
    group: '${vhost} ${queue} ${pid}'
    note: campaigns
    term: $term
  - pattern: "^(?:follower did not have entry at (?P<index>\\d+)|term mismatch - follower had entry at (?P<index>\\d+) with term \\d+ but not with term \\d+)"
    why: probing of logs
    group: '${vhost} ${queue} ${pid}'
    note: trouble
    text: 'lacks entry ${index}, and asked the leader for earlier entries'
ignore:
  an election: '^(?:election called for|vote granted for term|pre.vote|pre_vote|granting pre.vote)'
  a vote that was refused: '^declining '
  probing of logs: '^(?:follower did not have entry|setting last index to|follower with last index)'
  a step down: 'abdicates term'
  configuration: '^committing ra cluster change'
  states: '^(?:(follower|candidate|leader|pre_vote|await_condition|recover\w*) ->|terminating|recovery)'
tests:
  - file: k1.log
    lines:
      - "2024-06-01 10:00:00.000000+00:00 [debug] <0.9.0> queue 'jobs' in vhost '/': granting vote for {'%2F_jobs',rabbit@a} with last indexterm {12,3} for term 4 previous term was 3"
      - "2024-06-01 10:00:00.000000+00:00 [info] <0.9.0> queue 'jobs' in vhost '/': detected a new leader {'%2F_jobs',rabbit@a} in term 4"
      - "2024-06-01 10:00:00.000000+00:00 [info] <0.9.0> queue 'jobs' in vhost '/': leader saw request_vote_rpc from {'%2F_jobs',rabbit@b} for term 5 abdicates term: 4!"
      - "2024-06-01 10:00:00.000000+00:00 [debug] <0.9.0> queue 'jobs' in vhost '/': granting pre-vote for {'%2F_jobs',rabbit@b} machine version (their:ours:effective) 3:3:3 with last indexterm {12,3} for term 5 previous term 4"
      - "2024-06-01 10:00:00.000000+00:00 [error] <0.9.0> queue 'jobs' in vhost '/': leader saw append_entries_rpc for same term 4 this should not happen!"
    want:
      - '[/ jobs <0.9.0>] k1.log RespondRequestVote from=k1.log to=rabbit@a term=4 logIndex=12 logTerm=3 success=true'
      - '[/ jobs <0.9.0>] k1.log HandleHeartbeatRequest from=rabbit@a to=k1.log term=4'
      - 'ignored: a step down · note k1.log hears-newer peer=rabbit@b'
      - 'ignored: an election'
      - sentinel
