name: openraft
title: logs of openraft
tested: openraft 0.9.25 and 0.10.2
doc: |
  The name of each node, its starts, the terms of its votes, who was elected, and which peers gave no answer.
  The story tells of a node that comes back empty, or in an older term.
enable: |
  RUST_LOG=openraft=info, as text of tracing-subscriber, with one log for each node. A node names itself when it starts
  and when it is elected. Otherwise its name comes from the file.
cannot: |
  The health: a leader need not log that a follower is back, or that it never catches up. That a term was lost: a vote is
  printed before it is stored, so a crash may take it back. Whether an election was legal, since a term may have several
  leaders there. Commits and entries. The JSON of tracing-subscriber is not read.
profile: {selfVoteOnTimeout: true}
envelope:
  regexp: '^(?:.*RaftCore\{id=(?P<server>\d+)[^}]*\}.*?\bopenraft::\S+: |.*?\bopenraft::\S+: )?(?P<message>.*)$'
detect: ['\bopenraft::\w+', 'Engine::handle_vote_req', 'reject vote-request: by last_log_id']
drift: 'openraft::\S+: .*(?:vote is changing from|get_initial_state|startup done)'
lines:
  - pattern: '^get_initial_state:? vote(?:=|: )<?T(?P<term>\d+)-'
    action: Restart
    after: {currentTerm: $term}
    note: process-starts
    text: openraft
    forget: [last]
  - pattern: '^startup begin\D*LeaderId \{ term: 0,'
    why: starts
    note: finds-no-data
  - pattern: '^(?:startup done[:,]|become leader|quit leader) id=(?P<id>\d+)'
    why: the name of the server
    names: {id: $id}
  - pattern: '^id=(?P<id>\d+) (?:becomes|steps down from) leader'
    why: the name of the server
    names: {id: $id}
  - pattern: '^vote is changing from <?T(?P<old>\d+)-N\S+ to <?T(?P<term>\d+)-N(?P<candidate>\d*)\S*:(?P<state>\w*)'
    cases:
      - below: {old: $last} # the line of its start is missing
        why: a term that fell
        note: trouble
        text: 'went back from term ${last} to term ${old}'
        next: openraft logs a term before it stores it, so this proves no fault. Find out whether it crashed just then, or came back with an old copy of its data
        set: {last: $term}
      - when: {state: 'committed|Q', candidate: '\d+'} # a majority has granted this vote
        action: Observe
        before: {currentTerm: $old}
        after: {currentTerm: $term}
        note: leads
        peer: $candidate
        term: $term
        set: {last: $term}
      - action: Observe
        before: {currentTerm: $old}
        after: {currentTerm: $term}
        set: {last: $term}
  - pattern: '(?:handle_vote_req req=|handle vote request: req: )\{vote:<?T\d+-N(?P<asker>\d+)'
    why: votes
    set: {asker: $asker}
  - pattern: 'reject vote-request: by last_log_id: !\(req\.last_log_id\((?:Some\()?T(?P<theirs>\d+)-N?\d+[-.]\d+\)* >= my_last_log_id\((?:Some\()?T(?P<mine>\d+)-'
    source: engine/engine_impl.rs
    why: votes
    note: log-is-older
    peer: $asker
    has: $theirs
    of: $mine
  - pattern: '^error replication to target=(?P<peer>\d+) error=(?:Unreachable|timeout|NetworkError)'
    why: the network
    note: cannot-reach
    peer: $peer
  - pattern: '^(?:while requesting vote|timeout error=.* when Vote ).* target(?:=|: )(?P<peer>\d+)$'
    why: the network
    note: cannot-reach
    peer: $peer
  - pattern: '^id=(?P<id>\d+) target=(?P<peer>\d+) heartbeat failed'
    why: the network
    names: {id: $id}
    note: cannot-reach
    peer: $peer
  - pattern: '^id=\d+ target=(?P<peer>\d+) the target replied after'
    why: the network
    note: reaches
    peer: $peer
tests:
  - lines:
      - 'RaftCore{id=1 cluster=x}:main: openraft::engine: vote is changing from <T9-N2:Q> to <T10-N2:->'
      - 'RaftCore{id=1 cluster=x}:main: openraft::engine: vote is changing from <T2-N2:Q> to <T3-N2:Q>'
    want:
      - 1 Observe before.currentTerm=9 after.currentTerm=10
      - 'ignored: a term that fell · note 1 trouble: went back from term 10 to term 2'
  - lines:
      - 'INFO openraft::engine::engine_impl: startup done: id=1 target_state: Learner'
      - 'INFO openraft::storage::helper: get_initial_state vote=T1-N1:committed last_purged_log_id=None'
      - 'INFO openraft::engine::handler::vote_handler: vote is changing from T1-N1:committed to T2-N3:committed'
      - 'WARN openraft::replication: error replication to target=2 error=timeout after 500ms when AppendEntries 1->2'
      - 'WARN openraft::replication: error replication to target=2 error=seen a higher vote: T2-N3:committed GT mine: T1-N1:committed'
      - 'INFO openraft::engine::handler::vote_handler: vote is changing from term 2 to term 3'
    want:
      - 'ignored: the name of the server'
      - '1 Restart after.currentTerm=1 · note 1 process-starts: openraft'
      - 1 Observe peer=3 term=2 before.currentTerm=1 after.currentTerm=2 restarted · note 1 leads peer=3 term=2
      - 'ignored: the network · note 1 cannot-reach peer=2'
      - 'ignored: not a Raft line'
      - unrecognised
