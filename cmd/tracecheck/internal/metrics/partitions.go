package metrics

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/tracecheck/tracecheck/internal/census"
)

// partitionGauges are the series of a Kafka cluster whose partitions the evidence shows.
var partitionGauges = []struct {
	desc  *prometheus.Desc
	count func(*census.Census) int
}{
	{kafkaDesc("partitions", "Partitions of all topics."), func(c *census.Census) int { return c.Partitions }},
	{kafkaDesc("offline_partitions", "Partitions without a leader."), func(c *census.Census) int { return c.Offline.Count }},
	{
		kafkaDesc("under_replicated_partitions", "Partitions with a leader, and fewer replicas in sync than their replication factor."),
		func(c *census.Census) int { return c.UnderReplicated.Count },
	},
	{
		kafkaDesc("under_min_isr_partitions", "Partitions with a leader, and fewer replicas in sync than a min.insync.replicas that is known."),
		func(c *census.Census) int { return c.BelowMinimum.Count },
	},
	{kafkaDesc("brokers", "Brokers, fenced or not."), func(c *census.Census) int { return c.Brokers }},
	{kafkaDesc("fenced_brokers", "Brokers that are fenced."), func(c *census.Census) int { return len(c.Fenced) }},
	{
		kafkaDesc("brokers_with_offline_log_directory", "Brokers that are not fenced, and have a log directory that has failed."),
		func(c *census.Census) int { return len(c.FailedDirectory) },
	},
}

func kafkaDesc(name, help string) *prometheus.Desc {
	return prometheus.NewDesc("tracecheck_kafka_"+name, help, []string{"trace"}, nil)
}

// collectPartitions gives the series of a census, which may be nil.
func collectPartitions(c *census.Census, gauge func(*prometheus.Desc, float64, ...string)) {
	if c == nil {
		return
	}
	for _, g := range partitionGauges {
		gauge(g.desc, float64(g.count(c)))
	}
}
