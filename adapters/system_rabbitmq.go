package adapters

import "github.com/tracecheck/tracecheck/spec"

// rabbitmq has a group of its library Ra for each quorum queue. Its starts and stops are in its mapping.
var rabbitmq = system{
	name:     "RabbitMQ",
	adapters: []string{"rabbitmq-ra"},
	words:    []string{"rabbit"},
	group:    groupsNamed("queue", `queue '([^']+)' in vhost`),

	alarms: []message{
		{
			text:     "saw append_entries_rpc for same term",
			pattern:  `saw append_entries_rpc for same term (?P<term>\d+) this should not happen`,
			rule:     TwoLeaders,
			means:    "this member leads term ${term}, and so does another one",
			versions: "Ra 2.0 to 3.1",
			built:    `2026-03-02 10:00:00.000000+00:00 [error] <0.216.0> queue 'mail' in vhost '/': leader saw append_entries_rpc for same term 4 this should not happen`,
		},
		{
			text:     "Unable to recover WAL data safely",
			rule:     LogDamaged,
			means:    "the log of this node is damaged on its disk",
			versions: "Ra 2.16 to 3.1",
			built:    `2026-03-02 10:00:00.000000+00:00 [error] <0.216.0> WAL in quorum_queues: record failed CRC check during recovery. Unable to recover WAL data safely`,
		},
		{
			text:    "corrupt_log",
			pattern: `corrupt_log,\s*gap_between_snapshot_and_\w+`,
			rule:    LogLost, repair: spec.RepairMember,
			means:    "entries are missing between the snapshot and the log of this member",
			versions: "Ra 2.0 to 3.1",
			built:    `2026-03-02 10:00:00.000000+00:00 [error] <0.216.0> exception exit: {corrupt_log,gap_between_snapshot_and_log_range,{40,{90,120}}}`,
		},
	},

	troubles: []message{
		{
			text:     "Quorum queue recovery: configured member",
			pattern:  `member of queue '(?P<queue>[^']+)'`,
			kind:     spec.Trouble,
			means:    "has no log of the queue ${queue}, of which it is a member, and begins a new one: its log is lost, or it was down when the queue was made",
			next:     "check whether its data folder was replaced, and the queue with rabbitmq-queues quorum_status",
			versions: "3.11 to 4.2",
			recorded: `2026-12-25 23:51:07.819859+00:00 [warning] <0.441.0> Quorum queue recovery: configured member of queue 'orders' in vhost '/' was not found on this node. Starting member as a new one. Context: name_not_registered`,
		},
		{
			text:     "running_partitioned_network",
			kind:     spec.Trouble,
			means:    "was cut off from other nodes, and runs on by itself",
			next:     checkLinks,
			versions: "3.8 to 4.1",
			built:    `2026-03-02 10:00:00.000000+00:00 [error] <0.216.0> Mnesia(rabbit@a): ** ERROR ** mnesia_event got {inconsistent_database, running_partitioned_network, rabbit@b}`,
		},
		{
			text:     " down: net_tick_timeout",
			pattern:  `node (?P<peer>\S+) down: net_tick_timeout`,
			kind:     spec.CannotReach,
			versions: "3.8 to 4.1",
			built:    `2026-03-02 10:00:00.000000+00:00 [info] <0.216.0> node rabbit@b down: net_tick_timeout`,
		},
		{
			text:     " down: connection_closed",
			pattern:  `node (?P<peer>\S+) down: connection_closed`,
			kind:     spec.CannotReach,
			versions: "3.8 to 4.2",
			recorded: `2026-12-25 22:12:53.138731+00:00 [info] <0.329.0> node 'n1@127.0.0.11' down: connection_closed`,
		},
		// Every start waits for the tables. Only a wait that fails is trouble.
		{
			text:     "Error while waiting for Mnesia tables",
			kind:     spec.Trouble,
			means:    "waits for the nodes that were stopped after it",
			next:     checkOthersRun,
			symptom:  true,
			versions: "3.8 to 4.1",
			built:    `2026-03-02 10:00:00.000000+00:00 [warning] <0.216.0> Error while waiting for Mnesia tables: {timeout_waiting_for_tables,[rabbit@b],[rabbit_durable_queue]}`,
		},
		{
			text:     " not responding **",
			pattern:  `Node '?(?P<peer>[^\s']+)'? not responding`,
			kind:     spec.CannotReach,
			versions: unverified,
			built:    `2026-03-02 10:00:00.000000+00:00 [error] <0.216.0> ** Node 'rabbit@b' not responding **`,
		},
		{
			text:     "Partial partition detected",
			or:       []string{"Partial partition disconnect"},
			kind:     spec.Trouble,
			means:    "found a partition in which only some nodes have lost each other",
			next:     checkLinks,
			symptom:  true,
			versions: "3.8 to 4.1",
			built:    `2026-03-02 10:00:00.000000+00:00 [error] <0.216.0> Partial partition detected:`,
		},
		{
			text:     "Cluster minority",
			kind:     spec.Trouble,
			means:    "paused, because it reached no majority of the nodes",
			next:     checkLinks,
			symptom:  true,
			versions: "3.8 to 4.1",
			built:    `2026-03-02 10:00:00.000000+00:00 [warning] <0.216.0> Cluster minority/secondary status detected - awaiting recovery`,
		},
		{
			text:     "resource limit alarm set",
			pattern:  `(?P<what>memory|disk) resource limit alarm set`,
			kind:     spec.Trouble,
			means:    "blocked its publishers, because it is short of ${what}",
			next:     "find out what has used up that resource, and what its limit is",
			versions: "3.8 to 4.1",
			built:    `2026-03-02 10:00:00.000000+00:00 [warning] <0.216.0> disk resource limit alarm set on node rabbit@a.`,
		},
		{
			text:     "Invalid challenge reply",
			kind:     spec.Trouble,
			means:    "refused a node or a tool with another Erlang cookie",
			next:     "compare the Erlang cookies of all nodes and tools",
			versions: unverified,
			built:    `2026-03-02 10:00:00.000000+00:00 [error] <0.216.0> ** Connection attempt from node rabbit@b rejected. Invalid challenge reply. **`,
		},
		{
			text: "thinks it's clustered with",
			kind: spec.Misconfigured, cause: spec.OtherCluster,
			means:    "and another node disagree on whether they are one cluster: one of them was reset or removed",
			versions: "3.8 to 4.2",
			built:    `2026-03-02 10:00:00.000000+00:00 [error] <0.216.0> Node rabbit@a thinks it's clustered with node rabbit@b, but rabbit@b disagrees`,
		},
	},

	deaths: []message{
		{
			text:     "Error during startup: ",
			pattern:  `(?P<error>Error during startup: .*)`,
			kind:     spec.Dies,
			means:    "${error}",
			versions: "3.8 to 4.1",
			built:    `2026-03-02 10:00:00.000000+00:00 [error] <0.216.0> Error during startup: {error,timeout_waiting_for_tables}`,
		},
	},

	errors: []message{
		{
			text:     "timeout_waiting_for_tables",
			next:     checkOthersRun,
			versions: "3.8 to 4.1",
			built:    `2026-03-02 10:00:00.000000+00:00 [error] <0.216.0> Error during startup: {error,timeout_waiting_for_tables}`,
		},
	},

	ordinary: []string{
		"rebuilding indices from scratch",
		"closing AMQP connection",
		"client unexpectedly closed TCP connection",
		"might be down. Re-entering follower state",
		"command {'$ra_leave'",
	},
}
