package replay

import (
	"github.com/tracecheck/tracecheck/invariants"
	"github.com/tracecheck/tracecheck/spec"
)

// This file lists the classic bugs of a Raft, each with the rules that catch it and with what a recording must show for that.

// Bug is one of the classic bugs of a Raft. A pass names those that its recording could not have shown; see [Unseen].
type Bug struct {
	ID    string       // such as "double-vote"; it never changes
	Theme string       // what it has in common with some others, such as "restarts"
	Does  string       // follows the words "the server"
	Rules []*spec.Rule // each catches it at the step where it acts

	needs evidence // what a recording must show for that
}

// The themes.
const (
	ofElections       = "elections"
	ofCommits         = "a leader's commits"
	ofReplication     = "replication"
	ofTruncation      = "truncation"
	ofFollowerCommits = "a follower's commits"
	ofApplying        = "applying"
	ofSnapshots       = "snapshots"
	ofRestarts        = "restarts"
)

// Bugs returns the classic bugs. Those of one theme stand together.
func Bugs() []Bug {
	rules := func(list ...*spec.Rule) []*spec.Rule { return list }
	const ofFollowers = everyStep | logs | entryTerms | extents
	return []Bug{
		{"double-vote", ofElections, "votes twice in a term", rules(spec.OneVotePerTerm, spec.VoteKept, &invariants.VoteOnce.Rule), votes},
		{"vote-ignores-log", ofElections, "votes for an outdated log", rules(spec.UpToDate), everyStep | votes | copies | entryTerms},
		{"minority-wins", ofElections, "leads without a majority, also by counting stale votes",
			rules(spec.ElectionQuorum), everyStep | ballots},
		{"leader-stays", ofElections, "goes on leading in a later term", rules(spec.ElectionQuorum), everyStep | ballots | leaderTerms},
		{"minority-commits", ofCommits, "commits without a majority, also by counting stale replies",
			rules(spec.CommitQuorum), everyStep | commits | copies | extents},
		{"old-term-commit", ofCommits, "commits an entry of an earlier term by counting its copies, as in Figure 8", rules(spec.CommitCurrentTerm),
			everyStep | commits | copies | extents | entryTerms | exactLogs},
		{"false-ack", ofReplication, "acknowledges more than it has checked or stored",
			rules(spec.AckMatchesLog), acknowledgements | logs | exactLogs},
		{"prev-unchecked", ofReplication, "accepts entries without comparing the one before",
			rules(spec.PrevMatch), ofFollowers | entries | exactLogs | heartbeats},
		{"stale-truncation", ofTruncation, "drops entries on a late request", rules(spec.TruncateNeedsConflict), ofFollowers | exactLogs},
		{"commit-uncapped", ofFollowerCommits, "as a follower, commits beyond what the request has matched, and so an entry that its leader lacks",
			rules(spec.FollowerCommitMatched), ofFollowers | followerCommits | leaderLogs},
		{"commit-falls", ofFollowerCommits, "lowers its commit index", rules(spec.CommitMonotonic), everyStep | followerCommits | restartLines},
		{"early-apply", ofApplying, "applies an entry that is not committed", rules(spec.ApplyCommitted), everyStep | applies | followerCommits},
		{"old-snapshot", ofSnapshots, "installs a snapshot that is older than what it has",
			rules(spec.InstallKeepsCommitted, spec.InstallKeepsApplied, spec.StaleSnapshotRefused), snapshots | followerCommits},
		{"term-lost", ofRestarts, "forgets its term at a restart", rules(spec.RestartKeepsTerm), restartTerms | votes},
		{"vote-lost", ofRestarts, "forgets its vote at a restart", rules(spec.RestartKeepsVote), restartVotes | votes},
		{"entries-lost", ofRestarts, "forgets acknowledged entries at a restart", rules(spec.RestartKeepsLog), everyStep | restartLogs | logs | commits},
	}
}

// Needs returns what a recording must show, so that the rules can catch the bug.
func (b Bug) Needs() (phrases []string) {
	for _, a := range additions {
		if b.needs.has(a.shows) {
			phrases = append(phrases, a.what)
		}
	}
	return phrases
}

// wouldCatch reports whether a rule would have caught its bug at any step. A rule that had no occasion would have, unless the
// trace lacks one of its facts. If the trace left a step undecided, the bug may have acted there.
func (c *Coverage) wouldCatch() bool {
	return c.Assumed == 0 && (c.Verified+c.Broken > 0 || c.Missing == 0)
}
