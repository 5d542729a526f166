name: dqlite
title: "logs of programs on dqlite: MicroK8s, LXD and Incus"
doc: |
  Who cannot be reached, who knows no leader, and a log that cannot be read at a start. This only feeds the story of
  an incident.
enable: |
  Nothing. The Go client of dqlite prints why it finds no leader.
cannot: |
  Terms, votes, entries and commits: the raft of dqlite prints none of them at its default level.
envelope: {mark: 'attempt '}
detect: ['attempt \d+: server \S+: ', 'microk8s\.daemon-k8s-dqlite', 'k8s-dqlite\[\d+\]', '[Nn]o available dqlite leader', '[Dd]qlite: attempt', 'raft_start\(\): ']
lines:
  - pattern: 'attempt \d+: server (?P<peer>\S+): (?:dial|.*(?:refused|timeout|unreachable|no route))'
    why: a member that does not answer
    note: cannot-reach
    peer: $peer
  - pattern: 'attempt \d+: server (?P<peer>\S+): no known leader'
    why: no leader
    note: trouble
    peer: $peer
    text: 'heard from {peer} that it knows no leader'
  - pattern: '[Nn]o available dqlite leader'
    why: no leader
    note: trouble
    text: found no leader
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
