package adapters

import "github.com/tracecheck/tracecheck/spec"

// dragonboat is a library with a group for each shard.
var dragonboat = system{
	name:     "dragonboat",
	library:  true,
	adapters: []string{"dragonboat"},
	group:    groupsNamed("shard", `\[0*(\d+):\d{5}\]`),

	alarms: []message{
		{
			text:    "invalid commitTo index",
			pattern: `invalid commitTo index (?P<should>\d+), lastIndex\(\) (?P<has>\d+)`,
			rule:    LogLost, repair: spec.RepairMember,
			means:    lostAcknowledged,
			versions: "2.1 to 4.0",
			recorded: `panic: invalid commitTo index 46, lastIndex() 3`,
		},
		{
			text:    "got out of range state",
			pattern: `got out of range state, st\.commit (?P<should>\d+), range\[\d+,(?P<has>\d+)\]`,
			rule:    LogLost, repair: spec.RepairMember,
			means:    lostCommitted,
			versions: "2.1 to the source of 2025",
			built:    `panic: [00007:00002] t4 got out of range state, st.commit 90, range[5,70]`,
		},
		{
			text:     "committed value moving backwards",
			pattern:  `committed value moving backwards.*`,
			rule:     LogLost,
			means:    "the commit index of this replica would go back",
			versions: "the source of 2025",
			built:    `panic: committed value moving backwards index 9, committed 11`,
		},
		{
			text:     "conflicts with committed entry, committed",
			pattern:  `entry (?P<index>\d+) conflicts with committed entry, committed (?P<committed>\d+)`,
			rule:     CommittedChanged,
			means:    replaced,
			versions: "2.1 to the source of 2025",
			built:    `panic: entry 9 conflicts with committed entry, committed 11`,
		},
		{
			text:     "committed entries being changed",
			pattern:  `committed entries being changed, committed (?P<committed>\d+), first idx (?P<index>\d+)`,
			rule:     CommittedChanged,
			means:    replaced,
			versions: "2.1 to the source of 2025",
			built:    `panic: committed entries being changed, committed 11, first idx 9`,
		},
		{
			text:     "transitioning to candidate state from leader",
			or:       []string{"transitioning to leader state from follower"},
			rule:     ImpossibleState,
			means:    "this replica was about to change its role in a way that Raft does not allow",
			versions: "2.1 to the source of 2025",
			built:    `panic: transitioning to candidate state from leader`,
		},
	},

	life: []message{
		// It says this only at level DEBUG, so its mapping must not promise a goodbye.
		{
			text:     " is stopping the nh stopper",
			kind:     spec.ShutsDown,
			versions: "3.3 to the source of 2025",
			built:    `2026-03-02 10:00:00.000100 D | dragonboat: 10.0.0.1:63000 is stopping the nh stopper`,
		},
	},

	troubles: []message{
		{
			text:     "became unreachable, affected",
			pattern:  `transport: (?P<peer>\S+) became unreachable`,
			kind:     spec.CannotReach,
			versions: "3.3 to 4.0",
			recorded: `2026-12-25 23:25:10.615040 W | transport: 127.0.0.11:63000 became unreachable, affected 1 nodes`,
		},
	},

	ordinary: []string{
		"mutual TLS disabled",
		"StaleRead called",
		"with higher term",
		"after receiving higher term",
		"RequestVote",
		"transport: send batch failed",
		"connect and process failed",
		"failed to get a connection to",
		"rejections, quorum is",
	},
}
