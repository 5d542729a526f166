package asked

// A broker does not serve the metadata log, so package observer writes down what its Metadata answer says of the partitions. It does so
// only when that changes. These lines come before the end of their round.

const (
	// Brokers begins the line that replaces all that was said of the partitions. A [Cluster] follows, in JSON, or null if no broker answers.
	Brokers = "Brokers:"
	// Partitions begins each of the lines after it. A census.Partitions follows, in JSON. Partitions in full health have no line.
	Partitions = "Partitions:"
)

// Cluster is what a broker knows of a whole Kafka cluster.
type Cluster struct {
	Unfenced   []int32 `json:"unfenced"` // the ids of those brokers
	Partitions int     `json:"partitions"`
}
