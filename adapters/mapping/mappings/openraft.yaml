name: openraft
title: logs of openraft, with the span that names the node
source: openraft 0.9 and 0.10
doc: |
  The terms of a node's votes. The story tells of a term that is below an earlier one of the node.
enable: |
  Level info of openraft, as text of tracing-subscriber. The span that names the node has level debug:
  RUST_LOG=openraft=info,openraft::raft=debug. Without it, each file counts as one node.
cannot: |
  That a term was lost: a vote is printed before it is stored, so a crash may take it back. Who leads: a vote is (term, node, committed) and several leaders of a term can be legal there. Commits, entries
  and answers, whose wording changes with each release; the JSON of tracing-subscriber is not read.
profile: {selfVoteOnTimeout: true}
envelope:
  regexp: '^(?:.*RaftCore\{id=(?P<server>\d+)[^}]*\}.*?\bopenraft::(?P<module>\S+): |.*?\bopenraft::\S+: )?(?P<message>.*)$'
  mark: 'openraft::'
detect: ['\bopenraft::\w+', 'Engine::handle_vote_req', 'reject vote-request: by last_log_id']
drift: 'openraft::\S+: .*(?:vote is changing|vote-request|become leader)'
lines:
  - pattern: '^vote is changing from <?T(?P<old>\d+)-N\S+ to <?T(?P<term>\d+)-N'
    source: engine/handler/vote_handler/mod.rs
    cases:
      - below: {old: $last}
        why: a term that fell
        note: trouble
        text: 'went back from term ${last} to term ${old}'
        next: openraft logs a term before it stores it, so this proves no fault. Find out whether it crashed just then, or came back with an old copy of its data
        set: {last: $term}
      - action: Observe
        before: {currentTerm: $old}
        after: {currentTerm: $term}
        set: {last: $term}
  - pattern: '(?:handle_vote_req req=|handle vote request: req: )\{vote:<?T\d+-N(?P<asker>\d+)'
    source: engine/engine_impl.rs
    why: votes
    set: {asker: $asker}
  - pattern: 'reject vote-request: by last_log_id: !\(req\.last_log_id\((?:Some\()?T(?P<theirs>\d+)-N?\d+[-.](?P<i>\d+)\)* >= my_last_log_id\((?:Some\()?T(?P<mine>\d+)-'
    source: engine/engine_impl.rs
    why: votes
    note: log-is-older
    peer: $asker
    has: $theirs
    of: $mine
  - pattern: '^become leader: node-\d+, my vote: <?T(?P<term>\d+)-'
    source: engine/handler/vote_handler/mod.rs
    why: who leads
    note: says
    text: 'became leader in term ${term}'
  - pattern: '^(?:reject vote-request: |vote is changing to\b)'
    source: engine/engine_impl.rs
    why: votes
ignore:
  replication: '^(?:append_entries |update_conflicting|update_matching|AppendEntries|truncate|purge)'
  votes: '^(?:received RaftMsg::RequestVote|handle vote request|(?:\S+: )?new candidate|received Notification::HigherVote)'
tests:
  - lines:
      - 'RaftCore{id=1 cluster=x}:main: openraft::engine: vote is changing from <T9-N2:Q> to <T10-N2:Q>'
      - 'RaftCore{id=1 cluster=x}:main: openraft::engine: vote is changing from <T2-N2:Q> to <T3-N2:Q>'
    want:
      - 1 Observe before.currentTerm=9 after.currentTerm=10
      - 'ignored: a term that fell · note 1 trouble: went back from term 10 to term 2'
  - lines:
      - |-
        RaftCore{id=5 cluster=x}:main: openraft::engine: vote is changing from T3-N4:committed to T4-N5:committed
      - |-
        RaftCore{id=5 cluster=x}:replication{id=5 target=6}: openraft::replication: append_entries res: Ok(Ok(Success))
      - |-
        RaftCore{id=5 cluster=x}:main: openraft::core: tick
    want:
      - 5 Observe before.currentTerm=3 after.currentTerm=4
      - 'ignored: replication'
      - unrecognised
