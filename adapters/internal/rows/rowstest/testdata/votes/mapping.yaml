steps:
  - Restart: "{server} starts in term {currentTerm}"
  - Timeout: "{server} became candidate in term {currentTerm}"
  - VoteAccepted: "{server} granted vote to {candidateId} in term {currentTerm}"
  - BecomeLeader: "{server} became leader in term {currentTerm}"
