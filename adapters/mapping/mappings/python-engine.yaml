name: python-engine
title: printed lines of a small Raft engine in Python
tested: the two runs in samples/python-engine
doc: |
  Votes, the leader of a term, and what is applied with its contents. It finds two votes of a node in a term, two
  leaders of a term, nodes that apply different things at one index.
enable: |
  Nothing; the engine prints it. Keep the output of one run in a file.
cannot: |
  Messages, terms of entries, and restarts. So do not put two runs into one file.
shows: [apply, contents]
profile: {selfVoteOnTimeout: true}
envelope:
  regexp: '^(?P<message>(?:\[?Node |\*\*\* |State Machine ).*)$'
  mark: "Node "
detect:
  - '^\[Node \S+\] Voted FOR \S+ in Term \d+'
  - '^\*\*\* \S+ ELECTED LEADER for Term \d+'
  - '^\[Node \S+\] Applied .*@ Index \d+'
drift: 'Voted|ELECTED'
lines:
  - pattern: '^\[Node (?P<server>[^\]\s]+)\] Voted FOR (?P<candidate>\S+) in Term (?P<term>\d+)'
    action: RespondRequestVote
    message: {to: $candidate, term: $term, success: "true"}
    after: {currentTerm: $term, votedFor: $candidate}
    durable: true # within a run, of which the output is one
  - pattern: '^\*\*\* (?P<server>\S+) ELECTED LEADER for Term (?P<term>\d+)'
    action: BecomeLeader
    after: {currentTerm: $term, role: Leader}
  - pattern: '^\[Node (?P<server>[^\]\s]+)\] Applied (?P<contents>.*) to State Machine @ Index (?P<index>\d+)'
    action: Apply
    entry: {index: $index, contents: $contents}
ignore:
  what was read back at the end: '^(?:Node \S+ State: |State Machine Invariant Check)'
tests:
  - lines:
      - '[Node b] Voted FOR a in Term 4'
      - '*** a ELECTED LEADER for Term 4 with 2/3 votes ***'
      - '[Node a] Applied colour=blue to State Machine @ Index 7'
      - "Node a State: {'colour': 'blue'}"
      - '[Node b] sleeps'
    want:
      - b RespondRequestVote from=b to=a term=4 success=true after.currentTerm=4 after.votedFor=a durable
      - a BecomeLeader after.role=Leader after.currentTerm=4
      - a Apply index=7 entry=7
      - 'ignored: what was read back at the end'
      - unrecognised
