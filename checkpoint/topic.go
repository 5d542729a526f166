package checkpoint

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"sync"

	"github.com/segmentio/kafka-go"
	"github.com/segmentio/kafka-go/protocol"

	"github.com/tracecheck/tracecheck/ingest/topic"
)

// Topic is a [Store] in a compacted Kafka topic. Keys are PARTITION/NAME, and a tombstone removes a
// record. Kafka limits the size of a record, so large values are split: see pieces.go.
type Topic struct {
	log        *topic.Client
	partitions int // of the topic of states

	mu    sync.Mutex
	views map[int]*view // by partition of the topic of states
}

// view lists the records in one partition of the state topic.
type view struct {
	mu     sync.Mutex
	upTo   int64          // the next offset to read
	pieces map[string]int // the number of pieces, by key
}

// NewTopic returns a store in a topic. A missing topic is created with the given number of partitions. An
// existing one must be compacted.
func NewTopic(ctx context.Context, log *topic.Client, partitions int) (*Topic, error) {
	err := create(ctx, log, partitions)
	if err == nil {
		// Brokers learn of a new topic one after the other.
		err = log.Retry(ctx, false, func() error { return compacted(ctx, log) })
	}
	if err != nil {
		return nil, fmt.Errorf("topic %s: %w", log.Topic, log.Plain(err))
	}
	there, err := log.Partitions(ctx)
	if err != nil {
		return nil, err
	}
	return &Topic{log: log, partitions: len(there), views: make(map[int]*view)}, nil
}

// create makes the topic, unless it is there. It looks first, because asking to create a topic needs the right to do so.
func create(ctx context.Context, log *topic.Client, partitions int) error {
	_, err := log.Partitions(ctx)
	if !errors.Is(err, kafka.UnknownTopicOrPartition) {
		return err
	}
	made, err := log.Kafka().CreateTopics(ctx, &kafka.CreateTopicsRequest{Topics: []kafka.TopicConfig{{
		Topic: log.Topic, NumPartitions: partitions, ReplicationFactor: -1,
		ConfigEntries: []kafka.ConfigEntry{{ConfigName: "cleanup.policy", ConfigValue: "compact"}},
	}}})
	if err == nil {
		err = made.Errors[log.Topic]
	}
	switch {
	case errors.Is(err, kafka.TopicAlreadyExists):
		return nil
	case errors.Is(err, kafka.TopicAuthorizationFailed), errors.Is(err, kafka.ClusterAuthorizationFailed):
		return errors.New("it does not exist, and the user may not create it; create it with cleanup.policy=compact")
	}
	return err
}

// compacted returns an error unless the topic exists and is compacted.
func compacted(ctx context.Context, log *topic.Client) error {
	configs, err := log.Kafka().DescribeConfigs(ctx, &kafka.DescribeConfigsRequest{Resources: []kafka.DescribeConfigRequestResource{
		{ResourceType: kafka.ResourceTypeTopic, ResourceName: log.Topic, ConfigNames: []string{"cleanup.policy"}},
	}})
	if err != nil {
		return err
	}
	for _, r := range configs.Resources {
		if errors.Is(r.Error, kafka.TopicAuthorizationFailed) {
			return errors.New("the user needs the right DescribeConfigs, to see that it is compacted")
		}
		if r.Error != nil {
			return r.Error
		}
		for _, c := range r.ConfigEntries {
			if c.ConfigName == "cleanup.policy" && c.ConfigValue != "compact" {
				return notCompacted(c.ConfigValue)
			}
		}
	}
	_, err = log.Partitions(ctx)
	return err
}

// notCompacted is the cleanup.policy of a topic from which states would be deleted.
type notCompacted string

func (policy notCompacted) Error() string {
	return fmt.Sprintf("cleanup.policy is %s; set it to compact, or Kafka will delete saved states", string(policy))
}

func (t *Topic) view(partition int) *view {
	t.mu.Lock()
	defer t.mu.Unlock()
	v := t.views[partition%t.partitions]
	if v == nil {
		v = &view{pieces: make(map[string]int)}
		t.views[partition%t.partitions] = v
	}
	return v
}

func keyOf(partition int, name string) string { return strconv.Itoa(partition) + "/" + name }

// All implements [Store].
func (t *Topic) All(ctx context.Context, partition int) (records []Record, err error) {
	v := t.view(partition)
	v.mu.Lock()
	defer v.mu.Unlock()
	v.upTo, v.pieces = 0, make(map[string]int)
	parts := map[string][]byte{}
	var order []string
	err = t.read(ctx, v, partition, func(key string, value []byte) {
		if !strings.HasPrefix(key, keyOf(partition, "")) {
			return
		}
		if _, before := parts[key]; !before {
			order = append(order, key)
		}
		parts[key] = value
	})
	for _, key := range order {
		if value, whole := join(key, parts); whole {
			records = append(records, Record{strings.TrimPrefix(key, keyOf(partition, "")), value})
		}
	}
	return records, err
}

// read catches up with the end of the partition.
func (t *Topic) read(ctx context.Context, v *view, partition int, each func(key string, value []byte)) error {
	from := topic.Start{Offset: v.upTo}
	if v.upTo == 0 {
		from.Offset = -1
	}
	p, err := t.log.Open(ctx, partition%t.partitions, from, false)
	if err != nil {
		return err
	}
	for {
		row, err := p.Next()
		if errors.Is(err, io.EOF) {
			return ctx.Err()
		}
		if err != nil {
			return err
		}
		v.upTo = p.Offset()
		if row.Lost || row.Aside != "" { // compaction
			continue
		}
		v.note(string(row.Key), row.Value)
		each(string(row.Key), row.Value)
	}
}

// note remembers which records there are.
func (v *view) note(key string, value []byte) {
	if len(value) == 0 {
		delete(v.pieces, key)
	} else if number, of, _ := cutOff(value); number == 0 {
		v.pieces[key] = of
	}
}

// Has implements [Store].
func (t *Topic) Has(ctx context.Context, partition int, name string) (bool, error) {
	v := t.view(partition)
	v.mu.Lock()
	defer v.mu.Unlock()
	err := t.read(ctx, v, partition, func(string, []byte) {})
	_, has := v.pieces[keyOf(partition, name)]
	return has, err
}

// Put implements [Store].
func (t *Topic) Put(ctx context.Context, partition int, records []Record) error {
	v := t.view(partition)
	v.mu.Lock()
	defer v.mu.Unlock()
	var list []pair
	for _, r := range records {
		list = append(list, pieces(keyOf(partition, r.Name), r.Value)...)
	}
	if err := t.write(ctx, partition, list); err != nil {
		return err
	}
	for _, p := range list {
		v.note(p.key, p.value)
	}
	return nil
}

// Remove implements [Store].
func (t *Topic) Remove(ctx context.Context, partition int, names []string) error {
	v := t.view(partition)
	v.mu.Lock()
	defer v.mu.Unlock()
	var list []pair
	for _, name := range names {
		key := keyOf(partition, name)
		for i := range v.pieces[key] {
			list = append(list, pair{key: pieceKey(key, i)})
		}
		delete(v.pieces, key)
	}
	return t.write(ctx, partition, list)
}

// write produces records in batches that stay below Kafka's size limit.
func (t *Topic) write(ctx context.Context, partition int, list []pair) error {
	for len(list) > 0 {
		n, size := 1, list[0].size()
		for n < len(list) && size+list[n].size() <= batchSize {
			size += list[n].size()
			n++
		}
		batch := list[:n]
		list = list[n:]
		if err := t.log.Retry(ctx, false, func() error { return t.produce(ctx, partition, batch) }); err != nil {
			return fmt.Errorf("topic %s: %w", t.log.Topic, t.log.Plain(err))
		}
	}
	return nil
}

func (t *Topic) produce(ctx context.Context, partition int, batch []pair) error {
	var records []protocol.Record
	for _, p := range batch {
		r := protocol.Record{Key: protocol.NewBytes([]byte(p.key))}
		if p.value != nil {
			r.Value = protocol.NewBytes(p.value)
		}
		records = append(records, r)
	}
	r, err := t.log.Kafka().Produce(ctx, &kafka.ProduceRequest{
		Topic: t.log.Topic, Partition: partition % t.partitions, RequiredAcks: kafka.RequireAll,
		Records: protocol.NewRecordReader(records...),
	})
	if err == nil {
		err = r.Error
	}
	return err
}

// Close implements [Store].
func (t *Topic) Close() error {
	t.log.Close()
	return nil
}
