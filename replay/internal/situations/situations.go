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
	SingleChange
	JointChange
	ChangeByNewLeader
	ChangeAfterChange
	OldMajorityOnly
	NewMajorityOnly
	RemovedLeaderOneShort
	VoteAfterStepDown
	RepeatedVote
	SecondCampaign
	CandidateMeetsLeader
	CandidateLacksCommit
	PreVote
	OutdatedPreCandidate
	LatePreVote
	LearnerVote
	LearnerAcknowledgement
	LeadershipTransfer
	LeaderStepsDown
	LeaderBringsTerm
	OverwrittenByBatch
	CampaignAfterOverwrite
	CommitBeyondLog
	RestartAfterVote
	RestartAfterAcknowledgement
	RestartFromSnapshot
	SnapshotWithinLog
	SnapshotOfEarlierTerm
	SnapshotOverConflict
	SnapshotOfOldLeader
	AcknowledgementsOutOfOrder
	OlderCommit
	ApplyAfterRestart
	NumKinds
)

// The topics of situations. Every Raft has elections and entries, and may lack each of the others.
const (
	Elections = "elections"
	Entries   = "entries"
	Restarts  = "restarts"
	Snapshots = "snapshots"
	Members   = "members"
	PreVotes  = "pre-votes"
	Learners  = "learners"
	Transfers = "transfers"
)

// Topics lists the topics in the order of a report.
var Topics = []string{Elections, Entries, Restarts, Snapshots, PreVotes, Learners, Transfers, Members}

// Situation describes a [Kind].
type Situation struct {
	Name   string
	Topic  string // one of [Topics]
	What   string // what happens
	Finds  string // the bug that only this situation shows
	How    string // the fault that causes it
	Faults string // the ids in internal/dev/mutate/README.md of the bugs that need it

	NeedsRestarts bool
	NeedsSteps    bool   // calls do not show it
	ForCalls      bool   // its bugs need it only in a trace of calls, since steps show them at once
	CaseOf        string // the name of a wider situation without which it cannot occur
}

// All are the situations, by their [Kind].
var All = [NumKinds]Situation{
	SecondCandidate: {
		Name: "second-candidate", Topic: Elections, What: "a second candidate with a good log asks a server that has voted in that term",
		Finds: "a server that votes twice", How: "let two servers time out at the same moment", Faults: "F01",
	},
	SecondCandidateAfterRestart: {
		Name: "second-candidate-after-restart", Topic: Restarts, What: "a second candidate asks a voter that has restarted since its vote",
		Finds: "a vote that is not stored", How: "restart a voter right after its vote, while a rival's request is delayed",
		Faults: "F03 F93 F94 F99", NeedsRestarts: true,
	},
	RivalCandidates: {
		Name: "rival-candidates", Topic: Elections, What: "a candidate is asked by another one of the same term, whose log is as good",
		Finds: "a candidate that gives its own vote away", How: "let two servers time out at the same moment", Faults: "F06",
	},
	CandidateAfterLeader: {
		Name: "candidate-after-leader", Topic: Elections, What: "a vote request reaches a server that already leads that term, or follows its leader",
		Finds: "a vote that is erased when the election ends", How: "delay the requests of a candidate until its rival has won", Faults: "F02 F10",
	},
	OutdatedCandidate: {
		Name: "outdated-candidate", Topic: Elections, What: "a candidate asks a server that has a better log and has not voted",
		Finds: "a vote without a look at the logs", How: "cut a follower off while entries are written, and then stop the leader", Faults: "F07",
	},
	LongerOlderLog: {
		Name: "longer-older-log", Topic: Elections, What: "a candidate's log is at least as long as the voter's, but ends in an older term",
		Finds: "logs that are compared by length",
		How:   "write to a leader that is cut off, let its successor write less, and then let the old leader campaign", Faults: "F08",
	},
	StaleVoteRequest: {
		Name: "stale-vote-request", Topic: Elections, What: "a vote request with a good log reaches a server that is in a later term",
		Finds: "a vote for an old term", How: "delay vote requests for longer than an election timeout", Faults: "F09",
	},
	LateVote: {
		Name: "late-vote", Topic: Elections, What: "a candidate gets a vote of an earlier term that would complete its majority",
		Finds: "votes that are counted in the wrong term", How: "delay the replies to vote requests for longer than an election timeout",
		Faults: "F13",
	},
	OneVoteShort: {
		Name: "one-vote-short", Topic: Elections, What: "a candidate is rejected, and its election ends one vote short of a majority",
		Finds: "a majority that is counted wrongly", How: "let two servers campaign at once, or one with an outdated log", Faults: "F12 F16 F17",
	},
	StaleLeader: {
		Name: "stale-leader", Topic: Entries, What: "a request of a deposed leader reaches a follower that is in a later term",
		Finds: "a follower that obeys an old leader", How: "cut the leader off until another is elected, and then let it back in", Faults: "F05 F46",
	},
	LateRequest: {
		Name: "late-request", Topic: Entries, What: "a follower accepts a request that ends before what it has already acknowledged",
		Finds: "a log that is cut after each request", How: "reorder or repeat AppendEntries while clients write", Faults: "F35",
	},
	CampaignAfterLateRequest: {
		Name: "campaign-after-late-request", Topic: Entries, What: "a server campaigns right after a late request that ends before committed entries, and so shows its log",
		Finds: "a log that a late request has cut, from RPCs alone", How: "deliver an old AppendEntries again, and stop the leader at once", Faults: "F35",
		ForCalls: true,
	},
	LateAcknowledgement: {
		Name: "late-acknowledgement", Topic: Entries, What: "a majority has answered a leader since it appended an entry, but only to requests without that entry, and the leader goes on",
		Finds: "a matchIndex that is taken from the leader's log", How: "delay the replies to AppendEntries while clients write", Faults: "F56",
	},
	LogGap: {
		Name: "log-gap", Topic: Entries, What: "entries reach a follower whose log ends before them",
		Finds: "a follower that leaves a gap", How: "cut a follower off while entries are written, and then change the leader", Faults: "F34",
	},
	PrevConflict: {
		Name: "prev-conflict", Topic: Entries, What: "a follower has an entry of another term at prevLogIndex",
		Finds: "a prevLogTerm that is not compared",
		How:   "write to a leader that is cut off, let its successor write too, change the leader again, and heal the network", Faults: "F33",
	},
	ConflictOverwritten: {
		Name: "conflict-overwritten", Topic: Entries, What: "a follower replaces entries by those of a later leader",
		Finds: "a log that is cut at the wrong place, or not at all",
		How:   "write to a leader that is cut off, let its successor write too, and heal the network", Faults: "F36 F38 F61",
	},
	CommitOverStaleEntries: {
		Name: "commit-over-stale-entries", Topic: Entries, What: "leaderCommit is beyond the end of a request, where its receiver has entries of an old leader",
		Finds: "a follower that commits what the request has not confirmed",
		How:   "bring back a deposed leader with uncommitted entries, and send few entries in each request", Faults: "F58",
	},
	InheritsUncommitted: {
		Name: "inherits-uncommitted", Topic: Entries, What: "a new leader has entries that no leader has announced as committed",
		Finds: "a leader that drops or rewrites what it inherits", How: "stop the leader while clients write", Faults: "F62 F53 F40 F68",
	},
	Figure8: {
		Name: "figure-8", Topic: Entries, What: "a majority acknowledges an uncommitted entry of an earlier term, and none of the leader's own (Raft Figure 8)",
		Finds: "a commit of an old term's entry by counting its copies",
		How:   "stop the leader while clients write, and let its successor send the old entries before any of its own", Faults: "F55",
	},
	DeposedWithUncommitted: {
		Name: "deposed-with-uncommitted", Topic: Entries, What: "a leader is replaced by one that lacks some of its entries",
		Finds: "entries that are applied or confirmed to a client too early", How: "write to a leader that reaches only a minority",
		Faults: "F63 F67",
	},
	RestartWithEntries: {
		Name: "restart-with-entries", Topic: Restarts, What: "a server takes part again after a restart, and had acknowledged entries before it",
		Finds: "entries that are not stored", How: "kill a follower right after it has acknowledged entries", Faults: "F95 F30 F96 F97", NeedsRestarts: true,
	},
	CampaignAfterRestart: {
		Name: "campaign-after-restart", Topic: Restarts, What: "a server campaigns after a restart, before a leader could refill its log",
		Finds: "entries that are not stored, from RPCs alone", How: "restart all servers at once after entries were written", Faults: "F95 F30 F96",
		NeedsRestarts: true, ForCalls: true,
	},
	SnapshotOvertakesLog: {
		Name: "snapshot-overtakes-log", Topic: Snapshots, What: "a snapshot reaches a follower whose log ends before it",
		Finds: "a snapshot that is installed wrongly", How: "cut a follower off until the leader has compacted its log",
	},
	StaleSnapshot: {
		Name: "stale-snapshot", Topic: Snapshots, What: "a snapshot reaches a follower that has already committed later entries",
		Finds: "an old snapshot that replaces newer state", How: "delay or repeat InstallSnapshot", Faults: "F73 F76",
	},
	CampaignFromSnapshot: {
		Name: "campaign-from-snapshot", Topic: Snapshots, What: "a server campaigns with a log that ends at a snapshot that it has received",
		Finds: "a lastLogTerm that is lost with the log", How: "stop the leader right after it has sent a snapshot of its whole log",
	},
	MembersChange: {
		Name: "members-change", Topic: Members, What: "a leader changes the voters",
		Finds: "a majority of the wrong configuration", How: "add and remove servers while clients write", Faults: "F81 F82 F83 F84 F86 F87 F88",
	},
	SingleChange: {
		Name: "single-change", Topic: Members, What: "a leader changes the voters without a joint configuration",
		Finds: "a change of several voters in one step", How: "add or remove a voter, if your Raft does that in one step", Faults: "F83", CaseOf: "members-change", NeedsSteps: true,
	},
	JointChange: {
		Name: "joint-change", Topic: Members, What: "a leader enters a joint configuration",
		Finds: "a joint configuration that is left too early", How: "replace a voter, if your Raft has joint consensus", Faults: "F87", CaseOf: "members-change", NeedsSteps: true,
	},
	ChangeByNewLeader: {
		Name: "change-by-new-leader", Topic: Members, What: "a leader changes the voters no later than with the next entry after its first commit",
		Finds: "a change before the leader has committed in its term",
		How:   "ask a new leader for a change at once, and again until it agrees", Faults: "F82", CaseOf: "members-change", NeedsSteps: true,
	},
	ChangeAfterChange: {
		Name: "change-after-change", Topic: Members, What: "a leader adds or removes a second voter no later than with the next entry after it has committed the first change",
		Finds: "changes that overlap", How: "ask for two changes at once, and for the second again until the leader agrees", Faults: "F81 F83", CaseOf: "members-change", NeedsSteps: true,
	},
	OldMajorityOnly: {
		Name: "old-majority-only", Topic: Members, What: "during a change, a majority of the old voters acknowledges an entry, and no majority of the new ones",
		Finds: "a commit by the old configuration", How: "add a voter that is cut off while clients write", Faults: "F84", CaseOf: "members-change", NeedsSteps: true,
	},
	NewMajorityOnly: {
		Name: "new-majority-only", Topic: Members, What: "in a joint configuration, a majority of the new voters acknowledges an entry, and no majority of the old ones",
		Finds: "a joint configuration that decides by one majority", How: "replace voters that are cut off while clients write", Faults: "F86", CaseOf: "members-change", NeedsSteps: true,
	},
	RemovedLeaderOneShort: {
		Name: "removed-leader-one-short", Topic: Members, What: "a leader that has removed itself is one acknowledgement short of a majority",
		Finds: "a removed leader that counts itself", How: "remove the leader while clients write, and delay some followers", Faults: "F88", CaseOf: "members-change", NeedsSteps: true,
	},
	VoteAfterStepDown: {
		Name: "vote-after-step-down", Topic: Elections, What: "the last vote that a candidate needs reaches it when it is a follower in a later term",
		Finds: "a follower that becomes leader",
		How:   "delay the replies to a candidate until a rival has begun a later term", Faults: "F18",
	},
	RepeatedVote: {
		Name: "repeated-vote", Topic: Elections, What: "a candidate gets the same vote again, and would have a majority if both counted",
		Finds: "votes that are counted instead of voters",
		How:   "repeat the replies to vote requests among five servers", Faults: "F14",
	},
	SecondCampaign: {
		Name: "second-campaign", Topic: Elections, What: "a candidate times out and campaigns again",
		Finds: "a candidate that keeps its term",
		How:   "cut a candidate off", Faults: "F19",
	},
	CandidateMeetsLeader: {
		Name: "candidate-meets-leader", Topic: Elections, What: "entries reach a candidate from the leader of its own term",
		Finds: "a candidate that does not step down",
		How:   "let two servers time out at the same moment", Faults: "F24",
	},
	CandidateLacksCommit: {
		Name: "candidate-lacks-commit", Topic: Elections, What: "a candidate asks a server that has not voted, and has committed entries that the candidate lacks",
		Finds: "a vote without a look at the logs, from RPCs alone",
		How:   "cut a follower off until entries are committed without it, and then stop the leader", Faults: "F07", ForCalls: true,
	},
	PreVote: {
		Name: "pre-vote", Topic: PreVotes, What: "a server grants a pre-vote",
		Finds: "a pre-vote that changes the term",
		How:   "stop the leader, if your Raft has pre-votes", Faults: "F20",
	},
	OutdatedPreCandidate: {
		Name: "outdated-pre-candidate", Topic: PreVotes, What: "a server is asked for a pre-vote by one with a worse log",
		Finds: "a pre-vote without a look at the logs",
		How:   "cut a follower off while entries are written, and then stop the leader", Faults: "F22", CaseOf: "pre-vote",
	},
	LatePreVote: {
		Name: "late-pre-vote", Topic: PreVotes, What: "a candidate gets a pre-vote that would complete its majority if it were a vote",
		Finds: "pre-votes that are counted as votes",
		How:   "delay some replies to pre-votes", Faults: "F21", CaseOf: "pre-vote",
	},
	LearnerVote: {
		Name: "learner-vote", Topic: Learners, What: "a candidate would have a majority if the votes of learners counted",
		Finds: "a learner whose vote is counted",
		How:   "cut voters off during an election, if your Raft asks learners too", Faults: "F15",
	},
	LearnerAcknowledgement: {
		Name: "learner-acknowledgement", Topic: Learners, What: "an entry would have a majority if learners counted",
		Finds: "a learner whose acknowledgement is counted",
		How:   "leave the leader only its learners while clients write", Faults: "F57",
	},
	LeadershipTransfer: {
		Name: "leadership-transfer", Topic: Transfers, What: "a follower is told to take over from its leader",
		Finds: "a successor that leads without an election",
		How:   "transfer the leadership, if your Raft can", Faults: "F26", NeedsSteps: true,
	},
	LeaderStepsDown: {
		Name: "leader-steps-down", Topic: Elections, What: "a running leader learns of a later term",
		Finds: "a deposed leader that goes on sending, appends, or drops its log",
		How:   "cut the leader off until another is elected, and then let it back in", Faults: "F27 F41 F48",
	},
	LeaderBringsTerm: {
		Name: "leader-brings-term", Topic: Elections, What: "a server first learns of a term from the entries of its leader",
		Finds: "a reply with the term from before the request",
		How:   "cut a follower off during an election", Faults: "F32",
	},
	OverwrittenByBatch: {
		Name: "overwritten-by-batch", Topic: Entries, What: "a follower replaces entries by several of one request",
		Finds: "entries that are written at the wrong index after a cut",
		How:   "write to a leader that is cut off, let its successor write several entries, and heal the network", Faults: "F47", CaseOf: "conflict-overwritten",
	},
	CampaignAfterOverwrite: {
		Name: "campaign-after-overwrite", Topic: Entries, What: "a server campaigns right after it has replaced entries, and so shows its log",
		Finds: "a log that is cut wrongly, from RPCs alone",
		How:   "bring back a deposed leader with uncommitted entries, and stop its successor as soon as it has replaced them", Faults: "F36 F38 F47", ForCalls: true, CaseOf: "conflict-overwritten",
	},
	CommitBeyondLog: {
		Name: "commit-beyond-log", Topic: Entries, What: "a follower accepts a request whose leaderCommit is beyond the end of its log",
		Finds: "a commit index beyond the log",
		How:   "let a follower fall behind, and send few entries in each request", Faults: "F60",
	},
	RestartAfterVote: {
		Name: "restart-after-vote", Topic: Restarts, What: "a server restarts after it has voted for another, and before it has an entry of that term",
		Finds: "a term that is not stored with the vote",
		How:   "restart a voter right after its vote", Faults: "F04 F98", NeedsRestarts: true,
	},
	RestartAfterAcknowledgement: {
		Name: "restart-after-acknowledgement", Topic: Restarts, What: "a server restarts after it has acknowledged entries, and before any other message reaches it",
		Finds: "entries that are acknowledged before they are stored",
		How:   "kill a follower at the moment of its reply", Faults: "F49", NeedsRestarts: true,
	},
	RestartFromSnapshot: {
		Name: "restart-from-snapshot", Topic: Snapshots, What: "a server restarts with a snapshot, and several entries after it",
		Finds: "a gap between snapshot and log",
		How:   "restart a server after it has compacted its log, while clients write", Faults: "F78", NeedsRestarts: true,
	},
	SnapshotWithinLog: {
		Name: "snapshot-within-log", Topic: Snapshots, What: "a server takes a snapshot while its log has several later entries",
		Finds: "a snapshot or a compaction that goes too far",
		How:   "take snapshots while clients write", Faults: "F70 F72", NeedsSteps: true,
	},
	SnapshotOfEarlierTerm: {
		Name: "snapshot-of-earlier-term", Topic: Snapshots, What: "a server takes a snapshot that ends with an entry of an earlier term",
		Finds: "a snapshot with the current term in place of its last one",
		How:   "take a snapshot during an election", Faults: "F71", NeedsSteps: true,
	},
	SnapshotOverConflict: {
		Name: "snapshot-over-conflict", Topic: Snapshots, What: "a snapshot reaches a follower whose log is longer, and conflicts with it",
		Finds: "a conflicting log that is kept after a snapshot",
		How:   "write much to a leader that is cut off, let its successor write less and compact its log, and heal the network", Faults: "F74",
	},
	SnapshotOfOldLeader: {
		Name: "snapshot-of-old-leader", Topic: Snapshots, What: "a snapshot of a deposed leader reaches a follower that is in a later term, and has committed less",
		Finds: "a snapshot whose term is not compared",
		How:   "delay InstallSnapshot until another leader is elected", Faults: "F75",
	},
	AcknowledgementsOutOfOrder: {
		Name: "acknowledgements-out-of-order", Topic: Entries, What: "a leader gets a lower acknowledgement after a higher one, and sends to that follower before the next",
		Finds: "a matchIndex that falls",
		How:   "reorder the replies to AppendEntries while clients write", Faults: "F51",
	},
	OlderCommit: {
		Name: "older-commit", Topic: Entries, What: "a follower accepts a request that lets it commit less than it already has",
		Finds: "a commit index that falls",
		How:   "reorder or repeat AppendEntries while entries are committed", Faults: "F59",
	},
	ApplyAfterRestart: {
		Name: "apply-after-restart", Topic: Restarts, What: "a server applies the last entry that it has read from its disk",
		Finds: "an entry that is read back with other contents",
		How:   "restart a follower while clients write, and let the cluster go on", Faults: "F96", NeedsRestarts: true, NeedsSteps: true,
	},
}
