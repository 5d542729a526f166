package systems

import "github.com/tracecheck/tracecheck/spec"

// NuRaft is NuRaft, with ClickHouse Keeper around it. Its starts and stops are in its mapping.
var NuRaft = &System{
	Name:     "NuRaft",
	Library:  true,
	Adapters: []string{"nuraft"},
	Words:    []string{"keeper"},

	MissesFollowers: true,

	Life: []Message{
		{
			Text:     "log store start 1, end 0",
			Kind:     spec.FindsNoData,
			Versions: "3.0",
			Built:    `log store start 1, end 0`,
		},
	},

	Alarms: []Message{
		{
			Text:     "with same term, there must be a bug",
			Pattern:  `from another leader ?\((?P<other>\d+)\) with same term, there must be a bug`,
			Rule:     TwoLeaders,
			Means:    "server ${other} leads in the same term as this one",
			Versions: "1.1 to 3.0",
			Built:    `2026.03.02 10:00:00.000001 [ 41 ] {} <Warning> RaftInstance: Receive AppendEntriesRequest from another leader (3) with same term, there must be a bug. Invoking the callback.`,
		},
		{
			Text:     "rollback sm commit index from",
			Pattern:  `rollback sm commit index from (?P<should>\d+) to (?P<has>\d+)`,
			Rule:     CommittedChanged,
			Means:    "this server dropped ${entries} that it had committed and applied",
			Versions: "1.1 to 3.0",
			Built:    `2026.03.02 10:00:00.000001 [ 41 ] {} <Error> RaftInstance: rollback sm commit index from 7202 to 7180, it shouldn't happen and may indicate data loss`,
		},
		{
			Text:     "rollback quick commit index from",
			Pattern:  `rollback quick commit index from (?P<should>\d+) to (?P<has>\d+)`,
			Rule:     CommittedChanged,
			Means:    "this server dropped ${entries} that it knew to be committed",
			Versions: "1.1 to 3.0",
			Built:    `2026.03.02 10:00:00.000001 [ 41 ] {} <Warning> RaftInstance: rollback quick commit index from 7202 to 7180`,
		},
		{
			Text:    "must be log corruption",
			Pattern: `empty log at idx (?P<index>\d+), must be log corruption`,
			Rule:    LogDamaged, Repair: spec.RepairMember,
			Means:    "entry ${index} of this server's log cannot be read from its disk",
			Versions: "1.1 to 3.0",
			Built:    `2026.03.02 10:00:00.000001 [ 41 ] {} <Fatal> RaftInstance: empty log at idx 1207, must be log corruption`,
		},
		{
			Text: "Digest for nodes is not matching",
			Rule: DataDiffer, Repair: spec.RepairDiverged,
			Means:    "the data of this server differ from the leader's",
			Versions: "Keeper 22.8 to 25.7",
			Built:    `2026.03.02 10:00:00.000001 [ 41 ] {} <Fatal> KeeperStateMachine: Digest for nodes is not matching after preprocessing request of type 'Create'.`,
		},
		{
			Text:     "would have rolled back already committed logs",
			Pattern:  "Refused an `append_entries` request from server (?P<other>\\d+) \\(term (?P<term>\\d+)\\) which would have rolled back already committed logs(?:: it wanted to overwrite starting at log index \\d+)?",
			Rule:     CommittedChanged,
			Means:    "server ${other}, which leads term ${term}, wants to replace entries that are committed here",
			Versions: unverified,
			Built:    "2026.03.02 10:00:00.000001 [ 41 ] {} <Error> KeeperServer: Refused an `append_entries` request from server 2 (term 7) which would have rolled back already committed logs: it wanted to overwrite starting at log index 90",
		},
		{
			Text:    "Some records were lost",
			Pattern: `Some records were lost, last committed log index (?P<committed>\d+), smallest available log index on disk (?P<index>\d+)\. Manual intervention`,
			Rule:    LogLost, Repair: spec.RepairMember,
			Means:    "the log of this server begins with entry ${index}, and its snapshot ends at ${committed}: the entries in between are lost",
			Versions: unverified,
			Built:    `Code: 246. DB::Exception: Some records were lost, last committed log index 40, smallest available log index on disk 90. Manual intervention is necessary`,
		},
		{
			Text:     "goes after broken changelog entry",
			Pattern:  `Removing changelog \S+,? because it'?s? goes after broken changelog entry`,
			Rule:     LogDamaged,
			Means:    "the log of this server is damaged on its disk, and it drops what follows",
			Next:     "it fetches what it dropped from the leader: check that this replica catches up, and look at its disk",
			Versions: unverified,
			Built:    `2026.03.02 10:00:00.000001 [ 41 ] {} <Warning> KeeperLogStore: Removing changelog /data/changelog_1_100.bin, because it goes after broken changelog entry`,
		},
	},
}
