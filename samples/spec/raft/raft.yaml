# Binds the log of any Raft implementation that tracecheck reads to a specification like Diego
# Ongaro's raft.tla (github.com/ongardie/raft.tla), which has the same names for its actions.
#
#   tracecheck check --spec raft.tla -m raft.yaml trace.ndjson
spec: raft.tla
decoded: true # the $names are those of `tracecheck decode`
network: messages
event: $action
kind: $action
constants:
  # A candidate asks all members, so these are all.
  Server: all $server $message.from $message.to
  Value: '{"value"}'
  Nil: '"none"'
  Follower: '"Follower"'
  Candidate: '"Candidate"'
  Leader: '"Leader"'

# A log may begin with servers that have entries already.
begin:
  server: $server
  lines: [Restart, BecomeFollower, ApplyConfiguration, Observe]
  set:
    - 'commitIndex[$server] = IF Known($after.commitIndex) THEN $after.commitIndex ELSE $before.commitIndex'
    - 'log[$server] = [j \in 1..(IF Known($after.lastLogIndex) THEN $after.lastLogIndex ELSE $before.lastLogIndex) |-> [term |-> 1, value |-> "value"]]'

# A line shows what was before its step or what is after it, and only what it really says.
shows:
  - currentTerm[$server] = $before.currentTerm
  - state[$server] = $before.role
  - Len(log[$server]) = $before.lastLogIndex
  - currentTerm[$server] = $after.currentTerm
  - state[$server] = $after.role
  - Len(log[$server]) = $after.lastLogIndex
  - state[$server] = Leader => commitIndex[$server] = $after.commitIndex
hides: [Restart, ClientRequest, Timeout] # these show the state of another moment

message: m.msource = $message.from /\ m.mdest = $message.to /\ m.mterm = $message.term
messages:
  HandleRequestVoteRequest: m.mtype = RequestVoteRequest /\ m.mlastLogIndex = $message.lastLogIndex /\ m.mlastLogTerm = $message.lastLogTerm
  RespondRequestVote HandleRequestVoteResponse: m.mtype = RequestVoteResponse /\ m.mvoteGranted = $message.voteGranted
  HandleAppendEntriesRequest: m.mtype = AppendEntriesRequest /\ m.mprevLogIndex = $message.prevLogIndex /\ m.mprevLogTerm = $message.prevLogTerm /\ Len(m.mentries) = $message.entries
  RespondAppendEntries HandleAppendEntriesResponse: m.mtype = AppendEntriesResponse /\ m.msuccess = $message.success /\ (~$message.success \/ m.mmatchIndex = $message.matchIndex)

steps:
  Restart: Restart($server)
  Timeout: Timeout($server)
  BecomeLeader: BecomeLeader($server)
  ClientRequest: ClientRequest($server, _)
  AdvanceCommitIndex: AdvanceCommitIndex($server)
  RequestVote: RequestVote($server, $message.to)
  AppendEntries: AppendEntries($server, $message.to)
  RespondRequestVote:
    # Its own vote.
    - $message.to = $server: RequestVote($server, $server); HandleRequestVoteRequest($server, $server, _)
    - sent messages
  RespondAppendEntries:
    # A leader counts itself without a message.
    - $message.to = $server: '-'
    - sent messages
  HandleAppendEntriesResponse:
    - $message.from = $server: '-'
    - Receive(m)
  HandleRequestVoteRequest HandleRequestVoteResponse HandleAppendEntriesRequest: Receive(m)

  # A message has already made it a follower, and the other events change nothing here.
  BecomeFollower Observe ApplyConfiguration Apply Heartbeat HandleHeartbeatRequest RespondHeartbeat HandleHeartbeatResponse TakeSnapshot CompactLog: '-'
