package adapters

import "github.com/tracecheck/tracecheck/spec"

// zeebe has a group for each partition. Its starts and stops are in its mapping.
var zeebe = system{
	name:     "Zeebe",
	adapters: []string{"zeebe"},
	group:    groupsNamed("partition", `(?:partition-|raft-server-\d+-)(\d+)`),

	alarms: []message{
		{
			text:     "but it is lower than the commit index",
			pattern:  `Expected to delete index after (?P<after>\d+), but it is lower than the commit index (?P<committed>\d+).*`,
			rule:     CommittedChanged,
			means:    replacedAfter,
			versions: "its source; the release is not known",
			built:    `java.lang.IllegalStateException: Expected to delete index after 9, but it is lower than the commit index 12. Deleting committed entries can lead to inconsistencies and is prohibited.`,
		},
		{
			text:     "majority of nodes has lost committed data",
			rule:     CommittedChanged,
			means:    "the leader lacks entries that are committed here",
			versions: unverified,
			built:    `java.lang.IllegalStateException: A majority of nodes has lost committed data: firstCommitIndex(3), lastflushedIndex(3) < commitIndex(90).`,
		},
		{
			text:    "Expected to find the same entry at a committed index",
			pattern: `Expected to find the same entry at a committed index on all nodes.*`,
			rule:    DataDiffer, repair: spec.RepairDiverged,
			means:    "the members hold different entries at a committed index",
			versions: unverified,
			built:    `java.lang.AssertionError: Expected to find the same entry at a committed index on all nodes, but found {0=Indexed{index=3}}`,
		},
		{
			text:    "Log segment may be corrupted",
			pattern: `Record doesn't match checksum\. Log segment may be corrupted`,
			rule:    LogDamaged, repair: spec.RepairMember,
			means:    "the log of this server is damaged on its disk",
			versions: unverified,
			built:    `io.camunda.zeebe.journal.CorruptedJournalException: Record doesn't match checksum. Log segment may be corrupted.`,
		},
	},
}
