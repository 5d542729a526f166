package adapters

import "github.com/tracecheck/tracecheck/spec"

// kafka is the controllers and the brokers of Apache Kafka.
var kafka = system{
	name:     "Kafka",
	adapters: []string{"kraft"},
	words:    []string{"kafka"},

	alarms: []message{
		{
			text:     "which is inconsistent with current leader",
			pattern:  `Received request or response with leader .* which is inconsistent with current leader.*`,
			rule:     TwoLeaders,
			means:    "this node heard of two leaders in one epoch",
			versions: "2.8 to 3.9",
			built:    `java.lang.IllegalStateException: Received request or response with leader OptionalInt[2] and epoch 5 which is inconsistent with current leader OptionalInt[3] and epoch 5`,
		},
		{
			text:     "which is below the current high watermark",
			pattern:  `[^:]*\b(?P<index>\d+), which is below the current high watermark.*`,
			rule:     CommittedChanged,
			means:    "the leader wants this node to drop its log from offset ${index} on, which is committed",
			versions: "2.8 to 3.9",
			built:    `org.apache.kafka.common.KafkaException: The leader requested truncation to offset 3, which is below the current high watermark LogOffsetMetadata(offset=7, metadata=Optional.empty)`,
		},
		{
			text:     "The leader sent a snapshot id with a valid",
			pattern:  `The leader sent a snapshot id with a valid .*`,
			rule:     CommittedChanged,
			means:    "the leader names a snapshot that it cannot have",
			versions: "2.8 to 3.9",
			built:    `[2026-03-02 10:00:00,000] ERROR [RaftManager id=1] The leader sent a snapshot id with a valid end offset 3 but with an invalid epoch -1 (org.apache.kafka.raft.KafkaRaftClient)`,
		},
		{
			text:     " below high watermark ",
			pattern:  `Truncating (?P<partition>\S+) to offset (?P<index>\d+) below high watermark (?P<committed>\d+)`,
			rule:     CommittedChanged,
			means:    "this broker dropped the records of ${partition} from offset ${index} on, although those before ${committed} were committed",
			next:     "the new leader lacks these records. Look in the controller's log for an unclean election, and find out whether that leader lost a disk or unsynced data",
			versions: "2.8 to 3.9",
			built:    `[2026-03-02 10:00:00,000] WARN [ReplicaFetcher replicaId=2, leaderId=1, fetcherId=0] Truncating orders-0 to offset 20 below high watermark 50 (kafka.server.ReplicaFetcherThread)`,
		},
	},

	life: []message{
		{
			text:     "Registered signal handlers for TERM",
			kind:     spec.ProcessStarts,
			means:    "Kafka",
			versions: "2.8 to 4.4",
			recorded: `[2026-12-17 06:00:47,244] INFO Registered signal handlers for TERM, INT, HUP (org.apache.kafka.common.utils.internals.LoggingSignalHandler)`,
		},
		{
			text:     "Terminating process due to signal",
			pattern:  `due to signal (?P<signal>\w+)`,
			kind:     spec.ShutsDown,
			means:    "${signal}",
			versions: "2.8 to 4.4",
			recorded: `[2026-12-17 06:03:56,253] INFO Terminating process due to signal SIGTERM (org.apache.kafka.common.utils.internals.LoggingSignalHandler)`,
		},
	},

	troubles: []message{
		{
			text: "INCONSISTENT_CLUSTER_ID",
			kind: spec.Misconfigured, cause: spec.OtherCluster,
			means:    "and another node belong to different clusters",
			versions: "2.8 to 3.9",
			built:    `[2026-03-02 10:00:00,000] ERROR [RaftManager id=1] Unexpected error INCONSISTENT_CLUSTER_ID in FETCH response: InboundResponse(correlationId=7, source=c2:9093) (org.apache.kafka.raft.KafkaRaftClient)`,
		},
		{
			text:     "Unable to send a heartbeat because",
			kind:     spec.Says,
			means:    "could not send its heartbeat to the controller in time",
			versions: "2.8 to 4.4",
			recorded: `[2026-12-17 06:01:47,292] INFO [BrokerLifecycleManager id=2] Unable to send a heartbeat because the RPC got timed out before it could be sent. (org.apache.kafka.server.BrokerLifecycleManager)`,
		},
		{
			text:     "unable to register with the controller quorum",
			kind:     spec.Trouble,
			means:    "shut down because it could not register with the controllers",
			next:     "check the controllers in its configuration, and whether they had a leader",
			versions: "2.8 to 3.9",
			built:    `[2026-03-02 10:00:00,000] ERROR [BrokerLifecycleManager id=1] Shutting down because we were unable to register with the controller quorum. (kafka.server.BrokerLifecycleManager)`,
		},
		{
			text:     "with StaleBrokerEpochException",
			kind:     spec.Trouble,
			means:    "refused a request from a broker with an outdated registration",
			next:     "find out whether that broker restarted, or two brokers have one id",
			symptom:  true,
			versions: "2.8 to 3.9",
			built:    `[2026-03-02 10:00:00,000] INFO [QuorumController id=1] processBrokerHeartbeat: event failed with StaleBrokerEpochException in 90 microseconds. (org.apache.kafka.controller.QuorumController)`,
		},
		{
			text:     "Insufficient remaining votes",
			pattern:  `rejected by \[(?P<ids>[\d, ]+)\]`,
			kind:     spec.Trouble,
			means:    "was refused votes by these voters: ${ids}",
			versions: "2.8 to 3.9",
			recorded: `[2026-12-01 15:38:10,362] INFO [RaftManager id=1] Insufficient remaining votes to become leader (rejected by [2, 3]). We will backoff before retrying election again (org.apache.kafka.raft.KafkaRaftClient)`,
		},
		{
			text:     "Node may not be available",
			pattern:  `Connection to node (?P<peer>\d+) `,
			kind:     spec.CannotReach,
			versions: "3.9 to 4.4",
			recorded: `[2026-12-17 06:01:44,210] WARN [RaftManager id=2] Connection to node 1 (/127.0.0.1:18111) could not be established. Node may not be available. (org.apache.kafka.clients.NetworkClient)`,
		},
		{
			text:     "due to request timeout",
			pattern:  `Disconnecting from node (?P<peer>\d+) due to request timeout`,
			kind:     spec.CannotReach,
			versions: "2.8 to 4.4",
			recorded: `[2026-12-17 06:02:45,839] INFO [NodeToControllerChannelManager id=3 name=heartbeat] Disconnecting from node 3 due to request timeout. (org.apache.kafka.clients.NetworkClient)`,
		},
	},

	deaths: []message{
		{
			text:     "Encountered fatal fault",
			pattern:  `Encountered fatal fault: (?P<error>.+?)(?: \(|$)`,
			kind:     spec.Dies,
			means:    "${error}",
			versions: "3.4 to 3.9",
			built:    `[2026-03-02 10:00:00,000] ERROR Encountered fatal fault: caught exception (org.apache.kafka.server.fault.ProcessTerminatingFaultHandler)`,
		},
		{
			text:     "Exiting Kafka due to fatal exception",
			pattern:  `(?P<error>fatal exception(?: [a-z]+)*)`,
			kind:     spec.Dies,
			means:    "${error}",
			versions: "2.8 to 3.9",
			built:    `[2026-03-02 10:00:00,000] ERROR Exiting Kafka due to fatal exception during startup. (kafka.Kafka$)`,
		},
		{
			text:     "Fatal error during ",
			pattern:  `(?P<error>Fatal error during \w+ startup)`,
			kind:     spec.Dies,
			means:    "${error}",
			versions: "2.8 to 3.9",
			built:    `[2026-03-02 10:00:00,000] ERROR [KafkaServer id=1] Fatal error during KafkaServer startup. Prepare to shutdown (kafka.server.KafkaServer)`,
		},
	},

	errors: []message{
		{
			text:     "doesn't match stored",
			or:       []string{"doesn't match previous", "Invalid cluster.id"},
			next:     otherIdentity,
			versions: "2.8 to 3.4",
			built:    `kafka.common.InconsistentClusterIdException: The Cluster ID a1 doesn't match stored clusterId Some(b2) in meta.properties.`,
		},
		{
			text:     "No readable meta.properties",
			next:     "its storage is not formatted, or the wrong folder is mounted: check log.dirs and the volume",
			versions: "3.7",
			built:    `java.lang.RuntimeException: No readable meta.properties files found.`,
		},
	},

	ordinary: []string{
		"Node may not be available",
		"Attempting to close NetworkClient",
		"is deprecated and will be removed",
		"Graceful shutdown timed out",
		"Graceful shutdown of RaftClient failed",
		"Error in response for fetch request",
		"Performing controller activation",
		"Renouncing the leadership",
		"This error may be returned transiently",
		"with a network exception",
		"The coordinator is not available",
		"COORDINATOR_NOT_AVAILABLE",
		"apiKey=DESCRIBE_CLUSTER",
		"apiKey=CONTROLLER_REGISTRATION",
	},
}
