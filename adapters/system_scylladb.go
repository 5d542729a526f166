package adapters

import "github.com/tracecheck/tracecheck/spec"

// scylladb uses Raft for its schema and its topology. Its starts and stops are in its mapping.
var scylladb = system{
	name:     "ScyllaDB",
	adapters: []string{"scylladb"},
	words:    []string{"scylla"},

	alarms: []message{
		{
			text:     "from an unexpected leader",
			pattern:  `Got append request/install snapshot/read_quorum from an unexpected leader.*`,
			rule:     TwoLeaders,
			means:    "this server heard from two leaders in one term",
			versions: "5.2 to the source of 2026",
			built:    `ERROR 2026-03-02 10:00:00,001 [shard 0] raft - Got append request/install snapshot/read_quorum from an unexpected leader, expected leader: a1, message from: b2`,
		},
		{
			text: "committed index cannot be larger then persisted one",
			rule: LogLost, repair: spec.RepairMember,
			means:    "this server has lost entries that it knows to be committed",
			versions: "6.0 to the source of 2026",
			built:    `ERROR 2026-03-02 10:00:00,001 [shard 0] raft - Raft init failed: committed index cannot be larger then persisted one`,
		},
	},

	troubles: []message{
		{
			text:     "has restarted, now UP",
			pattern:  `Node (?P<node>\S+) has restarted, now UP`,
			kind:     spec.Trouble,
			means:    "saw that ${node} restarted",
			versions: "5.2 to the source of 2026",
			built:    `INFO  2026-03-02 10:00:00,001 [shard 0] gossip - Node 10.0.0.2 has restarted, now UP, status = NORMAL`,
		},
		{
			text:     " is now DOWN",
			pattern:  `(?:InetAddress|Node) (?P<peer>\S+) is now DOWN`,
			kind:     spec.CannotReach,
			versions: "5.2 to the source of 2026",
			built:    `INFO  2026-03-02 10:00:00,001 [shard 0] gossip - InetAddress 10.0.0.2 is now DOWN, status = NORMAL`,
		},
		{
			text:     "there is no raft quorum",
			pattern:  `total voters count:? (?P<all>\d+), alive voters count:? (?P<alive>\d+)`,
			kind:     spec.Leaderless,
			means:    "has no quorum: ${alive} of ${all} voters are alive",
			versions: "6.0 to the source of 2026",
			built:    `WARN  2026-03-02 10:00:00,001 [shard 0] raft_group_registry - group [a1] raft operation [read_barrier] timed out, there is no raft quorum, total voters count 3, alive voters count 1`,
		},
	},
}
