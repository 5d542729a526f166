package adapters

import "github.com/tracecheck/tracecheck/spec"

// zookeeper has no adapter, so these messages are all that is read of its logs.
var zookeeper = system{
	name:  "ZooKeeper",
	words: []string{"zookeeper"},

	alarms: []message{
		{
			text: "Digests are not matching",
			rule: DataDiffer, repair: spec.RepairDiverged,
			means:    "the data of this server differ from what the leader had after the same transaction",
			versions: "3.6 to 3.9",
			recorded: `2026-12-26 14:26:10,965 [myid:] - WARN  [CommitProcessor:1:o.a.z.s.RateLogger@87] - Message:Digests are not matching. Value is Zxid. Value:8589934608`,
		},
		{
			text: "First digest mismatch on txn",
			rule: DataDiffer, repair: spec.RepairDiverged,
			means:    "the data of this server differ from what the leader had after the same transaction",
			versions: "3.6 to 3.9",
			recorded: `2026-12-26 14:26:10,970 [myid:] - ERROR [CommitProcessor:1:o.a.z.s.DataTree@1842] - First digest mismatch on txn: 72057764353015808,0,8589934608,1798295170942,-10`,
		},
	},

	troubles: []message{
		{
			text:     "Cannot open channel to",
			pattern:  `at election address /?(?P<peer>[^\s/]+)`,
			kind:     spec.CannotReach,
			versions: "3.4 to 3.9",
			recorded: `2026-12-26 12:43:35,771 [myid:3] - WARN  [QuorumConnectionThread-[myid=3]-3:QuorumCnxManager@401] - Cannot open channel to 2 at election address /127.0.0.12:3888`,
		},
		{
			text:     "Unexpected exception, tries=",
			pattern:  `connecting to /?(?P<peer>[^\s/]+)`,
			kind:     spec.CannotReach,
			versions: "3.4 to 3.9",
			recorded: `2026-12-26 12:42:23,283 [myid:1] - WARN  [LeaderConnector-/127.0.0.13:2888:Learner$LeaderConnector@448] - Unexpected exception, tries=0, remaining init limit=9981, connecting to /127.0.0.13:2888`,
		},
		{
			text:     "fsync-ing the write ahead log",
			pattern:  ` took (?P<took>\d+ ?ms)`,
			kind:     spec.SlowDisk,
			means:    "waited {took} for its disk to write the log",
			versions: "3.4 to 3.9",
			built:    `2026-03-02 10:00:00,000 [myid:1] - WARN  [SyncThread:1:FileTxnLog@397] - fsync-ing the write ahead log in SyncThread:1 took 2500ms which will adversely effect operation latency.`,
		},
		{
			text:     "Detected pause in JVM",
			pattern:  `approximately (?P<took>\d+ ?ms)`,
			kind:     spec.Overdue,
			means:    "stood still for {took}",
			versions: "3.5 to 3.9",
			built:    `2026-03-02 10:00:00,000 [myid:1] - WARN  [JvmPauseMonitor:JvmPauseMonitor@191] - Detected pause in JVM or host machine (eg GC): pause of approximately 4000ms`,
		},
		{
			text:     "Notification time out",
			kind:     spec.Leaderless,
			means:    "looked for a leader, and got no answer",
			versions: "3.4 to 3.9",
			recorded: `2026-12-26 12:42:53,828 [myid:2] - INFO  [QuorumPeer[myid=2](plain=127.0.0.12:2181)(secure=disabled):FastLeaderElection@996] - Notification time out: 400 ms`,
		},
		{
			text:     "Exception when following the leader",
			kind:     spec.Trouble,
			means:    "lost the connection to its leader",
			next:     "read the leader's log of that time, and look at the disk and the garbage collection of both",
			symptom:  true,
			versions: "3.4 to 3.9",
			recorded: `2026-12-26 12:42:52,437 [myid:3] - WARN  [QuorumPeer[myid=3](plain=127.0.0.13:2181)(secure=disabled):Follower@128] - Exception when following the leader`,
		},
		{
			text:     "Not sufficient followers synced",
			kind:     spec.Trouble,
			means:    "stepped down because it heard from no majority",
			next:     lostQuorum,
			symptom:  true,
			versions: "3.4 to 3.9",
			recorded: `2026-12-26 12:43:26,816 [myid:3] - INFO  [QuorumPeer[myid=3](plain=127.0.0.13:2181)(secure=disabled):Leader@819] - Shutdown called. For the reason Not sufficient followers synced, only synced with sids: [ [3] ]`,
		},
	},

	deaths: []message{
		{
			text:     ", exiting abnormally",
			pattern:  `(?P<error>[A-Z][a-z ]+), exiting abnormally`,
			kind:     spec.Dies,
			means:    "${error}",
			versions: "3.4 to 3.9",
			built:    `2026-03-02 10:00:00,000 [myid:1] - ERROR [main:QuorumPeerMain@101] - Invalid config, exiting abnormally`,
		},
		{
			text:     "Severe unrecoverable error",
			pattern:  `(?P<error>Severe unrecoverable error)`,
			kind:     spec.Dies,
			means:    "${error}",
			versions: "3.4 to 3.9",
			built:    `2026-03-02 10:00:00,000 [myid:1] - ERROR [SyncThread:1:ZooKeeperCriticalThread@49] - Severe unrecoverable error, from thread : SyncThread:1`,
		},
	},

	errors: []message{
		{
			text:     "No snapshot found, but there are log entries",
			next:     "after an upgrade from 3.4 the data is sound: read about snapshot.trust.empty in ZooKeeper's manual. Otherwise find out who removed its snapshots",
			versions: "3.5 to 3.9",
			built:    `java.io.IOException: No snapshot found, but there are log entries. Something is broken!`,
		},
		{
			text:     "is older than the last zxid",
			next:     "copy its data folder, and compare its file currentEpoch with its snapshots, and with those of the others",
			versions: "3.4 to 3.9",
			built:    `java.io.IOException: The current epoch, 3, is older than the last zxid, 17179869184`,
		},
		{
			text:     "Unable to load database on disk",
			next:     "read the error below that line, and copy its data folder",
			versions: "3.4 to 3.9",
			built:    `2026-03-02 10:00:00,000 [myid:1] - ERROR [main:QuorumPeer@1148] - Unable to load database on disk`,
		},
	},

	ordinary: []string{
		"Exception while sending packets in LearnerHandler",
		"Unexpected exception in LearnerHandler",
		"******* GOODBYE",
		"Connection broken for id",
		"Exception when using channel",
		"Exception while shutting down acceptor",
		"Interrupted while waiting for message on queue",
		"Interrupting SendWorker",
		"PeerState set to LOOKING",
		"Send worker leaving thread",
		"maxCnxns is not configured",
		" expected 0x1\n",
		"Connection request from old client",
		"DIFF sync got new epoch proposal",
		"is relative. Prepend",
	},
}
