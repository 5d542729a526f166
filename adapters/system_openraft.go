package adapters

import "github.com/tracecheck/tracecheck/spec"

// openraft is a library. The program around it has its own starts and stops.
var openraft = system{
	name:     "openraft",
	library:  true,
	adapters: []string{"openraft"},

	alarms: []message{
		// The leader says this of another server, so it is no reason to repair the one that wrote it.
		{
			text:     "follower log reversion is not allowed",
			pattern:  `follower log reversion is not allowed.*`,
			rule:     LogLost,
			means:    "a follower has lost entries that it had acknowledged",
			next:     "find out which follower was wiped or restored, and copy the data folders of all members",
			versions: "0.9 to 0.10",
			built:    "follower log reversion is not allowed without `allow_log_reversion` enabled; matching: T1-N1-5; conflict: 1",
		},
		{
			text:    "inverted log order",
			pattern: `inverted log order.*store is corrupted`,
			rule:    LogDamaged, repair: spec.RepairMember,
			means:    "the log of this server does not fit what it has applied or purged",
			versions: "0.10",
			built:    `inverted log order in log store: last_log_id(T1-N1.5) < last_purged_log_id(T1-N1.9); the log store is corrupted`,
		},
	},
}
