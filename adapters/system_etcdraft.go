package adapters

import "github.com/tracecheck/tracecheck/spec"

// etcdRaft is etcd's raft library, which also runs in CockroachDB, Docker's swarm and many others.
var etcdRaft = system{
	name:     "etcd's raft",
	library:  true,
	adapters: []string{"etcd-server"},

	alarms: []message{
		// A leader sends as commit index at most what the member has acknowledged.
		{
			text:    ") is out of range [lastIndex(",
			pattern: `tocommit\((?P<should>\d+)\) is out of range \[lastIndex\((?P<has>\d+)\)\](?:\. Was the raft log corrupted, truncated, or lost\?)?`,
			rule:    LogLost, repair: spec.RepairMember,
			means:    lostAcknowledged,
			versions: "3.2 to 3.7",
			built:    `panic: tocommit(5588980) is out of range [lastIndex(3)]. Was the raft log corrupted, truncated, or lost?`,
		},
		{
			text:    "state.commit ",
			pattern: `state\.commit (?P<should>\d+) is out of range \[\d+, (?P<has>\d+)\]`,
			rule:    LogLost, repair: spec.RepairMember,
			means:    lostCommitted,
			versions: "3.2 to 3.7",
			built:    `raft2026/03/02 10:00:00 PANIC: 8e9e05c52164694d state.commit 90 is out of range [5, 70]`,
		},
		{
			text:    ") is out of range [prevApplied(",
			pattern: `applied\((?P<should>\d+)\) is out of range \[prevApplied\(\d+\), committed\((?P<has>\d+)\)\]`,
			rule:    LogLost, repair: spec.RepairMember,
			means:    lostApplied,
			versions: "3.2 to 3.7",
			built:    `panic: applied(1200) is out of range [prevApplied(0), committed(3)]`,
		},
		{
			text:    ") is unavailable from storage",
			pattern: `entries\[\d+:\d+\) is unavailable from storage`,
			rule:    LogLost, repair: spec.RepairMember,
			means:    "entries are missing from the log of this member",
			versions: "3.2 to 3.7",
			built:    `panic: entries[5:9) is unavailable from storage`,
		},
		{
			text:     ") is out of range [committed(",
			pattern:  `after\((?P<after>\d+)\) is out of range \[committed\((?P<committed>\d+)\)\]`,
			rule:     CommittedChanged,
			means:    replacedAfter,
			versions: "3.2 to 3.7",
			built:    `panic: after(7) is out of range [committed(9)]`,
		},
		{
			text:     "conflict with committed entry [committed(",
			pattern:  `entry (?P<index>\d+) conflict with committed entry \[committed\((?P<committed>\d+)\)\]`,
			rule:     CommittedChanged,
			means:    replaced,
			versions: "3.2 to 3.7",
			built:    `panic: entry 12 conflict with committed entry [committed(14)]`,
		},
		{
			text:     "invalid transition [",
			pattern:  `invalid transition \[(?P<from>leader|follower) -> (?P<to>(?:pre-)?candidate|leader)\]`,
			rule:     ImpossibleState,
			means:    "this member was about to change from ${from} to ${to}, which Raft does not allow",
			versions: "3.2 to 3.7",
			built:    `panic: invalid transition [leader -> candidate]`,
		},
		{
			text:     "panic: removed all voters",
			rule:     ImpossibleState,
			means:    "a change of members would leave the cluster without a voter",
			versions: "3.4 to 3.7",
			built:    `panic: removed all voters`,
		},
		{
			text:     "attempted to restore snapshot as leader",
			rule:     ImpossibleState,
			means:    "this member leads, and was sent a snapshot of its term",
			versions: "3.4 to 3.7",
			built:    `{"level":"warn","ts":"2026-03-02T10:00:00.000100Z","msg":"8e9e05c52164694d attempted to restore snapshot as leader; should never happen"}`,
		},
		{
			text:     "panic: need non-empty snapshot",
			rule:     ImpossibleState,
			means:    "this leader must send a snapshot, and has none",
			versions: "3.2 to 3.7",
			built:    `panic: need non-empty snapshot`,
		},
	},

	troubles: []message{
		{
			text:     "found conflict at index",
			pattern:  `found conflict at index (?P<at>\d+)`,
			kind:     spec.Trouble,
			means:    "replaced its log from entry ${at} on, because it differed from the leader's",
			versions: "3.2 to 3.7",
			recorded: `raft2026/12/26 12:32:09 INFO: found conflict at index 49 [existing term: 2, conflicting term: 3]`,
		},
	},

	ordinary: []string{
		"stepped down to follower since quorum is not active",
	},
}
