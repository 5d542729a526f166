# Binds the trace that etcd's raft library writes (build tag with_tla) to the specification of
# the same library, tla/etcdraft.tla of go.etcd.io/raft/v3.
#
#   tracecheck check --spec etcdraft.tla -m etcdraft.yaml trace.ndjson
spec: etcdraft.tla
next: NextDynamic # with changes of the members
network: messages
event: $event.name
kind: $event.msg.type
constants:
  Server: $event.nid $event.msg.to $event.prop.cc.changes.0.nid
  InitServer: '{}'
  Nil: '"0"'
  Follower: '"StateFollower"'
  Candidate: '"StateCandidate"'
  Leader: '"StateLeader"'

# A trace begins with servers that have members and entries already.
begin:
  server: $event.nid
  lines: [InitState, BecomeFollower, ApplyConfChange]
  set:
    - 'config[$event.nid] = [jointConfig |-> <<ToSet(IF Known($event.prop.cc.newconf) THEN $event.prop.cc.newconf ELSE $event.conf.0), {}>>, learners |-> {}]'
    - 'log[$event.nid] = [j \in 1..$event.log |-> [term |-> 1, type |-> ConfigEntry, value |-> [newconf |-> config[$event.nid].jointConfig[1], learners |-> {}]]]'
    - 'durableState[$event.nid] = [currentTerm |-> currentTerm[$event.nid], votedFor |-> votedFor[$event.nid], log |-> Len(log[$event.nid]), commitIndex |-> commitIndex[$event.nid], config |-> config[$event.nid]]'

# Every line shows the state after a step, or before a message is handled.
shows:
  - currentTerm[$event.nid] = $event.state.term
  - state[$event.nid] = $event.role
  - votedFor[$event.nid] = $event.state.vote
  - Len(log[$event.nid]) = $event.log
  - commitIndex[$event.nid] = $event.state.commit
hides: [InitState, Replicate, ChangeConf, ApplyConfChange, Ready] # these show the state of another moment

message: m.msource = $event.msg.from /\ m.mdest = $event.msg.to /\ m.mterm = $event.msg.term
messages:
  MsgApp: m.mtype = AppendEntriesRequest /\ m.msubtype = "app" /\ m.mprevLogIndex = $event.msg.index /\ m.mprevLogTerm = $event.msg.logTerm /\ m.mcommitIndex = $event.msg.commit /\ Len(m.mentries) = $event.msg.entries
  MsgHeartbeat: m.mtype = AppendEntriesRequest /\ m.msubtype = "heartbeat" /\ m.mcommitIndex = $event.msg.commit
  MsgSnap: m.mtype = AppendEntriesRequest /\ m.msubtype = "snapshot" /\ Len(m.mentries) = $event.msg.entries
  MsgAppResp: m.mtype = AppendEntriesResponse /\ m.msuccess = ~$event.msg.reject /\ m.msubtype /= "heartbeat" /\ m.mmatchIndex = IF $event.msg.reject THEN 0 ELSE $event.msg.index
  MsgHeartbeatResp: m.mtype = AppendEntriesResponse /\ m.msubtype = "heartbeat"
  MsgVote: m.mtype = RequestVoteRequest /\ m.mlastLogIndex = $event.msg.index /\ m.mlastLogTerm = $event.msg.logTerm
  MsgVoteResp: m.mtype = RequestVoteResponse /\ m.mvoteGranted = ~$event.msg.reject

steps:
  BecomeCandidate: Timeout($event.nid)
  BecomeLeader: BecomeLeader($event.nid)
  BecomeFollower:
    - 'state[$event.nid] = $event.role /\ currentTerm[$event.nid] = $event.state.term': '-' # a message has already made it a follower
    - StepDownToFollower($event.nid)
  Replicate: ClientRequest($event.nid, _)
  Commit: AdvanceCommitIndex($event.nid)
  Ready: Ready($event.nid)
  InitState: Restart($event.nid)
  ApplyConfChange:
    - 'Known($event.prop.cc.newconf)': ApplySimpleConfChange($event.nid)
    - '-'
  ChangeConf:
    - '$event.prop.cc.changes.0.action = "AddNewServer"': AddNewServer($event.nid, $event.prop.cc.changes.0.nid)
    - '$event.prop.cc.changes.0.action = "AddLearner"': AddLearner($event.nid, $event.prop.cc.changes.0.nid)
    - '$event.prop.cc.changes.0.action = "RemoveServer"': DeleteServer($event.nid, $event.prop.cc.changes.0.nid)
  SendRequestVoteRequest: RequestVote($event.nid, $event.msg.to)
  SendRequestVoteResponse:
    - $event.msg.to = $event.nid: RequestVote($event.nid, $event.nid)
    - sent pendingMessages
  SendAppendEntriesRequest:
    - '$event.msg.type = "MsgApp"': AppendEntries($event.nid, $event.msg.to, <<$event.msg.index + 1, $event.msg.index + 1 + $event.msg.entries>>)
    - '$event.msg.type = "MsgHeartbeat"': Heartbeat($event.nid, $event.msg.to)
    - SendSnapshot($event.nid, $event.msg.to, $event.msg.entries)
  SendAppendEntriesResponse:
    - $event.msg.to = $event.nid: AppendEntriesToSelf($event.nid)
    - sent pendingMessages
  ReceiveAppendEntriesRequest ReceiveAppendEntriesResponse ReceiveRequestVoteRequest ReceiveRequestVoteResponse: Receive(m)
