package spec

// This file lists the guards of Raft, and counts how often each was decided. The rules_ files have their texts.

// Rules are the rules of this package, the guards of the machine, in the order
// in which they were added. The safety invariants are in package invariants.
var Rules = Number(
	OneVotePerTerm, VoteKept, UpToDate, GrantAnswersRequest, TermIncrements, RoleGraph, ElectionQuorum, VoteInCurrentTerm,
	VoteRequestFromCandidate, CandidateOffersOwnLog, AppendFromLeader, StepDownOnAppend, TermHasCause, PreVoteUpToDate, MessageTerm,

	PrevMatch, ConflictRemoved, TruncateNeedsConflict, TruncateAtConflict, TruncateKeepsCommitted, AppendNeedsRequest, Contiguous,
	LeaderEntryTerm, TermsNondecreasing, EntryTermAtMostCurrent, AckMatchesLog, SendsOwnLog, SendsWithinLog, AckWithinLeaderLog,
	EntryOrigin, MatchKeepsAcknowledged,

	CommitQuorum, CommitCurrentTerm, FollowerCommitTold, FollowerCommitMatched, CommitWithinLog, CommitMonotonic, ApplyCommitted,
	ApplyInOrder, ApplyOwnLog, AckImpliesCommitted, ReadAfterOwnCommit, SendsOwnCommit, SignedCommit,

	SnapshotCommitted, SnapshotTerm, CompactCovered, InstallKeepsCommitted, InstallKeepsApplied, StaleSnapshotRefused,
	LogFollowsSnapshot, SnapshotWhole, SnapshotReplacesLog,

	OneChangeAtATime, ChangeAfterOwnCommit, SingleStepOrJoint,

	RestartKeepsVote, RestartKeepsTerm, RestartKeepsLog, TermPersistedFirst, VotePersistedFirst,

	readIsFresh, configAppliedAfterCommit, readWithinCommit, snapshotWasSent, configFromLog,

	winnerHasOfferedLog, termWonOnce, lateRequestFromOwnTerm, commitKeepsItsLog, wipedAfterRemoval, oneFirstConfig, configMovesForward,
	configOneBehind,
)

// Number gives each rule of one machine its place in [Counts].
func Number(rules ...*Rule) []*Rule {
	if numTruths*len(rules) > len(Counts{}) {
		panic("spec: too many rules for Counts")
	}
	for i, r := range rules {
		r.slot = uint8(numTruths * i)
	}
	return rules
}

// Counts holds how often each rule of a machine was verified, assumed and broken. It is indexed by Rule.slot + [Truth].
// Every byte is a valid index, so counting needs no bounds check.
type Counts [256]uint64

// Add counts the outcome of a rule, and reports whether it is broken.
func (c *Counts) Add(r *Rule, t Truth) bool {
	c[r.slot+uint8(t)]++
	return t == Fails
}

// Of returns the counts of r; ok is false if r is not among the rules.
func (c *Counts) Of(rules []*Rule, r *Rule) (t Tally, ok bool) {
	if i := int(r.slot / numTruths); i >= len(rules) || rules[i] != r {
		return t, false
	}
	n := c[r.slot:]
	return Tally{Verified: n[Holds], Assumed: n[Unknown], Broken: n[Fails]}, true
}
