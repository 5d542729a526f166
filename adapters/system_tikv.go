package adapters

import "github.com/tracecheck/tracecheck/spec"

// tikv has a group of its library raft-rs for each region.
var tikv = system{
	name:     "TiKV",
	adapters: []string{"tikv"},
	group:    groupsNamed("region", `(?:region_id[:=] ?|\[region )(\d+)`),

	alarms: []message{
		{
			text:    "is out of range [last_index ",
			pattern: `to_commit (?P<should>\d+) is out of range \[last_index (?P<has>\d+)\]`,
			rule:    LogLost, repair: spec.RepairMember,
			means:    lostAcknowledged,
			versions: "raft-rs 0.4 to 0.7",
			built:    `[2026/03/02 10:00:00.001 +00:00] [FATAL] [lib.rs:509] ["to_commit 21 is out of range [last_index 17], raft_id: 5, region_id: 73"]`,
		},
		{
			text:    "hs.commit ",
			pattern: `hs\.commit (?P<should>\d+) is out of range \[\d+, (?P<has>\d+)\]`,
			rule:    LogLost, repair: spec.RepairMember,
			means:    lostCommitted,
			versions: "raft-rs 0.4 to 0.7",
			built:    `[2026/03/02 10:00:00.001 +00:00] [FATAL] [lib.rs:509] ["hs.commit 9 is out of range [5, 7], raft_id: 4"]`,
		},
		{
			text:    ") is out of range [prev_applied(",
			pattern: `applied\((?P<should>\d+)\) is out of range \[prev_applied\(\d+\), committed\((?P<has>\d+)\)\]?`,
			rule:    LogLost, repair: spec.RepairMember,
			means:    lostApplied,
			versions: "raft-rs 0.4 to 0.7",
			built:    `[2026/03/02 10:00:00.001 +00:00] [FATAL] [lib.rs:509] ["applied(12) is out of range [prev_applied(0), committed(3)], raft_id: 4"]`,
		},
		{
			text:    "unexpected raft log index",
			pattern: `unexpected raft log index: last_index (?P<has>\d+) < applied_index (?P<should>\d+)`,
			rule:    LogLost, repair: spec.RepairMember,
			means:    lostApplied,
			versions: "3.0",
			built:    `[2026/03/02 10:00:00.001 +00:00] [FATAL] [lib.rs:509] ["[region 2] 5 unexpected raft log index: last_index 10 < applied_index 25"]`,
		},
		{
			text:    "doesn't exist, may lose data",
			pattern: `(?:entry at (?:apply index )?|log at recorded commit index \[\d+\] )(?P<index>\d+) doesn't exist, may lose data`,
			rule:    LogLost, repair: spec.RepairMember,
			means:    "this replica has lost entry ${index} of its log",
			versions: "3.0 to 8.5",
			built:    `[2026/03/02 10:00:00.001 +00:00] [FATAL] [lib.rs:509] ["[region 2] 5 validate state fail: log at recorded commit index [6] 701 doesn't exist, may lose data, region 2"]`,
		},
		{
			text: "max(commit index, recorded commit index) > last index",
			rule: LogLost, repair: spec.RepairMember,
			means:    "this replica has lost entries that it knows to be committed",
			versions: "6.5 to 8.5",
			built:    `[2026/03/02 10:00:00.001 +00:00] [FATAL] [lib.rs:509] ["[region 2] 5 validate state fail: max(commit index, recorded commit index) > last index, region 2"]`,
		},
		{
			text: "term of raft state < commit term of apply state",
			rule: LogLost, repair: spec.RepairMember,
			means:    "this replica has an older term than the entries that it has applied",
			versions: "6.5 to 8.5",
			built:    `[2026/03/02 10:00:00.001 +00:00] [FATAL] [lib.rs:509] ["[region 2] 5 validate state fail: term of raft state < commit term of apply state, region 2"]`,
		},
		{
			text:     "conflict with committed entry",
			pattern:  `entry (?P<index>\d+) conflict with committed entry (?P<committed>\d+)`,
			rule:     CommittedChanged,
			means:    replaced,
			versions: "raft-rs 0.4 to 0.7",
			built:    `[2026/03/02 10:00:00.001 +00:00] [FATAL] [lib.rs:509] ["entry 12 conflict with committed entry 14"]`,
		},
		{
			text:     "commit state jump backward",
			rule:     CommittedChanged,
			means:    "the commit index of this replica would go back",
			versions: "4.0 to 8.5",
			built:    `[2026/03/02 10:00:00.001 +00:00] [FATAL] [lib.rs:509] ["[region 2] 5 commit state jump backward (21, 6) -> (17, 6)"]`,
		},
		{
			text:    "not correct, want",
			pattern: `\[region \d+\] (?:\d+ )?hash (?:at \d+ )?not correct, want .*?(?:!!!|$)`,
			rule:    DataDiffer, repair: spec.RepairDiverged,
			means:    "the data of this replica differ from those of the others",
			versions: "3.0 to 8.5",
			built:    `[2026/03/02 10:00:00.001 +00:00] [FATAL] [lib.rs:509] ["[region 4] 7 hash at 21 not correct, want \"ab\", got \"cd\"!!!"]`,
		},
	},

	life: []message{
		{
			text:     "Welcome to TiKV",
			kind:     spec.ProcessStarts,
			means:    "TiKV",
			versions: "3.0 to 8.5",
			built:    `[2026/03/02 10:00:00.001 +00:00] [INFO] [lib.rs:88] ["Welcome to TiKV"]`,
		},
		{
			text:     ", stopping server...",
			pattern:  `receive signal (?P<signal>\w+), stopping server`,
			kind:     spec.ShutsDown,
			means:    "${signal}",
			versions: "3.0 to 8.5",
			built:    `[2026/03/02 10:00:00.001 +00:00] [INFO] [signal_handler.rs:19] ["receive signal 15, stopping server..."]`,
		},
		{
			text:     ", starting graceful shutdown...",
			pattern:  `receive signal (?P<signal>\w+), starting graceful`,
			kind:     spec.ShutsDown,
			means:    "${signal}",
			versions: "the source of 2026",
			built:    `[2026/03/02 10:00:00.001 +00:00] [INFO] [signal_handler.rs:19] ["receive signal 15, starting graceful shutdown..."]`,
		},
		{
			text:     "Unsafe recovery, enter force leader state",
			kind:     spec.Forced,
			means:    "unsafe recovery",
			versions: "6.5 to 8.5",
			built:    `[2026/03/02 10:00:00.001 +00:00] [INFO] [peer.rs:1978] ["Unsafe recovery, enter force leader state"] [peer_id=7] [region_id=4]`,
		},
	},

	deaths: []message{
		{
			text:     "] [FATAL] [",
			pattern:  `\] \[FATAL\] \[\w+\.rs:\d+\] \["(?P<error>(?:[^"\\]|\\.)*)"`,
			kind:     spec.Dies,
			means:    "${error}",
			versions: "9.0",
			built:    `[2026/03/02 10:00:00.001 +00:00] [FATAL] [server.rs:310] ["failed to start node: Engine(Other(\"IO error: No space left on device\"))"]`,
		},
	},
}
