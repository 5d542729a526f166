package adapters

import "github.com/tracecheck/tracecheck/spec"

// sofajraft is SOFAJRaft, and braft, whose messages it has taken over. Its starts and stops are in its mapping.
var sofajraft = system{
	name:     "SOFAJRaft",
	library:  true,
	adapters: []string{"sofajraft"},

	alarms: []message{
		{
			text:     "declares that it is the leader",
			pattern:  `Another peer[ =](?P<other>\S+) declares that it is the leader at term[ =](?P<term>\d+) which (?:was|is) occupied by leader[ =]?(?P<leader>\S*[^\s.])?`,
			rule:     TwoLeaders,
			means:    "${other} leads term ${term}, and so does ${leader}",
			versions: "1.2 to 1.4, braft 1.0 to 1.1",
			built:    `2026-03-02 10:00:00,000 ERROR Another peer k3:8081 declares that it is the leader at term 5 which was occupied by leader k2:8081.`,
		},
		{
			text:     "Can't truncate logs before ",
			pattern:  `Can't truncate logs before (?:appliedId=LogId \[index|_applied_id)=(?P<committed>\d+).*?(?:lastIndexKept|last_log_kept)=(?P<after>\d+)`,
			rule:     CommittedChanged,
			means:    replacedAfter,
			versions: "1.2 to 1.4, braft 1.0 to 1.1",
			built:    `2026-03-02 10:00:00,000 ERROR FATAL ERROR: Can't truncate logs before appliedId=LogId [index=14, term=3], lastIndexKept=11`,
		},
		{
			text:    "Corrupted entry at index=",
			pattern: `Corrupted entry at index=(?P<index>\d+), term=\d+, expectedChecksum=`,
			rule:    LogDamaged, repair: spec.RepairGroup,
			means:    "entry ${index} of this server's log is damaged on its disk",
			versions: "1.2 to 1.4, braft 1.0 to 1.1",
			built:    `2026-03-02 10:00:00,000 ERROR Corrupted entry at index=1207, term=3, expectedChecksum=111, realChecksum=222`,
		},
	},

	troubles: []message{
		{
			text:     "Fail to issue RPC to",
			pattern:  `Fail to issue RPC to (?P<peer>[^,\s]+)`,
			kind:     spec.CannotReach,
			versions: "1.2 to 1.4",
			recorded: `2026-12-25 23:35:30,735 WARN Fail to issue RPC to 127.0.0.11:7848, consecutiveErrorTimes=1, error=Status[EINTERNAL<1004>: RPC exception:Invoke timeout when invoke with callback.The address is 127.0.0.11:7848], groupId=orders`,
		},
		{
			text:     "Channel in TRANSIENT_FAILURE",
			pattern:  `state: (?P<peer>\S+[^.\s])`,
			kind:     spec.CannotReach,
			versions: "1.3",
			built:    `2026-03-02 10:00:00,000 WARN Channel in TRANSIENT_FAILURE state: 10.0.0.2:7848.`,
		},
		{
			text:     " _consecutive_error_times=",
			pattern:  `ail to issue RPC to (?P<peer>\S+) `,
			kind:     spec.CannotReach,
			versions: "braft 1.0 to 1.1",
			built:    `W0302 10:00:00.000001 41 replicator.cpp:397] Group g fail to issue RPC to 10.0.0.2:8100:0 _consecutive_error_times=1, [E112]Not connected to 10.0.0.2:8100 yet`,
		},
		{
			text:     "VoteResponse from ",
			pattern:  `VoteResponse from (?P<peer>\S+) error: `,
			kind:     spec.CannotReach,
			versions: "1.2 to 1.4, braft 1.0 to 1.1",
			built:    `W0302 10:00:00.000001 41 node.cpp:1559] node g:10.0.0.1:8100:0 received PreVoteResponse from 10.0.0.2:8100:0 error: [E112]Not connected to 10.0.0.2:8100 yet`,
		},
		{
			text:     "alive nodes don't satisfy quorum",
			kind:     spec.Trouble,
			means:    "stepped down because it heard from no majority",
			next:     lostQuorum,
			symptom:  true,
			versions: "1.2 to 1.4, braft 1.0 to 1.1",
			built:    `W0302 10:00:00.000001 41 node.cpp:780] node g:10.0.0.1:8100:0 term 3 steps down when alive nodes don't satisfy quorum dead_nodes: 10.0.0.2:8100:0`,
		},
	},

	ordinary: []string{
		"Do not set snapshot uri",
		"Failed to find a usable hardware address",
		"JRaft SET ",
		"channel init failed",
		"Fail to init sending channel",
		"Fail to start replicator",
		"Fail to add a replicator",
		"Fail to check replicator connection",
		"received invalid PreVoteResponse",
		"received invalid RequestVoteResponse",
		"try to send a probe request",
		"reject term_unmatched",
		"ignore stale AppendEntriesRequest",
		"state=Destroyed",
	},
}
