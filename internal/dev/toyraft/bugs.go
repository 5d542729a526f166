// Package toyraft is a small durable Raft for Maelstrom's lin-kv protocol, with bugs that can be switched on. It measures
// what `tracecheck hunt` finds. Without a bug it is correct, so it also shows false alarms.
package toyraft

// Bug is a mistake that real implementations have made.
type Bug string

// The bugs of elections, replication and reads.
const (
	LogNotStored    Bug = "log-not-stored"     // a restart loses the entries
	VoteNotStored   Bug = "vote-not-stored"    // a restart loses the vote
	TermNotStored   Bug = "term-not-stored"    // a new term is stored only with the next vote or entries
	VoteErased      Bug = "vote-erased"        // a leader's request clears the vote of the same term
	LongerLogWins   Bug = "longer-log-wins"    // a voter compares logs by their length
	LateVote        Bug = "late-vote"          // a candidate counts the votes of earlier terms
	ObeysOldLeader  Bug = "obeys-old-leader"   // a follower accepts the requests of earlier terms
	PrevTermIgnored Bug = "prev-term-ignored"  // a follower does not compare prevLogTerm
	AlwaysTruncates Bug = "always-truncates"   // a follower cuts its log after each request with entries
	MatchFromOwnLog Bug = "match-from-own-log" // a leader takes an acknowledgement for one of its whole log
	Figure8         Bug = "figure-8"           // a leader commits the entries of earlier terms by counting copies
	LocalRead       Bug = "local-read"         // a leader answers reads without asking anybody
)

// The bugs of snapshots.
const (
	SnapshotTermLost Bug = "snapshot-term-lost" // a log that a snapshot has emptied ends in term 0
	StaleSnapshot    Bug = "stale-snapshot"     // an old snapshot replaces a newer state
)

// The bugs that the hunt has met in published libraries.
const (
	OldAcknowledgement   Bug = "old-acknowledgement"    // a leader counts the acknowledgements of earlier terms
	LateRejection        Bug = "late-rejection"         // a leader goes back behind what a follower has acknowledged, and fails its own assertion
	SnapshotKeepsTail    Bug = "snapshot-keeps-tail"    // a follower keeps the entries after a snapshot that conflicts with its log
	AcknowledgesWholeLog Bug = "acknowledges-whole-log" // a follower answers with the end of its log, not that of the request
)

// The bugs that need a loss of power, or a change of the voters.
const (
	VoteNotSynced   Bug = "vote-not-synced"   // a vote is granted before it is synced
	LogNotSynced    Bug = "log-not-synced"    // entries are acknowledged before they are synced
	RenameNotSynced Bug = "rename-not-synced" // a new file replaces the old one before it is synced
	HalfOfJoint     Bug = "half-of-joint"     // a majority of the new voters decides alone
)

// The classic bugs that no other constant stands for. They test what a pass says that it could not have shown.
const (
	VotesTwice     Bug = "votes-twice"     // a voter does not look at its vote
	LeaderStays    Bug = "leader-stays"    // a leader takes a later term, and goes on leading
	CommitUncapped Bug = "commit-uncapped" // a follower commits up to the end of its own log, not that of the request
	CommitFalls    Bug = "commit-falls"    // a follower takes a commit index that is lower than its own
	TermZero       Bug = "term-zero"       // a restart loses the term, and the vote with it
	AppliesEarly   Bug = "applies-early"   // a follower applies all that it has stored
)

// FurtherBugs lists those that need a loss of power, or a change of the voters.
var FurtherBugs = []Bug{VoteNotSynced, LogNotSynced, RenameNotSynced, HalfOfJoint}

// Bugs lists those that network faults and restarts bring out.
var Bugs = []Bug{
	LogNotStored, VoteNotStored, TermNotStored, VoteErased, LongerLogWins, LateVote, ObeysOldLeader, PrevTermIgnored, AlwaysTruncates,
	MatchFromOwnLog, Figure8, LocalRead, SnapshotTermLost, StaleSnapshot,
	OldAcknowledgement, LateRejection, SnapshotKeepsTail, AcknowledgesWholeLog,
}
