package kafka

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/ingest/logdir"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec/metadata"
)

// TestMovedLeader: a new replica that leads as its reassignment ends has caught up. One that leads before that has not.
func TestMovedLeader(t *testing.T) {
	ids := func(list ...int32) metadata.Ids { return metadata.Ids{Known: true, List: list} }
	for _, ends := range []bool{true, false} {
		last := metadata.Record{Type: metadata.PartitionChange, Leader: 2, Isr: ids(2)}
		if ends {
			last.Replicas = ids(2)
			last.Adding = ids()
		}
		s, now := readMetadata(nil, nil), map[partitionID]*leading{}
		for _, r := range []metadata.Record{
			{Type: metadata.Partition, Leader: 1, Replicas: ids(1), Isr: ids(1)},
			{Type: metadata.PartitionChange, Leader: metadata.Same, Replicas: ids(2, 1), Adding: ids(2)},
			last,
		} {
			s.elect(now, &r, report.Position{})
		}
		_, unclean := s.safe(&copies{name: "orders-0"})
		require.Equal(t, !ends, unclean)
	}
}

// TestDefaultPolicy: if the log cleaner works on a topic that does not ask for it, compaction is the brokers' default.
func TestDefaultPolicy(t *testing.T) {
	for name, want := range map[string]bool{"prices-0": true, "__consumer_offsets-0": false} {
		part := &logdir.Partition{Name: name, Dir: &logdir.Dir{Cleaned: map[string]int64{name: 9}}}
		require.Equal(t, want, readMetadata(nil, []*logdir.Partition{part}).compacts, name)
	}
}

// TestRestartedLeader: only a replica that has kept running in the ISR is sure to have every committed record.
func TestRestartedLeader(t *testing.T) {
	for name, c := range map[string]struct {
		leaders   []int32 // of the epochs from 1 on
		registers int     // the broker that does so after them
		want      bool
	}{
		"a failover":                 {[]int32{2}, 3, false},
		"the partition was offline":  {[]int32{-1, 2}, 3, true},
		"the leader registers again": {[]int32{2}, 2, true},
	} {
		s, now := readMetadata(nil, nil), map[partitionID]*leading{}
		s.elect(now, &metadata.Record{Type: metadata.Partition, Leader: 1, Isr: metadata.Ids{Known: true, List: []int32{1, 2}}}, report.Position{})
		for _, leader := range c.leaders {
			s.elect(now, &metadata.Record{Type: metadata.PartitionChange, Leader: leader}, report.Position{})
		}
		s.restart(now, c.registers)
		require.Equal(t, c.want, s.mayHaveRestarted(partitionID{}, 0, uint64(len(c.leaders))), name)
	}
}
