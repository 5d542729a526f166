name: dqlite
title: "logs of programs on dqlite: MicroK8s, LXD and Incus"
tested: dqlite 1.11
source: dqlite 1.18 (src/raft)
doc: |
  By default: who cannot be reached, who leads or knows no leader, a wiped member, and a log that cannot be read. With the
  trace of its Raft also starts, terms, votes and elections. Then it finds two leaders of a term, two votes of a
  server in a term, and a server that comes back with an older term.
enable: |
  LIBRAFT_TRACE=1 in the environment. Newer versions, which contain their Raft, take LIBDQLITE_TRACE=1.
setting: set LIBRAFT_TRACE=1 and LIBDQLITE_TRACE=1 in the environment of each server
cannot: |
  Entries and commits. By default no line shows an old copy of a disk.
profile: {selfVoteOnTimeout: true, bootstrapTerm: 1}
envelope:
  regexp: '^(?:.*?\bLIB(?:RAFT|DQLITE)\b.*? \S+\.c:\d+ +|[\d/]{10} [\d:]{8} (?P<api>\S+):\d+: [A-Z]+: )?(?P<message>.*)$'
detect: ['attempt \d+: server \S+: ', 'microk8s\.daemon-k8s-dqlite', 'k8s-dqlite\[\d+\]', '[Nn]o available dqlite leader', '[Dd]qlite: attempt', 'raft_start\(\): ', '^LIB(?:RAFT +\d{19} |DQLITE\[\d+\] )']
drift: 'LIB(?:RAFT|DQLITE)\b.* \S+\.c:\d+ .*(?:vote granted|vote_granted|candidate_id|to leader|become leader|current_term: ?\d+ voted_for)'
lines:
  # The Go client, which looks for the leader. Only a leader accepts its connection.
  - pattern: 'attempt \d+: server (?P<peer>\S+): (?:dial|.*(?:refused|timeout|unreachable|no route))'
    why: a member that does not answer
    names: {address: $api}
    note: cannot-reach
    peer: $peer
    forget: [via]
  - pattern: 'attempt \d+: server (?P<peer>\S+): no known leader'
    why: no leader
    names: {address: $api}
    note: trouble
    peer: $peer
    text: 'heard from {peer} that it knows no leader'
  - pattern: 'attempt \d+: server (?P<peer>\S+): connect to reported leader (?P<leader>\S+:\d+)'
    why: who leads, without the term
    names: {address: $api}
    set: {via: $peer, reported: $leader}
  - pattern: 'attempt \d+: server (?P<peer>\S+): connected'
    cases:
      - when: {peer: $via} # it names the server that was asked
        why: who leads, without the term
        note: leads
        peer: $reported
        forget: [via]
      - why: a connection to the leader
        names: {address: $api}
  - pattern: 'attempt \d+: server \S+: reported leader'
    why: no leader
    forget: [via]
  - pattern: '[Nn]o available dqlite leader'
    why: no leader
    note: trouble
    text: found no leader
  # Only an empty folder makes a server join, with a new id. One that repeats its request is refused for its id instead.
  - pattern: 'join cluster: server address already in use'
    why: a member that has lost its data
    names: {address: $api}
    note: starts-empty

  # The trace of Raft
  - pattern: '^starting(?: version:\d+ .*)?$'
    note: process-starts
    text: dqlite
  - pattern: '^old_state: ?\w+ new_state: ?(?:0|UNAVAILABLE)$'
    note: shuts-down
    about: process
  - pattern: '^current_term: ?(?P<term>\d+) (?P<rest>voted_for:.*)'
    cases:
      - when: {term: '0'}
        note: finds-no-data
        lifetime: empties
      - when: {term: '1', rest: 'voted_for: ?0 start_index: ?1 n_entries: ?1'} # it has just founded a cluster
        note: finds-no-data
        lifetime: empties
      - action: Restart
        after: {currentTerm: $term}
  - pattern: '^self elect and convert to leader' # in the term that it has, without an election
    why: the only voter leads
    note: leads
  - pattern: '^become leader for term (?P<term>\d+)'
    why: repeats who leads
    note: leads
    term: $term
  - pattern: '^remote term (?P<term>\d+) is higher than \d+ -> bump local term'
    action: Observe
    after: {currentTerm: $term}
  - pattern: '^self: ?(?P<self>\d+) from: ?(?P<peer>\d+)@(?P<address>\S+) leader_commit: .* term: ?(?P<term>\d+)$'
    action: HandleHeartbeatRequest
    names: {id: $self}
    peerNames: {id: $peer, address: $address}
    message: {from: $peer, term: $term}
  - pattern: '^self: ?(?P<self>\d+) from: ?(?P<peer>\d+)@(?P<address>\S+) candidate_id: ?\d+ disrupt_leader: ?\d last_log_index: ?(?P<index>\d+) last_log_term: ?(?P<logTerm>\d+) pre_vote: ?(?P<pre>\d) term: ?(?P<term>\d+)'
    cases:
      - when: {pre: '0'}
        action: HandleRequestVoteRequest
        names: {id: $self}
        peerNames: {id: $peer, address: $address}
        message: {from: $peer, term: $term, logIndex: $index, logTerm: $logTerm}
        set: {asker: $peer, asked: $term}
      - why: a pre-vote
        names: {id: $self}
        peerNames: {id: $peer, address: $address}
        forget: [asker, asked]
  - pattern: '^vote granted to (?P<candidate>\d+)' # after it is stored
    cases:
      - when: {candidate: $asker}
        action: RespondRequestVote
        message: {to: $candidate, term: $asked, success: "true"}
        after: {currentTerm: $asked, votedFor: $candidate}
        durable: true
        forget: [asker, asked]
      - why: a pre-vote
  - pattern: '^(?:local server has a leader -> reject|.* -> not granting)'
    why: a vote that was refused
    forget: [asker, asked]
  - pattern: '^self: ?(?P<self>\d+) from: ?(?P<peer>\d+)@(?P<address>\S+) term: ?(?P<term>\d+) vote_granted: ?(?P<granted>\d) pre_vote: ?(?P<pre>\d)'
    cases:
      - when: {granted: '1', pre: '2'} # 1 is a pre-vote, and 0 an answer that does not say
        action: HandleRequestVoteResponse
        names: {id: $self}
        peerNames: {id: $peer, address: $address}
        message: {from: $peer, term: $term, success: "true"}
        set: {elected: $term}
      - why: an answer that is not a vote
        forget: [elected]
  - pattern: '^votes quorum reached -> convert to leader'
    action: BecomeLeader
    needs: [elected]
    after: {currentTerm: $elected, role: Leader}
    durable: true
    forget: [elected]
  - pattern: '^self: ?(?P<self>\d+) from: ?(?P<peer>\d+)@(?P<address>\S+) last_log_index: ?\d+ (?P<kind>\w+)'
    cases:
      - when: {kind: last_log_term}
        note: asked-to-lead
        peer: $peer
      - why: replication
        names: {id: $self}
        peerNames: {id: $peer, address: $address}
  - pattern: '^convert to candidate and start new election'
    why: an election is due
    note: loses-leader
  - pattern: '^unable to contact majority of cluster -> step down'
    note: quorum-lost
  - pattern: '^failed to send append entries to server (?P<peer>\d+): '
    note: cannot-reach
    peer: $peer
tests:
  - file: k1.log
    lines:
      - '2024-03-09T10:00:00Z | WARN  | attempt 7: server 10.0.0.1:9001: no known leader'
      - '2024-03-09T10:00:00Z | WARN  | attempt 7: server 10.0.0.3:9001: dial: dial tcp 10.0.0.3:9001: connect: connection refused'
      - 'Mar 09 10:00:01 h1 microk8s.daemon-k8s-dqlite[7]: time="2024-03-09T10:00:01Z" level=error msg="no available dqlite leader server found"'
      - 'Mar 09 10:00:01 h1 systemd[1]: Started Service for snap application microk8s.daemon-k8s-dqlite.'
      - 'Mar 09 10:00:02 h1 microk8s.daemon-k8s-dqlite[7]: level=fatal msg="start node: raft_start(): io: closed segment 1-9 is past last snapshot 3-4-5"'
    want:
      - 'ignored: no leader · note k1.log trouble peer=10.0.0.1:9001: heard from {peer} that it knows no leader'
      - 'ignored: a member that does not answer · note k1.log cannot-reach peer=10.0.0.3:9001'
      - 'ignored: no leader · note k1.log trouble: found no leader'
      - 'ignored: not a Raft line'
      - sentinel
  - file: k1.log
    lines:
      - 'LIBRAFT   1798241560280057121 src/start.c:151 current_term:1 voted_for:0 start_index:1 n_entries:28'
      - 'LIBRAFT   1798241561707917924 src/recv_request_vote.c:32 self:7 from:8@10.0.0.2:9000 candidate_id:8 disrupt_leader:0 last_log_index:28 last_log_term:1 pre_vote:1 term:2'
      - 'LIBRAFT   1798241561707954292 src/election.c:280 vote granted to 8'
      - 'LIBDQLITE[000007] 2026-01-09T10:00:01.724613689 000009 DEBUG   recvRequestVote      src/raft/recv_request_vote.c:31  self: 7 from: 8@10.0.0.2:9000 candidate_id: 8 disrupt_leader: 0 last_log_index: 28 last_log_term: 1 pre_vote: 0 term: 2'
      - 'LIBRAFT   1798241561748665620 src/election.c:280 vote granted to 8'
      - 'LIBRAFT   1798241561748665621 src/election.c:280 a vote granted twice'
    want:
      - k1.log Restart after.currentTerm=1
      - 'ignored: a pre-vote'
      - 'ignored: a pre-vote'
      - k1.log HandleRequestVoteRequest from=8 to=k1.log term=2 logIndex=28 logTerm=1
      - k1.log RespondRequestVote from=k1.log to=8 term=2 success=true after.currentTerm=2 after.votedFor=8 durable
      - unrecognised
