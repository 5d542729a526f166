package adapters

import "github.com/tracecheck/tracecheck/spec"

// dqlite runs in MicroK8s and LXD. Its starts and stops are in its mapping.
var dqlite = system{
	name:     "dqlite",
	adapters: []string{"dqlite"},
	words:    []string{"dqlite"},

	alarms: []message{
		{
			text:    "raft_start(): io:",
			pattern: `raft_start\(\): io: .*(?:checksum|corrupt|invalid|unexpected|past last snapshot|past first log index|behind last snapshot|entries count|file is empty|file has only|entries \(expected|instead of|version is set to zero|are both at version)[^"\\]*`,
			rule:    LogDamaged, repair: spec.RepairMember,
			means:    "the log of this server cannot be read from its disk",
			versions: "raft 0.9 to 0.18",
			built:    `start node: raft_start(): io: closed segment 0000000000000090-0000000000000120 is past last snapshot snapshot-3-40-5`,
		},
		{
			text:     "new index conflicts with committed entry",
			rule:     CommittedChanged,
			means:    "the leader wants to replace an entry that is committed here",
			versions: "raft 0.9 to 0.18",
			built:    `LIBRAFT   1772445600000000001 src/replication.c:1012 new index conflicts with committed entry -> shutdown`,
		},
	},

	deaths: []message{
		{
			text:     "raft_start(): ",
			pattern:  `(?P<error>raft_start\(\): [^"\\]*)`,
			kind:     spec.Dies,
			means:    "${error}",
			versions: "raft 0.9 to 0.18",
			built:    `start node: raft_start(): io: scan data directory: permission denied`,
		},
	},

	ordinary: []string{
		"a configuration change is already in progress",
		"no known leader",
	},
}
