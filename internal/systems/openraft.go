package systems

import "github.com/tracecheck/tracecheck/spec"

// Openraft is a library. The program around it has its own starts and stops.
var Openraft = &System{
	Name:     "openraft",
	Library:  true,
	Adapters: []string{"openraft"},

	// A leader of 0.10 warns only once of a follower that is gone, and never of one that does not catch up. One of 0.9 logs no return.
	HidesHealth: true,

	Alarms: []Message{
		// The leader says this of another server, so it is no reason to repair the one that wrote it. Only a debug build has it.
		{
			Text:     "follower log reversion is not allowed",
			Pattern:  `follower log reversion is not allowed.*`,
			Rule:     LogLost,
			Means:    "a follower has lost entries that it had acknowledged",
			Next:     "find out which follower was wiped or restored, and copy the data directories of all members",
			Versions: "0.9 to 0.10",
			Built:    "follower log reversion is not allowed without `allow_log_reversion` enabled; matching: T1-N1-5; conflict: 1",
		},
		{
			Text:    "inverted log order",
			Pattern: `inverted log order.*store is corrupted`,
			Rule:    LogDamaged, Repair: spec.RepairMember,
			Means:    "the log of this server does not match what it has applied or purged",
			Versions: "0.10",
			Built:    `inverted log order in log store: last_log_id(T1-N1.5) < last_purged_log_id(T1-N1.9); the log store is corrupted`,
		},
	},

	Ordinary: []string{
		"RPCError err=", "ReplicationCore recv RPCError", "update progress error", "backoff mode: drain events", "no update to inflight data",
		"A message will be ignored because vote changed", "error=seen a higher vote",
	},
}
