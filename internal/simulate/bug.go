package simulate

// Bug is a mistake in the code of every server. The cluster runs on with it, so later steps show its effects. Its value
// is the id of the fault in docs/faults.md.
type Bug string

// The bugs. The zero Bug is none.
const (
	VotesTwice         Bug = "F01"
	ErasesVote         Bug = "F02" // whenever it hears from a leader, or steps down
	StoresNoVote       Bug = "F03"
	StoresNoTerm       Bug = "F04"
	CandidateVotes     Bug = "F06"
	AnyLogWins         Bug = "F07"
	LongerLogWins      Bug = "F08"
	VotesInOldTerm     Bug = "F09"
	OneVoteTooFew      Bug = "F12"
	CountsOldVotes     Bug = "F13"
	CountsVoteTwice    Bug = "F14"
	CountsLearnersVote Bug = "F15"
	HalfIsQuorum       Bug = "F16"
	KeepsTerm          Bug = "F19" // a candidate tries again in its term
	CountsPreVotes     Bug = "F21"
	AnyLogPreVotes     Bug = "F22"
	StaysCandidate     Bug = "F24"
	StoresNothing      Bug = "F30"
	IgnoresPrevLogTerm Bug = "F33"
	AlwaysTruncates    Bug = "F35"
	KeepsConflict      Bug = "F36"
	NoOpOfOldTerm      Bug = "F40"
	AcceptsOldLeader   Bug = "F46"
	MatchFalls         Bug = "F51"
	CommitsOldTerm     Bug = "F55"
	MatchFromOwnLog    Bug = "F56" // an acknowledgement counts for the leader's log as it is now
	CountsLearnersAck  Bug = "F57"
	CommitsPastRequest Bug = "F58"
	AppliesUncommitted Bug = "F63"
	ReadsEarly         Bug = "F68"
	SnapshotOfOwnTerm  Bug = "F71"
	StoresNoLog        Bug = "F95"
)

// Bugs lists them all.
var Bugs = []Bug{
	VotesTwice, ErasesVote, StoresNoVote, StoresNoTerm, CandidateVotes, AnyLogWins, LongerLogWins, VotesInOldTerm,
	OneVoteTooFew, CountsOldVotes, CountsVoteTwice, CountsLearnersVote, HalfIsQuorum, KeepsTerm, CountsPreVotes,
	AnyLogPreVotes, StaysCandidate, StoresNothing, IgnoresPrevLogTerm, AlwaysTruncates, KeepsConflict, NoOpOfOldTerm,
	AcceptsOldLeader, MatchFalls, CommitsOldTerm, MatchFromOwnLog, CountsLearnersAck, CommitsPastRequest,
	AppliesUncommitted, ReadsEarly, SnapshotOfOwnTerm, StoresNoLog,
}

// has reports whether the servers have a bug.
func (c *Cluster) has(b Bug) bool { return c.o.Bug == b }
