// Package situations counts the situations in which Rafts go wrong, so that the author of a test learns which of them it
// has never caused. A Raft that forgets its vote conforms until somebody asks it twice.
//
// The counts come from the messages, from which a [Counter] estimates the term, the vote and the log of each server. They
// decide no verdict, so an estimate will do where the order of the lines is not that of the steps.
package situations

// Kind is a situation. The counts are saved by these numbers, so a new one goes last.
type Kind uint8

// The situations. [All] describes them.
const (
	SecondCandidate Kind = iota
	SecondCandidateAfterRestart
	RivalCandidates
	CandidateAfterLeader
	OutdatedCandidate
	LongerOlderLog
	StaleVoteRequest
	LateVote
	OneVoteShort
	StaleLeader
	LateRequest
	CampaignAfterLateRequest
	LateAcknowledgement
	LogGap
	PrevConflict
	ConflictOverwritten
	CommitOverStaleEntries
	InheritsUncommitted
	Figure8
	DeposedWithUncommitted
	RestartWithEntries
	CampaignAfterRestart
	SnapshotOvertakesLog
	StaleSnapshot
	CampaignFromSnapshot
	MembersChange
	NumKinds
)

// Situation describes a [Kind].
type Situation struct {
	Name   string
	What   string // what happens
	Finds  string // the bug that only this situation shows
	How    string // the fault that causes it
	Faults string // the ids in docs/faults.md of the bugs that need it

	NeedsRestarts bool
}

// All are the situations, by their [Kind].
var All = [NumKinds]Situation{
	SecondCandidate: {
		Name: "second-candidate", What: "a second candidate with a good log asks a server that has voted in that term",
		Finds: "a server that votes twice", How: "let two servers time out at the same moment", Faults: "F01",
	},
	SecondCandidateAfterRestart: {
		Name: "second-candidate-after-restart", What: "a second candidate asks a voter that has restarted since its vote",
		Finds: "a vote that is not stored", How: "restart a voter right after its vote, while a rival's request is delayed",
		Faults: "F03 F93 F99", NeedsRestarts: true,
	},
	RivalCandidates: {
		Name: "rival-candidates", What: "a candidate is asked by another one of the same term, whose log is as good",
		Finds: "a candidate that gives its own vote away", How: "let two servers time out at the same moment", Faults: "F06",
	},
	CandidateAfterLeader: {
		Name: "candidate-after-leader", What: "a vote request reaches a server that already leads that term, or follows its leader",
		Finds: "a vote that is erased when the election ends", How: "delay the requests of a candidate until its rival has won", Faults: "F02 F10",
	},
	OutdatedCandidate: {
		Name: "outdated-candidate", What: "a candidate asks a server that has a better log and has not voted",
		Finds: "a vote without a look at the logs", How: "cut a follower off while entries are written, and then stop the leader", Faults: "F07",
	},
	LongerOlderLog: {
		Name: "longer-older-log", What: "a candidate's log is at least as long as the voter's, but ends in an older term",
		Finds: "logs that are compared by length",
		How:   "write to a leader that is cut off, let its successor write less, and then let the old leader campaign", Faults: "F08",
	},
	StaleVoteRequest: {
		Name: "stale-vote-request", What: "a vote request with a good log reaches a server that is in a later term",
		Finds: "a vote for an old term", How: "delay vote requests for longer than an election timeout", Faults: "F09",
	},
	LateVote: {
		Name: "late-vote", What: "a granted vote reaches a candidate that is in a later term by now",
		Finds: "votes that are counted in the wrong term", How: "delay the replies to vote requests for longer than an election timeout",
		Faults: "F13 F18",
	},
	OneVoteShort: {
		Name: "one-vote-short", What: "a candidate is refused, and its election ends one vote short of a majority",
		Finds: "a majority that is counted wrongly", How: "let two servers campaign at once, or one with an outdated log", Faults: "F12 F16 F17",
	},
	StaleLeader: {
		Name: "stale-leader", What: "a request of a deposed leader reaches a server that is in a later term",
		Finds: "a follower that obeys an old leader", How: "cut the leader off until another is elected, and then let it back in", Faults: "F05 F46",
	},
	LateRequest: {
		Name: "late-request", What: "a follower accepts a request that ends before what it has already acknowledged",
		Finds: "a log that is cut after each request", How: "reorder or repeat AppendEntries while clients write", Faults: "F35",
	},
	CampaignAfterLateRequest: {
		Name: "campaign-after-late-request", What: "a server campaigns right after a late request, and so shows its log",
		Finds: "a log that a late request has cut, from RPCs alone", How: "deliver an old AppendEntries again, and stop the leader at once", Faults: "F35",
	},
	LateAcknowledgement: {
		Name: "late-acknowledgement", What: "an acknowledgement reaches a leader whose log has grown since the request",
		Finds: "a matchIndex that is taken from the leader's log", How: "delay the replies to AppendEntries while clients write", Faults: "F56",
	},
	LogGap: {
		Name: "log-gap", What: "entries reach a follower whose log ends before them",
		Finds: "a follower that leaves a gap", How: "cut a follower off while entries are written, and then change the leader", Faults: "F34",
	},
	PrevConflict: {
		Name: "prev-conflict", What: "a follower has an entry of another term at prevLogIndex",
		Finds: "a prevLogTerm that is not compared",
		How:   "write to a leader that is cut off, let its successor write too, change the leader again, and heal the network", Faults: "F33",
	},
	ConflictOverwritten: {
		Name: "conflict-overwritten", What: "a follower replaces entries by those of a later leader",
		Finds: "a log that is cut at the wrong place, or not at all",
		How:   "write to a leader that is cut off, let its successor write too, and heal the network", Faults: "F36 F38 F47 F61",
	},
	CommitOverStaleEntries: {
		Name: "commit-over-stale-entries", What: "leaderCommit is beyond the end of a request, where its receiver has entries of an old leader",
		Finds: "a follower that commits what the request has not confirmed",
		How:   "bring back a deposed leader with uncommitted entries, and send few entries in each request", Faults: "F58",
	},
	InheritsUncommitted: {
		Name: "inherits-uncommitted", What: "a new leader has entries that no leader has announced as committed",
		Finds: "a leader that drops or rewrites what it inherits", How: "stop the leader while clients write", Faults: "F62 F53",
	},
	Figure8: {
		Name: "figure-8", What: "a majority acknowledges an uncommitted entry of an earlier term, and none of the leader's own (Raft Figure 8)",
		Finds: "a commit of an old term's entry by counting its copies",
		How:   "stop the leader while clients write, and let its successor send the old entries before any of its own", Faults: "F55",
	},
	DeposedWithUncommitted: {
		Name: "deposed-with-uncommitted", What: "a leader is replaced by one that lacks some of its entries",
		Finds: "entries that are applied or confirmed to a client too early", How: "write to a leader that reaches only a minority",
	},
	RestartWithEntries: {
		Name: "restart-with-entries", What: "a server takes part again after a restart, and had acknowledged entries before it",
		Finds: "entries that are not stored", How: "kill a follower right after it has acknowledged entries", Faults: "F95 F30 F96", NeedsRestarts: true,
	},
	CampaignAfterRestart: {
		Name: "campaign-after-restart", What: "a server campaigns after a restart, before a leader could refill its log",
		Finds: "entries that are not stored, from RPCs alone", How: "restart all servers at once after entries were written", Faults: "F95 F30 F96",
		NeedsRestarts: true,
	},
	SnapshotOvertakesLog: {
		Name: "snapshot-overtakes-log", What: "a snapshot reaches a follower whose log ends before it",
		Finds: "a snapshot that is installed wrongly", How: "cut a follower off until the leader has compacted its log",
	},
	StaleSnapshot: {
		Name: "stale-snapshot", What: "a snapshot reaches a follower that already has all its entries, or is in a later term",
		Finds: "an old snapshot that replaces newer state", How: "delay or repeat InstallSnapshot", Faults: "F73 F75 F76",
	},
	CampaignFromSnapshot: {
		Name: "campaign-from-snapshot", What: "a server campaigns with a log that ends at a snapshot that it has received",
		Finds: "a lastLogTerm that is lost with the log", How: "stop the leader right after it has sent a snapshot of its whole log",
	},
	MembersChange: {
		Name: "members-change", What: "a leader changes the voters",
		Finds: "a majority of the wrong configuration", How: "add and remove servers while clients write", Faults: "F81 F82 F83 F84 F86 F87 F88",
	},
}
