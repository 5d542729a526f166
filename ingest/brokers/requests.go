package brokers

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/tracecheck/tracecheck/ingest/recordbatch"
)

type partition struct {
	topic          string
	id             [16]byte
	number, leader int32
}

func (p *partition) String() string { return fmt.Sprintf("%s-%d", p.topic, p.number) }

// The special timestamps and the isolation levels of a ListOffsets request.
const (
	latest, earliest       = -1, -2
	uncommitted, committed = 0, 1
)

// retry repeats a request for about 10 s while Kafka says that its error will pass, as it does during an election.
func retry(ctx context.Context, request func(again bool) error) error {
	for attempt := 0; ; attempt++ {
		if err := request(attempt > 0); !kerr.IsRetriable(err) || attempt == 20 {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(500 * time.Millisecond):
		}
	}
}

// list returns the partitions that the user may see, with those of the transaction coordinators apart.
func (m *Mirror) list(ctx context.Context) (others, coordinators []*partition, err error) {
	answer, err := kmsg.NewPtrMetadataRequest().RequestWith(ctx, m.client)
	if err != nil {
		return nil, nil, fmt.Errorf("no broker answers; check the address, tls= and sasl=: %w", err)
	}
	missing := slices.Clone(m.Topics)
	for _, t := range answer.Topics {
		if t.Topic == nil || strings.ContainsAny(*t.Topic, `/\`) { // the name becomes that of a folder
			continue
		}
		missing = slices.DeleteFunc(missing, func(name string) bool { return name == *t.Topic })
		for _, p := range t.Partitions {
			if one := (&partition{*t.Topic, t.TopicID, p.Partition, p.Leader}); one.topic == transactionState {
				coordinators = append(coordinators, one)
			} else {
				others = append(others, one)
			}
		}
	}
	if len(missing) > 0 {
		return nil, nil, fmt.Errorf("topic %s does not exist, or the user may not see it", missing[0])
	}
	return others, coordinators, nil
}

// offsets returns the earliest or the latest offset of each partition, by its name.
func (m *Mirror) offsets(ctx context.Context, all []*partition, at int64, isolation int8) (map[string]int64, error) {
	if len(all) == 0 {
		return nil, nil
	}
	r := kmsg.NewPtrListOffsetsRequest()
	r.IsolationLevel = isolation
	for i, p := range all {
		if i == 0 || all[i-1].topic != p.topic {
			r.Topics = append(r.Topics, kmsg.ListOffsetsRequestTopic{Topic: p.topic})
		}
		t := &r.Topics[len(r.Topics)-1]
		t.Partitions = append(t.Partitions, kmsg.ListOffsetsRequestTopicPartition{Partition: p.number, CurrentLeaderEpoch: -1, Timestamp: at})
	}
	offsets := map[string]int64{}
	return offsets, retry(ctx, func(bool) error {
		answer, err := r.RequestWith(ctx, m.client)
		if err != nil {
			return fmt.Errorf("listing offsets: %w; if a partition has no leader, check the disks", err)
		}
		for _, t := range answer.Topics {
			for _, p := range t.Partitions {
				name := fmt.Sprintf("%s-%d", t.Topic, p.Partition)
				if err := kerr.ErrorForCode(p.ErrorCode); err != nil {
					return fmt.Errorf("listing the offsets of %s: %w", name, err)
				}
				offsets[name] = p.Offset
			}
		}
		return nil
	})
}

// fetch returns the next whole batches that begin below to, and the offset after them.
func (m *Mirror) fetch(ctx context.Context, p *partition, from, to int64) (batches []byte, next int64, err error) {
	one := kmsg.NewFetchRequestTopicPartition()
	one.Partition, one.FetchOffset, one.PartitionMaxBytes = p.number, from, 4<<20
	r := kmsg.NewPtrFetchRequest()
	r.ReplicaID, r.SessionEpoch = -1, -1
	r.Topics = []kmsg.FetchRequestTopic{{Topic: p.topic, TopicID: p.id, Partitions: []kmsg.FetchRequestTopicPartition{one}}}
	err = retry(ctx, func(again bool) error {
		if again {
			m.findLeader(ctx, p)
		}
		answer, err := r.RequestWith(ctx, m.client.Broker(int(p.leader)))
		if err != nil {
			return fmt.Errorf("%w: %w", kerr.BrokerNotAvailable, err)
		}
		if len(answer.Topics) != 1 || len(answer.Topics[0].Partitions) != 1 { // as when the client is throttled
			return cmp.Or(kerr.ErrorForCode(answer.ErrorCode), error(kerr.RequestTimedOut))
		}
		got := answer.Topics[0].Partitions[0]
		if got.ErrorCode != 0 || got.HighWatermark < to { // a new leader has to catch up first
			return cmp.Or(kerr.ErrorForCode(got.ErrorCode), error(kerr.OffsetNotAvailable))
		}
		batches, next, err = whole(got.RecordBatches, from, to)
		return err
	})
	return batches, next, err
}

func (m *Mirror) findLeader(ctx context.Context, p *partition) {
	others, coordinators, _ := m.list(ctx) // without an answer, the old leader is asked again
	for _, now := range append(others, coordinators...) {
		if now.topic == p.topic && now.number == p.number {
			p.leader = now.leader
		}
	}
}

// whole cuts the answer to a fetch after its last whole batch that begins below to.
func whole(answer []byte, from, to int64) (batches []byte, next int64, err error) {
	in := recordbatch.NewReader(bytes.NewReader(answer))
	var b recordbatch.Batch
	for next = from; ; batches, next = answer[:int(b.Position)+b.Size], b.Last+1 {
		switch err := in.Next(&b); {
		case len(answer) == 0, err == nil && b.Base >= to: // the log cleaner has removed the rest
			return batches, to, nil
		case err != nil && next > from:
			return batches, next, nil
		case err != nil:
			return nil, 0, fmt.Errorf("offset %d: %w", from, err)
		}
	}
}
