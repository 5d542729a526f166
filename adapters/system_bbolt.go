package adapters

// bbolt is the database in which hashicorp/raft keeps its log, and etcd its data. Other programs of a host use it too, so
// its messages name no repair.
var bbolt = system{
	name:    "bbolt",
	library: true,

	alarms: []message{
		{
			text:     "freepages: failed to get all reachable pages",
			pattern:  `freepages: failed to get all reachable pages.*`,
			rule:     LogDamaged,
			means:    "the database file of this member is damaged",
			versions: "1.3 to 1.4",
			built:    `panic: freepages: failed to get all reachable pages (page 7: multiple references)`,
		},
		{
			text:     "invalid freelist page",
			pattern:  `invalid freelist page: \d+.*`,
			rule:     LogDamaged,
			means:    "the database file of this member is damaged",
			versions: "1.3 to 1.4",
			built:    `panic: invalid freelist page: 3, page type is leaf`,
		},
	},
}
