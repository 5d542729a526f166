package systems

import "github.com/tracecheck/tracecheck/spec"

// kafkaRecovery is for a quorum with its voters in controller.quorum.voters. Only the other kind can need its repair, which a line proves.
var kafkaRecovery = &Recovery{
	Tasks: kafkaTasks,
	Repairs: []Repair{{
		Fault:     spec.RepairVote,
		Copy:      "If the old disk of NAME still exists, keep it. If another voter is stopped, run tracecheck check on the data directories of all nodes before it starts.",
		Condition: "the quorum has a leader, which needs a majority of all voters without this one",
		Task:      renewVote,
	}},
}

// KafkaDynamic is Kafka with its voters in the log (kraft.version 1). Only a disk shows that, so it is not in [All].
var KafkaDynamic = &System{Name: Kafka.Name, Manual: Kafka.Manual, Disks: Kafka.Disks, Recovery: &Recovery{Tasks: kafkaDynamicTasks}}

var kafkaTasks = map[Task][]Step{
	Replace: always(caughtUp, replaceEach+moveMetadata+" Format it: `"+format+"`. Start it as a controller only."),
	NoWay:   kafkaNoWay,
	renewVote: always(
		"Find its old directory id among the voters: `"+quorumTool+" describe --status`.",
		"Remove that voter: `"+quorumTool+" remove-controller --controller-id MEMBER --controller-directory-id ITS-OLD-DIRECTORY-ID`.",
		"On its host, make it a voter again: `kafka-metadata-quorum.sh --command-config ITS-PROPERTIES --bootstrap-controller CONTROLLER add-controller`.",
	),
}

var kafkaDynamicTasks = map[Task][]Step{
	Replace: always(
		caughtUp,
		replaceEach+"First remove it: `"+quorumTool+" remove-controller --controller-id MEMBER --controller-directory-id ITS-OLD-DIRECTORY-ID`. THEIR-IDS",
		moveMetadata+" Format it: `"+format+" --no-initial-controllers`. Start it as a controller only. That makes it an observer.",
		"When it has caught up, make it a voter: `kafka-metadata-quorum.sh --command-config ITS-PROPERTIES --bootstrap-controller CONTROLLER add-controller`.",
	),
	NoWay: kafkaNoWay,
}

const (
	quorumTool = "kafka-metadata-quorum.sh --bootstrap-controller CONTROLLER"
	caughtUp   = "Wait until all have caught up. Before Kafka 3.7, ask a broker with --bootstrap-server in this command: `" + quorumTool + " describe --replication`."

	replaceEach  = "Only then replace each voter that is left out, one at a time. "
	moveMetadata = "Move its directory __cluster_metadata-0 out of the log directory, and nothing else: a node that is also a broker keeps the partitions of its topics there."

	// The command skips a folder that still has its meta.properties.
	format = "kafka-storage.sh format --cluster-id CLUSTER --config ITS-PROPERTIES --ignore-formatted"
)

var kafkaNoWay = always(
	"Copy the directory __cluster_metadata-0 of every broker too.",
	"Do not format any disk. Apache Kafka documents no way to make a quorum from fewer than a majority of its controllers.",
	"Ask whoever supports your Kafka. Tools that rebuild a quorum want the most complete log, and that is the one of NAME.",
)
