package metrics

import (
	"regexp"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/internal/census"
)

func TestSeriesOfPartitions(t *testing.T) {
	got, name := map[string]float64{}, regexp.MustCompile(`tracecheck_kafka_(\w+)`)
	gauge := func(d *prometheus.Desc, value float64, _ ...string) {
		got[name.FindStringSubmatch(d.String())[1]] = value
	}
	collectPartitions(nil, gauge)
	require.Empty(t, got, "a quorum alone says nothing of partitions")

	collectPartitions(&census.Census{
		Partitions: 9, Offline: census.Some{Count: 4}, UnderReplicated: census.Some{Count: 5}, BelowMinimum: census.Some{Count: 3},
		Brokers: 6, Fenced: []int32{2, 3}, FailedDirectory: []int32{4},
	}, gauge)
	require.Equal(t, map[string]float64{
		"partitions": 9, "offline_partitions": 4, "under_replicated_partitions": 5, "under_min_isr_partitions": 3,
		"brokers": 6, "fenced_brokers": 2, "brokers_with_offline_log_directory": 1,
	}, got)
}
