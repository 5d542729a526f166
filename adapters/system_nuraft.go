package adapters

import "github.com/tracecheck/tracecheck/spec"

// nuraft is NuRaft, with ClickHouse Keeper around it. Its starts and stops are in its mapping.
var nuraft = system{
	name:     "NuRaft",
	library:  true,
	adapters: []string{"nuraft"},
	words:    []string{"keeper"},

	alarms: []message{
		{
			text:     "with same term, there must be a bug",
			pattern:  `from another leader ?\((?P<other>\d+)\) with same term, there must be a bug`,
			rule:     TwoLeaders,
			means:    "server ${other} leads in the same term as this one",
			versions: "1.1 to 3.0",
			built:    `2026.03.02 10:00:00.000001 [ 41 ] {} <Warning> RaftInstance: Receive AppendEntriesRequest from another leader (3) with same term, there must be a bug. Invoking the callback.`,
		},
		{
			text:     "rollback sm commit index from",
			pattern:  `rollback sm commit index from (?P<should>\d+) to (?P<has>\d+)`,
			rule:     CommittedChanged,
			means:    "this server dropped ${entries} that it had committed and applied",
			versions: "1.1 to 3.0",
			built:    `2026.03.02 10:00:00.000001 [ 41 ] {} <Error> RaftInstance: rollback sm commit index from 7202 to 7180, it shouldn't happen and may indicate data loss`,
		},
		{
			text:     "rollback quick commit index from",
			pattern:  `rollback quick commit index from (?P<should>\d+) to (?P<has>\d+)`,
			rule:     CommittedChanged,
			means:    "this server dropped ${entries} that it knew to be committed",
			versions: "1.1 to 3.0",
			built:    `2026.03.02 10:00:00.000001 [ 41 ] {} <Warning> RaftInstance: rollback quick commit index from 7202 to 7180`,
		},
		{
			text:    "must be log corruption",
			pattern: `empty log at idx (?P<index>\d+), must be log corruption`,
			rule:    LogDamaged, repair: spec.RepairMember,
			means:    "entry ${index} of this server's log cannot be read from its disk",
			versions: "1.1 to 3.0",
			built:    `2026.03.02 10:00:00.000001 [ 41 ] {} <Fatal> RaftInstance: empty log at idx 1207, must be log corruption`,
		},
		{
			text: "Digest for nodes is not matching",
			rule: DataDiffer, repair: spec.RepairDiverged,
			means:    "the data of this server differ from the leader's",
			versions: "Keeper 22.8 to 25.7",
			built:    `2026.03.02 10:00:00.000001 [ 41 ] {} <Fatal> KeeperStateMachine: Digest for nodes is not matching after preprocessing request of type 'Create'.`,
		},
		{
			text:     "would have rolled back already committed logs",
			pattern:  "Refused an `append_entries` request from server (?P<other>\\d+) \\(term (?P<term>\\d+)\\) which would have rolled back already committed logs(?:: it wanted to overwrite starting at log index \\d+)?",
			rule:     CommittedChanged,
			means:    "server ${other}, which leads term ${term}, wants to replace entries that are committed here",
			versions: unverified,
			built:    "2026.03.02 10:00:00.000001 [ 41 ] {} <Error> KeeperServer: Refused an `append_entries` request from server 2 (term 7) which would have rolled back already committed logs: it wanted to overwrite starting at log index 90",
		},
		{
			text:    "Some records were lost",
			pattern: `Some records were lost, last committed log index (?P<committed>\d+), smallest available log index on disk (?P<index>\d+)\. Manual intervention`,
			rule:    LogLost, repair: spec.RepairMember,
			means:    "the log of this server begins with entry ${index}, and its snapshot ends at ${committed}: the entries in between are lost",
			versions: unverified,
			built:    `Code: 246. DB::Exception: Some records were lost, last committed log index 40, smallest available log index on disk 90. Manual intervention is necessary`,
		},
		{
			text:     "goes after broken changelog entry",
			pattern:  `Removing changelog \S+,? because it'?s? goes after broken changelog entry`,
			rule:     LogDamaged,
			means:    "the log of this server is damaged on its disk, and it drops what follows",
			next:     "it fetches what it dropped from the leader: check that this replica catches up, and look at its disk",
			versions: unverified,
			built:    `2026.03.02 10:00:00.000001 [ 41 ] {} <Warning> KeeperLogStore: Removing changelog /data/changelog_1_100.bin, because it goes after broken changelog entry`,
		},
	},
}
