package adapters

import "github.com/tracecheck/tracecheck/spec"

// cockroachdb has a group of etcd's raft for each range.
var cockroachdb = system{
	name:     "CockroachDB",
	adapters: []string{"cockroachdb"},
	group:    groupsNamed("range", `\[(?:T\d+,|V\w+,)*n\d+,(?:[\w-]+,)*r(\d+)/`),

	alarms: []message{
		{
			text:    "terminating because a replica inconsistency was detected",
			pattern: `[Tt]his node is terminating because a replica inconsistency was detected between .*`,
			rule:    DataDiffer, repair: spec.RepairDiverged,
			means:    "the data of this replica differ from those of the others",
			versions: "20.1",
			built:    `This node is terminating because a replica inconsistency was detected between [n1,s1,r9/2:/Table/5{1-2}]`,
		},
		{
			text:    "is inconsistent: expected checksum",
			pattern: `replica .* is inconsistent: expected checksum \w+, got \w+`,
			rule:    DataDiffer, repair: spec.RepairDiverged,
			means:    "the data of the replicas differ",
			versions: unverified,
			built:    `E260302 10:00:00.000001 91 kv/kvserver/replica.go:1 [T1,n3,s3,r26/2:/Min] replica (n2,s2):3 is inconsistent: expected checksum 0b6a2c41, got 77d01e52`,
		},
		{
			text:    "consistency check failed",
			pattern: `consistency check failed(?:; (?:fetching details and )?shutting down minority.*| with \d+ inconsistent replicas| on range r\d+: expected checksum \w+, got \w+)`,
			rule:    DataDiffer, repair: spec.RepairDiverged,
			means:    "the data of the replicas differ",
			versions: "20.1",
			built:    `E260302 10:00:00.000001 91 kv/kvserver/replica.go:1 [T1,n3,s3,r26/2:/Min] consistency check failed; fetching details and shutting down minority (n2,s2):3`,
		},
	},

	troubles: []message{
		{
			text:     "lost quorum (down:",
			pattern:  `request to r(?P<range>\d+).*lost quorum \(down: (?P<down>[^;]*?)\)(?:;|$)`,
			kind:     spec.Trouble,
			means:    "has no quorum for range ${range} (down: ${down})",
			versions: unverified,
			built:    `E260302 10:00:00.000001 91 kv/kvserver/replica.go:1 [T1,n3,s3,r26/2:/Min] replica unavailable: (n1,s1):1 unable to serve request to r26:/Min [(n1,s1):1]: lost quorum (down: (n5,s5):2,(n4,s4):4); closed timestamp: 0,0`,
		},
		{
			text:     "lacks a quorum of live replicas",
			pattern:  `live replicas \((?P<alive>\d+)/(?P<all>\d+)\)`,
			kind:     spec.Trouble,
			means:    "has ranges without a quorum: ${alive} of ${all} replicas are alive",
			versions: unverified,
			built:    `E260302 10:00:00.000001 91 kv/kvserver/replica.go:1 [T1,n3,s3,r26/2:/Min] range requires a replication change, but lacks a quorum of live replicas (0/2)`,
		},
		{
			text:     "raftState",
			pattern:  `"term":(?P<term>\d+).*"lead":"0","raftState"`,
			kind:     spec.Trouble,
			means:    "has a range in which nobody leads (term ${term})",
			versions: unverified,
			built:    `E260302 10:00:00.000001 91 kv/kvserver/replica.go:1 [T1,n3,s3,r26/2:/Min] raft status: {"id":"3","term":21,"vote":"1","commit":8,"lead":"0","raftState":"StatePreCandidate"}`,
		},
		{
			text:     "first range unavailable",
			kind:     spec.Trouble,
			means:    "could not reach the first range, which it needs to find the others",
			versions: "20.1",
			built:    `W260302 10:00:00.000001 91 kv/kvserver/replica.go:1 [T1,n3,s3,r26/2:/Min] first range unavailable; resolvers exhausted`,
		},
		{
			text:     "disk stall detected",
			kind:     spec.Trouble,
			means:    "stopped, because its disk did not answer",
			next:     checkDisk,
			versions: "20.1",
			built:    `F260302 10:00:00.000001 91 kv/kvserver/replica.go:1 [T1,n3,s3,r26/2:/Min] disk stall detected: unable to write to /data within 20s`,
		},
		{
			text:     "disk slowness detected",
			pattern:  `(?:has been ongoing for|unable to sync log files within) (?P<took>[\d.]+\w+)`,
			kind:     spec.SlowDisk,
			means:    "waited {took} for its disk",
			versions: "Pebble; the release is not known",
			built:    `W260302 10:00:00.000001 91 kv/kvserver/replica.go:1 [T1,n3,s3,r26/2:/Min] disk slowness detected: write to file a has been ongoing for 5.5s`,
		},
		{
			text:     "slow heartbeat took",
			pattern:  `slow heartbeat took (?P<took>[\d.]+\w+)`,
			kind:     spec.Trouble,
			means:    "took {took} to renew its liveness",
			next:     relieve,
			symptom:  true,
			versions: "20.1",
			built:    `W260302 10:00:00.000001 91 kv/kvserver/replica.go:1 [T1,n3,s3,r26/2:/Min] slow heartbeat took 4.5s; err=context deadline exceeded`,
		},
		{
			text:     "failed node liveness heartbeat",
			kind:     spec.Trouble,
			means:    "could not renew its liveness, and so may lose its leases",
			next:     relieve,
			symptom:  true,
			versions: "20.1",
			built:    `W260302 10:00:00.000001 91 kv/kvserver/replica.go:1 [T1,n3,s3,r26/2:/Min] failed node liveness heartbeat: context deadline exceeded`,
		},
		{
			text:     "clock synchronization error",
			kind:     spec.Trouble,
			means:    "stopped, because its clock differs from those of the others",
			next:     syncClocks,
			versions: "20.1",
			built:    `F260302 10:00:00.000001 91 kv/kvserver/replica.go:1 [T1,n3,s3,r26/2:/Min] clock synchronization error: this node is more than 500ms away from at least half of the known nodes`,
		},
		{
			text:     "have been waiting",
			pattern:  `have been waiting (?P<took>[\d.]+s) for proposing`,
			kind:     spec.Trouble,
			means:    "has a range that accepts no writes: a command waited for {took}",
			versions: "20.1",
			built:    `W260302 10:00:00.000001 91 kv/kvserver/replica.go:1 [T1,n3,s3,r26/2:/Min] have been waiting 60.5s for proposing command RequestLease`,
		},
	},
}
