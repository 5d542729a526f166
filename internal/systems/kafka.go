package systems

import "github.com/tracecheck/tracecheck/spec"

// Kafka is the controllers and the brokers of Apache Kafka.
var Kafka = &System{
	Name:     "Kafka",
	Adapters: []string{"kraft"},
	Words:    []string{"kafka"},
	Manual:   "https://kafka.apache.org/documentation/#kraft",

	HasPartitions: true,
	SkipsTerm:     true,

	Disks:    &Disks{Name: "Kafka", Entry: "record", Term: "epoch", Member: "node ", FromZero: true},
	Recovery: kafkaRecovery,

	Alarms: []Message{
		{
			Text:     "which is inconsistent with current leader OptionalInt.empty",
			Pattern:  `Received request or response with leader .* and epoch (?P<epoch>\d+) which is inconsistent with current leader OptionalInt.empty.*`,
			Rule:     LogLost,
			Means:    "this node was told that it leads epoch ${epoch}, and does not remember that: it has lost its disk, or another node has the same id",
			Next:     "check whether its data directory was emptied or replaced, and that each node.id is used once",
			Versions: "2.8 to 3.9",
			Built:    `java.lang.IllegalStateException: Received request or response with leader OptionalInt[2] and epoch 9 which is inconsistent with current leader OptionalInt.empty and epoch 0`,
		},
		{
			// KafkaRaftClient.hasConsistentLeader accepts any leader of another epoch, except the node itself.
			Text:     "which is inconsistent with current leader",
			Pattern:  `Received request or response with leader .* and epoch (?P<epoch>\d+) which is inconsistent with current leader \S+ and epoch (?P<own>\d+).*`,
			Differ:   [2]string{"epoch", "own"},
			Rule:     LogLost,
			Means:    "this node was told that it leads epoch ${epoch}, while it is in epoch ${own}: it has an old or empty disk, or another node has the same id",
			Next:     "check whether its data directory was emptied or replaced, and that each node.id is used once",
			Versions: "2.8 to 3.9",
			Built:    `java.lang.IllegalStateException: Received request or response with leader OptionalInt[2] and epoch 9 which is inconsistent with current leader OptionalInt[0] and epoch 6`,
		},
		{
			Text:     "which is inconsistent with current leader",
			Pattern:  `Received request or response with leader .* which is inconsistent with current leader.*`,
			Unless:   `current leader OptionalInt.empty`,
			Rule:     TwoLeaders,
			Means:    "this node heard of two leaders in one epoch",
			Versions: "2.8 to 3.9",
			Built:    `java.lang.IllegalStateException: Received request or response with leader OptionalInt[2] and epoch 5 which is inconsistent with current leader OptionalInt[3] and epoch 5`,
		},
		{
			Text:     "which is below the current high watermark",
			Pattern:  `[^:]*\b(?P<index>\d+), which is below the current high watermark.*`,
			Rule:     CommittedChanged,
			Means:    "the leader wants this node to drop its log from offset ${index} on, which is committed",
			Versions: "2.8 to 3.9",
			Built:    `org.apache.kafka.common.KafkaException: The leader requested truncation to offset 3, which is below the current high watermark LogOffsetMetadata(offset=7, metadata=Optional.empty)`,
		},
		{
			Text:     "The leader sent a snapshot id with a valid",
			Pattern:  `The leader sent a snapshot id with a valid .*`,
			Rule:     CommittedChanged,
			Means:    "the leader names a snapshot that it cannot have",
			Versions: "2.8 to 3.9",
			Built:    `[2026-03-02 10:00:00,000] ERROR [RaftManager id=1] The leader sent a snapshot id with a valid end offset 3 but with an invalid epoch -1 (org.apache.kafka.raft.KafkaRaftClient)`,
		},
		{
			Text:     " below high watermark ",
			Pattern:  `Truncating (?P<partition>\S+) to offset (?P<index>\d+) below high watermark (?P<committed>\d+)`,
			Rule:     CommittedChanged,
			Means:    "this broker dropped the records of ${partition} from offset ${index} on, although those before ${committed} were committed",
			Next:     "the new leader lacks these records. Look in the controller's log for an unclean election, and find out whether that leader lost a disk or unsynced data",
			Versions: "2.8 to 3.9",
			Built:    `[2026-03-02 10:00:00,000] WARN [ReplicaFetcher replicaId=2, leaderId=1, fetcherId=0] Truncating orders-0 to offset 20 below high watermark 50 (kafka.server.ReplicaFetcherThread)`,
		},
	},

	Life: []Message{
		{
			Text:     "Registered signal handlers for TERM",
			Kind:     spec.ProcessStarts,
			Means:    "Kafka",
			Versions: "2.8 to 4.4",
			Recorded: `[2026-12-17 06:00:47,244] INFO Registered signal handlers for TERM, INT, HUP (org.apache.kafka.common.utils.internals.LoggingSignalHandler)`,
		},
		{
			Text:     "Terminating process due to signal",
			Pattern:  `due to signal (?P<signal>\w+)`,
			Kind:     spec.ShutsDown,
			Means:    "${signal}",
			Versions: "2.8 to 4.4",
			Recorded: `[2026-12-17 06:03:56,253] INFO Terminating process due to signal SIGTERM (org.apache.kafka.common.utils.internals.LoggingSignalHandler)`,
		},
	},

	Troubles: []Message{
		{
			Text:     "the controller returned error DUPLICATE_BROKER_REGISTRATION",
			Kind:     spec.Trouble,
			Means:    "was refused by the controller, because another broker with the same node.id is registered",
			Next:     duplicateBroker,
			Versions: "3.9 to 4.4",
			Recorded: `[2026-12-30 21:01:30,705] INFO [BrokerLifecycleManager id=2] Unable to register broker 2 because the controller returned error DUPLICATE_BROKER_REGISTRATION (org.apache.kafka.server.BrokerLifecycleManager)`,
		},
		{
			Text:     "event failed with DuplicateBrokerRegistrationException",
			Kind:     spec.Trouble,
			Means:    "refused a broker, because another one with the same node.id is registered",
			Next:     duplicateBroker,
			Versions: "3.9 to 4.4",
			Recorded: `[2026-12-30 21:01:30,704] INFO [QuorumController id=1] registerBroker: event failed with DuplicateBrokerRegistrationException in 204 microseconds. Exception message: Another broker is registered with that broker id. If the broker was recently restarted this should self-resolve once the heartbeat manager expires the broker's session. (org.apache.kafka.controller.QuorumController)`,
		},
		{
			Text:     "that doesn't match the local key",
			Pattern:  `sent a voter key \(.*?directoryId=(?:Optional\[)?(?P<old>[\w-]+)`,
			Kind:     spec.Trouble,
			Means:    "has no vote: it has a new directory id, and the voters still list its old one, ${old}",
			Next:     "find out whether its disk was replaced or formatted, and whether the old one still exists",
			Repair:   spec.RepairVote,
			Versions: "3.9 to 4.4",
			Recorded: `[2026-12-30 18:32:28,660] INFO [RaftManager id=3] Leader sent a voter key (Optional[ReplicaKey(id=3, directoryId=AwMDAwMDAwMDAwMDAwMDAw)]) in the BEGIN_QUORUM_EPOCH request that doesn't match the local key (OptionalInt[3], 8WDTn2BfOoW4vpO9pn2owQ); returning INVALID_VOTER_KEY (org.apache.kafka.raft.KafkaRaftClient)`,
		},
		{
			Text:     "didn't match the receiver's replica key",
			Pattern:  `replica key: \S+ \(id: (?P<voter>\d+) `,
			Kind:     spec.Trouble,
			Means:    "gets no vote from server ${voter}, which has another directory id than the voters list",
			Next:     "find out whether the disk of that server was replaced or formatted. It votes again only after remove-controller and add-controller; with its log, the report has those steps",
			Versions: "3.9 to 4.4",
			Recorded: `[2026-12-30 18:32:28,705] INFO [RaftManager id=1] Voter key for VOTE or BEGIN_QUORUM_EPOCH request didn't match the receiver's replica key: 127.0.0.1:24023 (id: 3 rack: null isFenced: false) (org.apache.kafka.raft.KafkaRaftClient)`,
		},
		{
			Text: "INCONSISTENT_CLUSTER_ID",
			Kind: spec.Misconfigured, Cause: spec.OtherCluster,
			Means:    "and another node belong to different clusters",
			Versions: "2.8 to 3.9",
			Built:    `[2026-03-02 10:00:00,000] ERROR [RaftManager id=1] Unexpected error INCONSISTENT_CLUSTER_ID in FETCH response: InboundResponse(correlationId=7, source=c2:9093) (org.apache.kafka.raft.KafkaRaftClient)`,
		},
		{
			Text:     "Unable to send a heartbeat because",
			Kind:     spec.Says,
			Means:    "could not send its heartbeat to the controller in time",
			Versions: "2.8 to 4.4",
			Recorded: `[2026-12-17 06:01:47,292] INFO [BrokerLifecycleManager id=2] Unable to send a heartbeat because the RPC got timed out before it could be sent. (org.apache.kafka.server.BrokerLifecycleManager)`,
		},
		{
			Text:     "unable to register with the controller quorum",
			Kind:     spec.Trouble,
			Means:    "shut down because it could not register with the controllers",
			Next:     "look for the controller's refusal in the lines before. Only if there is none, check the controllers in its configuration",
			Versions: "2.8 to 3.9",
			Built:    `[2026-03-02 10:00:00,000] ERROR [BrokerLifecycleManager id=1] Shutting down because we were unable to register with the controller quorum. (kafka.server.BrokerLifecycleManager)`,
		},
		{
			Text:     "with StaleBrokerEpochException",
			Kind:     spec.Trouble,
			Means:    "rejected a request from a broker with an outdated registration",
			Next:     "find out whether that broker restarted, or two brokers have one id",
			Symptom:  true,
			Versions: "2.8 to 3.9",
			Built:    `[2026-03-02 10:00:00,000] INFO [QuorumController id=1] processBrokerHeartbeat: event failed with StaleBrokerEpochException in 90 microseconds. (org.apache.kafka.controller.QuorumController)`,
		},
		{
			Text:     "Insufficient remaining votes",
			Pattern:  `rejected by \[(?P<ids>[\d, ]+)\]`,
			Kind:     spec.Trouble,
			Means:    "had its vote requests rejected by these voters: ${ids}",
			Versions: "2.8 to 3.9",
			Recorded: `[2026-12-01 15:38:10,362] INFO [RaftManager id=1] Insufficient remaining votes to become leader (rejected by [2, 3]). We will backoff before retrying election again (org.apache.kafka.raft.KafkaRaftClient)`,
		},
		{
			Text:     "Node may not be available",
			Pattern:  `Connection to node (?P<peer>\d+) `,
			Kind:     spec.CannotReach,
			Versions: "3.9 to 4.4",
			Recorded: `[2026-12-17 06:01:44,210] WARN [RaftManager id=2] Connection to node 1 (/127.0.0.1:18111) could not be established. Node may not be available. (org.apache.kafka.clients.NetworkClient)`,
		},
		{
			Text:     "due to request timeout",
			Pattern:  `Disconnecting from node (?P<peer>\d+) due to request timeout`,
			Kind:     spec.CannotReach,
			Versions: "2.8 to 4.4",
			Recorded: `[2026-12-17 06:02:45,839] INFO [NodeToControllerChannelManager id=3 name=heartbeat] Disconnecting from node 3 due to request timeout. (org.apache.kafka.clients.NetworkClient)`,
		},
	},

	Deaths: []Message{
		{
			Text:     "Encountered fatal fault",
			Pattern:  `Encountered fatal fault: (?P<error>.+?)(?: \(|$)`,
			Kind:     spec.Dies,
			Means:    "${error}",
			Versions: "3.4 to 3.9",
			Built:    `[2026-03-02 10:00:00,000] ERROR Encountered fatal fault: caught exception (org.apache.kafka.server.fault.ProcessTerminatingFaultHandler)`,
		},
		{
			Text:     "Exiting Kafka due to fatal exception",
			Pattern:  `(?P<error>fatal exception(?: [a-z]+)*)`,
			Kind:     spec.Dies,
			Means:    "${error}",
			Versions: "2.8 to 3.9",
			Built:    `[2026-03-02 10:00:00,000] ERROR Exiting Kafka due to fatal exception during startup. (kafka.Kafka$)`,
		},
		{
			Text:     "Fatal error during ",
			Pattern:  `(?P<error>Fatal error during \w+ startup)`,
			Kind:     spec.Dies,
			Means:    "${error}",
			Versions: "2.8 to 3.9",
			Built:    `[2026-03-02 10:00:00,000] ERROR [KafkaServer id=1] Fatal error during KafkaServer startup. Prepare to shutdown (kafka.server.KafkaServer)`,
		},
	},

	Errors: []Message{
		{
			Text: "Found duplicate TopicRecord",
			Or: []string{
				"but no topic with that ID was found", "but no partition with that id was found", "no broker registration found for that id",
				"no broker registration with that epoch found", "no acl with that ID found",
			},
			Next:     "a record does not match the metadata before it: copy __cluster_metadata-0 of all nodes, and check the copies together",
			Versions: "3.6 to 3.9",
			Built:    `java.lang.RuntimeException: Found duplicate TopicRecord for orders with topic ID EsUA7Qt4eRBftGrw8kaAhw`,
		},
		{
			Text:     "doesn't match stored",
			Or:       []string{"doesn't match previous", "Invalid cluster.id"},
			Next:     otherIdentity,
			Versions: "2.8 to 3.4",
			Built:    `kafka.common.InconsistentClusterIdException: The Cluster ID a1 doesn't match stored clusterId Some(b2) in meta.properties.`,
		},
		{
			Text:     "No readable meta.properties",
			Next:     "its storage is not formatted, or the wrong directory is mounted: check log.dirs and the volume",
			Versions: "3.7",
			Built:    `java.lang.RuntimeException: No readable meta.properties files found.`,
		},
	},

	Ordinary: []string{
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

// duplicateBroker is the next step for a registration that is refused. A broker that has crashed is refused until its old session ends.
const duplicateBroker = "that ends by itself if the broker had crashed seconds before. Otherwise two brokers have one node.id: stop the newer one, " +
	"and give it an id and an empty log directory of its own. Then check the partitions with `tracecheck check kraft://CONTROLLER:9093`, " +
	"since even a refused broker can take some offline"
