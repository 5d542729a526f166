package systems

import "github.com/tracecheck/tracecheck/spec"

// MongoDB writes JSON from 4.4 on, and text before. Its starts and stops are in its mappings.
var MongoDB = &System{
	Name:     "MongoDB",
	Adapters: []string{"mongodb", "mongodb-text"},
	Words:    []string{"mongo"},
	LogsJSON: true,
	Manual:   "https://www.mongodb.com/docs/manual/tutorial/resync-replica-set-member/",

	Alarms: []Message{
		{
			Text:     `"msgid":5007100`,
			Rule:     CommittedChanged,
			Means:    "this member would have to roll back entries that are committed",
			Versions: "8.3",
			Recorded: `{"t":{"$date":"2026-12-25T21:50:09.846+00:00"},"s":"F",  "c":"ASSERT",   "id":23089,   "ctx":"BackgroundSync","msg":"Fatal assertion","attr":{"msgid":5007100,"location":"src/mongo/db/repl/rollback_impl.cpp:1231:5:mongo::StatusWith<mongo::repl::RollBackLocalOperations::RollbackCommonPoint> mongo::repl::RollbackImpl::_findCommonPoint(mongo::OperationContext*)"}}`,
		},
		{
			Text:     "Common point must be at least stable timestamp",
			Rule:     CommittedChanged,
			Means:    "this member would have to roll back entries that are committed",
			Versions: "4.4",
			Built:    `{"t":{"$date":"2026-03-02T10:00:00.000+00:00"},"s":"F",  "c":"ROLLBACK", "id":51121, "ctx":"BackgroundSync","msg":"Common point must be at least stable timestamp","attr":{"commonPoint":{"$timestamp":{"t":1772445500,"i":1}},"stableTimestamp":{"$timestamp":{"t":1772445590,"i":1}}}}`,
		},
	},

	Life: []Message{
		{
			Text:     "Detected unclean shutdown",
			Kind:     spec.FindsCrash,
			Versions: "8.3",
			Recorded: `{"t":{"$date":"2026-12-26T13:03:05.957+00:00"},"s":"W",  "c":"STORAGE",  "id":22271,   "ctx":"initandlisten","msg":"Detected unclean shutdown - Lock file is not empty","attr":{"lockFile":"/data/n1/mongod.lock"}}`,
		},
		// The next two are for versions without this message. The collections in config and local are not those of clients.
		{
			Text:     "Operations reverted by rollback",
			Pattern:  `"insert":(?P<count>\d+),"update":(?P<count>\d+),"delete":(?P<count>\d+)`,
			Kind:     spec.RollsBack,
			Versions: "8.3",
			Recorded: `{"t":{"$date":"2026-12-26T12:37:48.666+00:00"},"s":"I",  "c":"ROLLBACK", "id":6984700, "ctx":"BackgroundSync","msg":"Operations reverted by rollback","attr":{"insert":30,"update":0,"delete":0}}`,
		},
		{
			Text:     "Rollback summary",
			Pattern:  `"affectedNamespaces":\[(?:"(?:config|local)\.[^"]*",)*"(?P<collection>[^"]+)"`,
			Unless:   `"affectedNamespaces":\[(?:"(?:config|local)\.[^"]*",?)*\]`,
			Kind:     spec.RollsBack,
			Versions: "8.3",
			Recorded: `{"t":{"$date":"2026-12-26T12:37:48.793+00:00"},"s":"I",  "c":"ROLLBACK", "id":21612,   "ctx":"BackgroundSync","msg":"Rollback summary","attr":{"startTime":{"$date":"2026-12-26T12:37:48.035Z"},"endTime":{"$date":"2026-12-26T12:37:48.793Z"},"syncSource":"127.0.0.12:27017","rollbackDataFileDirectory":"/data/n1/rollback/cbea66ef-d1c2-4a7e-8c56-0e90d23a3169","rbid":2,"lastOptimeRolledBack":{"ts":{"$timestamp":{"t":1798288647,"i":7}},"t":1},"commonPoint":{"ts":{"$timestamp":{"t":1798288646,"i":21}},"t":1},"lastWallClockTimeRolledBack":{"$date":"2026-12-26T12:37:27.104Z"},"firstOpWallClockTimeAfterCommonPoint":{"$date":"2026-12-26T12:37:26.752Z"},"wallClockTimeDiff":0,"truncateTimestamp":{"$timestamp":{"t":1798288646,"i":21}},"stableTimestamp":{"$timestamp":{"t":1798288646,"i":21}},"shardIdentityRolledBack":false,"configServerConfigVersionRolledBack":false,"affectedSessions":[],"affectedNamespaces":["shop.orders"],"affectedUUIDs":[{"uuid":{"$uuid":"cbea66ef-d1c2-4a7e-8c56-0e90d23a3169"}}],"rollbackCommandCounts":{"insert":30},"totalEntriesRolledBackIncludingNoops":30}}`,
		},
		{
			Text:     "Preparing to write deleted documents to a rollback file for collection",
			Unless:   `for collection (?:config|local)\.`,
			Kind:     spec.RollsBack,
			Versions: unverified,
			Built:    `2019-03-02T10:00:00.000+0000 I ROLLBACK [rsBackgroundSync] Preparing to write deleted documents to a rollback file for collection shop.orders with uuid cbea66ef-d1c2-4a7e-8c56-0e90d23a3169 to /data/rollback/shop.orders/removed.0.bson`,
		},
	},

	Troubles: []Message{
		{
			Text: "replica set IDs do not match",
			Kind: spec.Misconfigured, Cause: spec.OtherCluster,
			Means:    "and another member belong to different replica sets: one of them was initiated by itself",
			Versions: unverified,
			Built:    `2019-03-02T10:00:00.000+0000 I REPL_HB  [rsBackgroundSync] InvalidReplicaSetConfig: replica set IDs do not match, ours: 5c7a1e0b; remote node's: 5c7a2f1c`,
		},
		{
			Text:     "does not have a valid entry for the current node",
			Kind:     spec.Trouble,
			Means:    "is not in the configuration that it has stored",
			Next:     "compare the list of members that it has stored with its own address, and with the list of the others",
			Versions: unverified,
			Built:    `2019-03-02T10:00:00.000+0000 W REPL     [rsBackgroundSync] Locally stored replica set configuration does not have a valid entry for the current node; waiting for reconfig or remote heartbeat`,
		},
		{
			Text: "too stale to catch up", AnyCase: true,
			Kind: spec.Trouble, Repair: spec.RepairStale,
			Means:    "is too far behind to catch up from the oplog",
			Next:     "compare the time that it was away with the time that the oplog of the others covers",
			Versions: unverified,
			Built:    `2019-03-02T10:00:00.000+0000 E REPL     [rsBackgroundSync] too stale to catch up -- entering maintenance mode`,
		},
	},

	Deaths: []Message{
		{
			Text:     `"s":"F",`,
			Pattern:  `"msg":"(?P<error>[^"]*?)\.?"(?:.*?"(?:reason|error|errmsg)":"(?P<detail>(?:[^"\\]|\\.)*)")?`,
			Kind:     spec.Dies,
			Means:    "${error}: ${detail}",
			Versions: "8.3",
			Recorded: `{"t":{"$date":"2026-12-25T21:50:11.591+00:00"},"s":"F",  "c":"CONTROL",  "id":6384300, "ctx":"BackgroundSync","msg":"Writing fatal message","attr":{"message":"\n"}}`,
		},
		{
			Text: "exception in initAndListen", AnyCase: true,
			Pattern:  `xception in initAndListen(?:: |.*"error":")(?P<error>(?:[^"\\]|\\.)*)`,
			Kind:     spec.Dies,
			Means:    "${error}",
			Versions: unverified,
			Built:    `{"t":{"$date":"2026-03-02T10:00:00.000+00:00"},"s":"E",  "c":"CONTROL", "id":20557, "ctx":"BackgroundSync","msg":"DBException in initAndListen, terminating","attr":{"error":"DBPathInUse: Unable to lock the lock file: /data/db/mongod.lock"}}`,
		},
	},

	Errors: []Message{
		{
			Text:     "UnrecoverableRollbackError",
			Next:     "it may hold writes that the other members lack, and it cannot roll them back. Copy its data directory before any resync, and find out which member has the writes that you need",
			Versions: "a public report of 2020",
			Built:    `2019-03-02T10:00:00.000+0000 F -        [rsBackgroundSync] Fatal assertion 50666 UnrecoverableRollbackError: not willing to roll back more than 86400 seconds of data. Have: 90000 seconds.`,
		},
		{
			Text:     "DBPathInUse",
			Or:       []string{"lock the lock file"},
			Next:     otherProcess,
			Versions: unverified,
			Built:    `2019-03-02T10:00:00.000+0000 I STORAGE  [rsBackgroundSync] exception in initAndListen: DBPathInUse: Unable to lock the lock file: /data/db/mongod.lock`,
		},
	},

	Ordinary: []string{
		"Access control is not enabled",
		"NamespaceNotFound",
		"Unable to retrieve storageStats",
		"Failed to check socket connectivity",
		"Failed to get last stable recovery timestamp",
		"Failed to refresh query analysis configurations",
		"sysfsFile",
		"Observer could not retrieve HelloResponse",
		"Oplog fetcher returned error",
		"Oplog fetcher stopped querying",
		"Recovering data from the last clean checkpoint",
		"Soft rlimits",
		"TTLMonitor was interrupted",
		"command is deprecated",
		"Unable to forward progress",
		"running this process as the root user",
		"operation was interrupted",
		"interrupted at shutdown",
	},
}
