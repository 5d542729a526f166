package systems

import "github.com/tracecheck/tracecheck/spec"

// RabbitMQ has a group of its library Ra for each quorum queue. Its starts and stops are in its mapping.
var RabbitMQ = &System{
	Name:     "RabbitMQ",
	Adapters: []string{"rabbitmq-ra"},
	Words:    []string{"rabbit"},
	Group:    &GroupName{"queue", `queue '([^']+)' in vhost`},
	Manual:   "https://www.rabbitmq.com/docs/quorum-queues",

	Alarms: []Message{
		{
			Text:     "saw append_entries_rpc for same term",
			Pattern:  `saw append_entries_rpc for same term (?P<term>\d+) this should not happen`,
			Rule:     TwoLeaders,
			Means:    "this member leads term ${term}, and so does another one",
			Versions: "Ra 2.0 to 3.1",
			Built:    `2026-03-02 10:00:00.000000+00:00 [error] <0.216.0> queue 'mail' in vhost '/': leader saw append_entries_rpc for same term 4 this should not happen`,
		},
		{
			Text:     "Unable to recover WAL data safely",
			Rule:     LogDamaged,
			Means:    "the log of this node is damaged on its disk",
			Versions: "Ra 2.16 to 3.1",
			Built:    `2026-03-02 10:00:00.000000+00:00 [error] <0.216.0> WAL in quorum_queues: record failed CRC check during recovery. Unable to recover WAL data safely`,
		},
		{
			Text:    "corrupt_log",
			Pattern: `corrupt_log,\s*gap_between_snapshot_and_\w+`,
			Rule:    LogLost, Repair: spec.RepairMember,
			Means:    "entries are missing between the snapshot and the log of this member",
			Versions: "Ra 2.0 to 3.1",
			Built:    `2026-03-02 10:00:00.000000+00:00 [error] <0.216.0> exception exit: {corrupt_log,gap_between_snapshot_and_log_range,{40,{90,120}}}`,
		},
	},

	Troubles: []Message{
		{
			Text:     "Quorum queue recovery: configured member",
			Pattern:  `member of queue '(?P<queue>[^']+)'`,
			Kind:     spec.Trouble,
			Means:    "has no log of the queue ${queue}, of which it is a member, and begins a new one: its log is lost, or it was down when the queue was made",
			Next:     "check whether its data directory was replaced, and the queue with rabbitmq-queues quorum_status",
			Versions: "3.11 to 4.2",
			Recorded: `2026-12-25 23:51:07.819859+00:00 [warning] <0.441.0> Quorum queue recovery: configured member of queue 'orders' in vhost '/' was not found on this node. Starting member as a new one. Context: name_not_registered`,
		},
		{
			Text:     "running_partitioned_network",
			Kind:     spec.Trouble,
			Means:    "was cut off from other nodes, and runs on by itself",
			Next:     checkLinks,
			Versions: "3.8 to 4.1",
			Built:    `2026-03-02 10:00:00.000000+00:00 [error] <0.216.0> Mnesia(rabbit@a): ** ERROR ** mnesia_event got {inconsistent_database, running_partitioned_network, rabbit@b}`,
		},
		{
			Text:     " down: net_tick_timeout",
			Pattern:  `node (?P<peer>\S+) down: net_tick_timeout`,
			Kind:     spec.CannotReach,
			Versions: "3.8 to 4.1",
			Built:    `2026-03-02 10:00:00.000000+00:00 [info] <0.216.0> node rabbit@b down: net_tick_timeout`,
		},
		{
			Text:     " down: connection_closed",
			Pattern:  `node (?P<peer>\S+) down: connection_closed`,
			Kind:     spec.CannotReach,
			Versions: "3.8 to 4.2",
			Recorded: `2026-12-25 22:12:53.138731+00:00 [info] <0.329.0> node 'n1@127.0.0.11' down: connection_closed`,
		},
		// Every start waits for the tables. Only a wait that fails is trouble.
		{
			Text:     "Error while waiting for Mnesia tables",
			Kind:     spec.Trouble,
			Means:    "waits for the nodes that were stopped after it",
			Next:     checkOthersRun,
			Symptom:  true,
			Versions: "3.8 to 4.1",
			Built:    `2026-03-02 10:00:00.000000+00:00 [warning] <0.216.0> Error while waiting for Mnesia tables: {timeout_waiting_for_tables,[rabbit@b],[rabbit_durable_queue]}`,
		},
		{
			Text:     " not responding **",
			Pattern:  `Node '?(?P<peer>[^\s']+)'? not responding`,
			Kind:     spec.CannotReach,
			Versions: unverified,
			Built:    `2026-03-02 10:00:00.000000+00:00 [error] <0.216.0> ** Node 'rabbit@b' not responding **`,
		},
		{
			Text:     "Partial partition detected",
			Or:       []string{"Partial partition disconnect"},
			Kind:     spec.Trouble,
			Means:    "found a partition in which only some nodes have lost each other",
			Next:     checkLinks,
			Symptom:  true,
			Versions: "3.8 to 4.1",
			Built:    `2026-03-02 10:00:00.000000+00:00 [error] <0.216.0> Partial partition detected:`,
		},
		{
			Text:     "Cluster minority",
			Kind:     spec.Trouble,
			Means:    "paused, because it reached no majority of the nodes",
			Next:     checkLinks,
			Symptom:  true,
			Versions: "3.8 to 4.1",
			Built:    `2026-03-02 10:00:00.000000+00:00 [warning] <0.216.0> Cluster minority/secondary status detected - awaiting recovery`,
		},
		{
			Text:     "resource limit alarm set",
			Pattern:  `(?P<what>memory|disk) resource limit alarm set`,
			Kind:     spec.Trouble,
			Means:    "blocked its publishers, because it is short of ${what}",
			Next:     "find out what has used up that resource, and what its limit is",
			Versions: "3.8 to 4.1",
			Built:    `2026-03-02 10:00:00.000000+00:00 [warning] <0.216.0> disk resource limit alarm set on node rabbit@a.`,
		},
		{
			Text:     "Invalid challenge reply",
			Kind:     spec.Trouble,
			Means:    "rejected a node or a tool with another Erlang cookie",
			Next:     "compare the Erlang cookies of all nodes and tools",
			Versions: unverified,
			Built:    `2026-03-02 10:00:00.000000+00:00 [error] <0.216.0> ** Connection attempt from node rabbit@b rejected. Invalid challenge reply. **`,
		},
		{
			Text: "thinks it's clustered with",
			Kind: spec.Misconfigured, Cause: spec.OtherCluster,
			Means:    "and another node disagree on whether they are one cluster: one of them was reset or removed",
			Versions: "3.8 to 4.2",
			Built:    `2026-03-02 10:00:00.000000+00:00 [error] <0.216.0> Node rabbit@a thinks it's clustered with node rabbit@b, but rabbit@b disagrees`,
		},
	},

	Deaths: []Message{
		{
			Text:     "Error during startup: ",
			Pattern:  `(?P<error>Error during startup: .*)`,
			Kind:     spec.Dies,
			Means:    "${error}",
			Versions: "3.8 to 4.1",
			Built:    `2026-03-02 10:00:00.000000+00:00 [error] <0.216.0> Error during startup: {error,timeout_waiting_for_tables}`,
		},
	},

	Errors: []Message{
		{
			Text:     "timeout_waiting_for_tables",
			Next:     checkOthersRun,
			Versions: "3.8 to 4.1",
			Built:    `2026-03-02 10:00:00.000000+00:00 [error] <0.216.0> Error during startup: {error,timeout_waiting_for_tables}`,
		},
	},

	Ordinary: []string{
		"rebuilding indices from scratch",
		"closing AMQP connection",
		"client unexpectedly closed TCP connection",
		"might be down. Re-entering follower state",
		"command {'$ra_leave'",
	},
}
