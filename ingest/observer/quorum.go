package observer

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// The metadata topic's name and its id, which is the same in every cluster.
const topicName = "__cluster_metadata"

var topicID = [16]byte{15: 1}

// A Quorum is the controllers that were named or that those list, each asked directly: controllers do not serve Metadata requests.
type Quorum struct {
	controllers []*controller
	options     []kgo.Opt
	// epoch and leader are the newest leader heard of: an index into controllers, -1 if none.
	epoch  int32
	leader int

	heldBack *snapshot // the newest one, while the log before it is read; otherwise nil
	logStart int64     // of the leader that has sent it

	snapshotEnd int64         // of the newest snapshot that was fetched
	asked       []*controller // in the last round
	followed    *controller   // the last one that was the leader
	voters      []int32       // by its description; nil before the first
	cluster     string        // its id; empty if no controller has given it

	survey survey // of the partitions, while only brokers are reached
}

// A controller is one address with its own client.
type controller struct {
	address string
	client  *kgo.Client
	options []kgo.Opt
	named   bool  // by the user
	id      int32 // -1 if it is unknown

	last     View       // its last answer
	err      error      // in place of that
	probe    chan bool  // says whether it answers in time again; nil unless it has not
	rises    int        // how often its high watermark has risen since the latest epoch was seen
	requests []kmsg.Key // that it serves
	isBroker bool
	cluster  string
	listed   []kmsg.DescribeClusterResponseBroker // the registered controllers
}

// Connect makes a quorum of controllers' addresses (host:port). It does not wait for an answer of any of them.
// The options are those for TLS and SASL.
func Connect(addresses []string, options ...kgo.Opt) (*Quorum, error) {
	q := &Quorum{leader: -1, epoch: -1, options: options}
	for _, address := range addresses {
		c, err := q.add(address)
		if err != nil {
			q.Close()
			return nil, err
		}
		c.named = true
	}
	if len(q.controllers) == 0 {
		return nil, errors.New("no controller's address")
	}
	return q, nil
}

// add has address asked as well, unless it is.
func (q *Quorum) add(address string) (*controller, error) {
	if at := slices.IndexFunc(q.controllers, func(c *controller) bool { return c.address == address }); at >= 0 {
		return q.controllers[at], nil
	}
	c := &controller{address: address, options: q.options, id: -1, err: errors.New("it was not asked")}
	if err := c.connect(); err != nil {
		return nil, err
	}
	q.controllers = append(q.controllers, c)
	return c, nil
}

// connect gives c a new client, and closes the one before.
func (c *controller) connect() error {
	client, err := kgo.NewClient(append([]kgo.Opt{kgo.SeedBrokers(c.address), kgo.ClientID("tracecheck"),
		kgo.DisableClientMetrics(), kgo.RequestRetries(0), kgo.MetadataMaxAge(time.Hour)}, c.options...)...)
	if err != nil {
		return fmt.Errorf("%s: %w", c.address, err)
	}
	if c.client != nil {
		c.client.Close()
	}
	c.client = client
	return nil
}

// Close closes the connections.
func (q *Quorum) Close() {
	for _, c := range q.controllers {
		c.client.Close()
	}
}

func (c *controller) ask(ctx context.Context, r kmsg.Request) (kmsg.Response, error) {
	answer, err := c.client.SeedBrokers()[0].Request(ctx, r)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", c.address, err)
	}
	return answer, nil
}

// fetched is what one Fetch has brought.
type fetched struct {
	kmsg.FetchResponseTopicPartition
	brokers []kmsg.FetchResponseBroker // where the leader listens
}

// fetch asks for batches from offset on; epoch is that of the batch before it. currentLeaderEpoch must be the leader's.
func (c *controller) fetch(ctx context.Context, currentLeaderEpoch int32, offset int64, epoch, waitMillis int32) (fetched, error) {
	r := kmsg.NewPtrFetchRequest()
	r.ReplicaID = -1
	r.MaxWaitMillis, r.MinBytes, r.MaxBytes = waitMillis, 0, 8<<20
	r.SessionEpoch = -1
	topic := kmsg.NewFetchRequestTopic()
	topic.Topic, topic.TopicID = topicName, topicID
	partition := kmsg.NewFetchRequestTopicPartition()
	partition.CurrentLeaderEpoch, partition.FetchOffset, partition.LastFetchedEpoch = currentLeaderEpoch, offset, epoch
	partition.PartitionMaxBytes = 8 << 20
	topic.Partitions = append(topic.Partitions, partition)
	r.Topics = append(r.Topics, topic)
	answer, err := c.ask(ctx, r)
	if err != nil {
		return fetched{}, err
	}
	f := answer.(*kmsg.FetchResponse)
	if err := kerr.ErrorForCode(f.ErrorCode); err != nil {
		return fetched{}, fmt.Errorf("%s: %w", c.address, err)
	}
	if len(f.Topics) != 1 || len(f.Topics[0].Partitions) != 1 {
		return fetched{}, fmt.Errorf("%s: an answer without the partition", c.address)
	}
	return fetched{f.Topics[0].Partitions[0], f.Brokers}, nil
}
