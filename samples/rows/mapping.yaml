every: "* raft {server}: *"
steps:
  - Timeout: "*: election starting: *, term: {currentTerm+1} ci: {ownLastIndex}"
  - VoteAccepted: "* raft {server} peer {candidateId}: node requested vote: * replying: granted"
  - BecomeLeader: "*: becoming leader term:{currentTerm}"
  - BecomeFollower: "*: becoming follower"
  - ClientRequest: "*: received entry t:{currentTerm} id: {command} idx: {index}"
  - Apply: "*: applying log: {index}, id: {command} size: *"
