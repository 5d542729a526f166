package replay

import (
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/spec"
)

// This file adds what is known of Raft libraries to the findings and the summary. It links a finding to the published bug that it
// matches. It lists the hazards, which are unsafe steps of a library that did no harm in this run. And it lists the assumptions that
// a trace needs because some of its steps lie outside Core.tla, the TLA+ model of Raft whose safety is proved.

// Hazard is a [spec.Hazard] of all groups together, with what is known of it.
type Hazard struct {
	spec.Hazard
	Issue  string // "issue 551 of etcd-io/raft"
	Remedy string
}

// knownFault is a fault of a library, which shows as a hazard while it is harmless, and as a violation otherwise.
type knownFault struct {
	library string   // the name of its profile
	hazard  string   // empty if it is never harmless
	rules   []string // the ids of the rules that it breaks
	about   string   // [spec.Breach.About], if only some of their breaches are this fault
	issue   string
	remedy  string
}

var knownFaults = []knownFault{
	{
		library: "etcd-raft", hazard: "forgotten-term", rules: []string{"V17", "V18"}, issue: "issue 551 of etcd-io/raft",
		remedy: "send requests for votes only after the new term is on stable storage; in that library, turn AsyncStorageWrites off, or hold each MsgVote back until the write is synced",
	},
	{
		library: "etcd-raft", hazard: "outdated-configuration", rules: []string{"M09"}, issue: "issue 558 of etcd-io/raft",
		remedy: "store a configuration entry and the commit index that comes with it in one atomic write",
	},
	{
		library: "hashicorp", hazard: "commit-past-request", rules: []string{"C04"}, issue: "issue 733 of hashicorp/raft",
		remedy: "limit a follower's commit index to the last entry of the request; no setting of that library does so, it needs a patch",
	},
	{
		library: "hashicorp", rules: []string{"L15"}, issue: "issue 695 of hashicorp/raft",
		remedy: "use a transport that ignores SetHeartbeatHandler, so that only the main loop changes the term",
	},
	{
		library: "hashicorp", rules: []string{"A10"}, issue: "issue 697 of hashicorp/raft",
		remedy: "the follower keeps old entries beyond the snapshot; it catches up once the leader has a snapshot beyond those",
	},
	{
		library: "hashicorp", rules: []string{"C16"}, issue: "the deposed leader's request that Antithesis has reported in hashicorp/raft",
		remedy: "compare the state machine of the receiver with the others, if it has accepted the request",
	},
	{
		library: "hashicorp", rules: []string{"C08"}, about: "skipped command", issue: "a known fault of hashicorp/raft, which can drop a batch of commands during Shutdown",
		remedy: "let the state machine ignore all commands once Shutdown is called",
	},
	{
		hazard: "two-pending-changes", issue: "two changes of the voters at once",
		remedy: "refuse a change of the voters while an earlier one is pending. Where changes count once they are applied, rule M01 allows the proposal; committing both at once would break M09",
	},
	// KRaft's machine names these three as causes itself, since other faults break the same rules.
	{
		hazard: "candidate-again", issue: "a fault of Kafka 4 (QuorumState.initialize)",
		remedy: "it can win only if the voters have changed in that epoch, so do not restart a controller while you add or remove voters",
	},
	{
		hazard: "missed-voters", issue: "a fault of Kafka (KRaftControlRecordStateMachine.truncateNewEntries)",
		remedy: "that controller counts majorities among the former voters; a restart makes it read its log again, unless it has taken a snapshot since",
	},
	{
		hazard: "commit-before-flush", issue: "a shortcut of Kafka (KafkaRaftClient.flushLeaderLog)",
		remedy: "run three controllers; while there is only one voter, a loss of power can take the last changes that it has acknowledged",
	},
}

// libraryOf names the profile of the library that has written a trace. A trace of RPCs shows it only by its keys.
func libraryOf(g *spec.Group) string {
	if slices.Contains(g.Keys, "leaderCommit from LeaderCommitIndex") && slices.Contains(g.Keys, "prevLogIndex from PrevLogEntry") {
		return "hashicorp"
	}
	return g.Profile.Name
}

// nameKnownFault gives a finding the help of the library's fault that it matches, if there is one.
func (t *trial) nameKnownFault(f *Finding) {
	for _, k := range knownFaults {
		if slices.Contains(k.rules, f.Rule.ID) && strings.HasPrefix(f.About, k.about) && k.library == libraryOf(t.group) {
			f.Help = "this matches " + k.issue + ": " + k.remedy
			t.hasKnownFault = true
		}
	}
}

// noteHazards adds the hazards of a group to a summary, except the skipped ones. Lines of several clusters, or in the wrong order, show none.
func (t *trial) noteHazards(s *Summary, skipped []string) {
	if t.lines.guesses() != nil {
		return
	}
	for _, h := range t.first.Hazards {
		if slices.Contains(skipped, h.Name) {
			continue
		}
		if i := slices.IndexFunc(s.Hazards, func(listed Hazard) bool { return listed.Name == h.Name }); i >= 0 {
			s.Hazards[i].Count += h.Count
			continue
		}
		k := knownFaults[slices.IndexFunc(knownFaults, func(k knownFault) bool { return k.hazard == h.Name })]
		s.Hazards = append(s.Hazards, Hazard{h, k.issue, k.remedy})
	}
}

// unproved is what must be true, beside the rules, for some steps to be safe. [spec.Book.Unproved] has the names of the kinds.
var unproved = assume.List{
	{Kind: assume.Bootstrap, Text: "all servers that were bootstrapped got the same first entries, and they are a majority (bootstrapTerm)"},
	{Kind: assume.WipedServer, Text: "no server still takes the one that came back empty for the member that it was"},
	{Kind: assume.ActiveConfigs, Text: "any change of the voters is safe if every active configuration agrees (uncheckedConfigs)"},
	{Kind: assume.SignedCommits, Text: "it is safe to ignore the entries after the last signature in elections (signedCommits)"},
	{Kind: assume.TermFirst, Text: "a crash that loses a term also loses the entries of that term"},
	{Kind: assume.JointGivenUp, Text: "it is safe to leave a joint configuration for other voters than its new ones"},
	{Kind: assume.LeaderResumes, Text: "a leader that restarts with all its entries may resume its term"},
	{Kind: assume.FreshReads, Text: "the reads without a BeginRead line were not stale"},
	{Kind: assume.InstantVoters, Text: "BecomeObserver and BecomeVoter change the voters safely, although no entry of the log holds the change"},
	{Kind: assume.LaterCommit, Text: "it is safe for a server to learn a commit that was made in a later term than its own"},
}

// noteUnproved adds the assumptions that the steps of a group need to a summary.
func (t *trial) noteUnproved(s *Summary) {
	if checksMajorities := showsMessages(t.group) || t.group.WholeRun; checksMajorities {
		s.noteUnproved(t.first.Unproved)
	}
}

func (s *Summary) noteUnproved(names []string) {
	for _, a := range unproved {
		if slices.Contains(names, a.Kind.String()) {
			a.Source = assume.FromProfile
			s.Unproved = s.Unproved.With(assume.List{a})
		}
	}
}
