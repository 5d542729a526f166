package topic

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/segmentio/kafka-go"
	"github.com/segmentio/kafka-go/protocol"
	"github.com/segmentio/kafka-go/sasl"
)

// Client reaches a topic.
type Client struct {
	Brokers []string // host:port, of which one that answers is enough
	Topic   string
	TLS     *tls.Config    // nil: none
	SASL    sasl.Mechanism // nil: none

	// ServerHeader is the header of a record that names its server; see [Partition.Server]. It may be empty.
	ServerHeader string

	// Waiting is told when a request has waited for a broker for some seconds. It may be nil.
	Waiting func(error)

	mu        sync.Mutex
	transport *kafka.Transport
	addr      net.Addr
	known     []string  // the brokers that the cluster has named; nil until it has answered
	dialled   time.Time // when the connections were last given up
}

// Time limits of a request, and of opening a connection.
const (
	requestTimeout = 30 * time.Second
	dialTimeout    = 5 * time.Second
)

// Kafka returns the client of the library, for what is not reading.
func (c *Client) Kafka() *kafka.Client { return c.client() }

// Plain says what an error means to an operator.
func (c *Client) Plain(err error) error { return c.plain(err) }

func (c *Client) client() *kafka.Client {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.transport == nil {
		c.transport = &kafka.Transport{
			TLS: c.TLS, SASL: c.SASL, DialTimeout: dialTimeout,
			MetadataTTL: 3 * time.Second, MetadataTopics: []string{c.Topic}, ClientID: "tracecheck",
		}
		brokers := slices.Concat(c.Brokers, c.known)
		if !c.dialled.IsZero() { // one that never answers would use up the time for all behind it
			rand.Shuffle(len(brokers), func(i, j int) { brokers[i], brokers[j] = brokers[j], brokers[i] })
		}
		c.addr = kafka.TCP(brokers...)
	}
	return &kafka.Client{Addr: c.addr, Timeout: requestTimeout, Transport: c.transport}
}

// Close closes the connections.
func (c *Client) Close() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.transport != nil {
		c.transport.CloseIdleConnections()
	}
}

// redial gives up the connections, at most once a second. New ones log in again, and may go to any broker of the cluster.
func (c *Client) redial() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.transport != nil && time.Since(c.dialled) >= time.Second {
		c.transport.CloseIdleConnections()
		c.transport, c.dialled = nil, time.Now()
	}
}

// learn remembers the brokers of the cluster.
func (c *Client) learn(brokers []kafka.Broker) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.known = []string{}
	for _, b := range brokers {
		c.known = append(c.known, net.JoinHostPort(b.Host, strconv.Itoa(b.Port)))
	}
}

// reached reports whether the cluster has ever shown the topic.
func (c *Client) reached() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.known != nil
}

// Partitions returns the numbers of the topic's partitions.
func (c *Client) Partitions(ctx context.Context) (partitions []int, err error) {
	ctx, cancel := context.WithTimeout(ctx, 3*dialTimeout)
	defer cancel()
	m, err := c.client().Metadata(ctx, &kafka.MetadataRequest{Topics: []string{c.Topic}})
	if err != nil {
		return nil, c.plain(err)
	}
	for _, t := range m.Topics {
		if t.Name != c.Topic {
			continue
		}
		if t.Error != nil {
			return nil, c.plain(t.Error)
		}
		for _, p := range t.Partitions {
			partitions = append(partitions, p.ID)
		}
	}
	if len(partitions) == 0 {
		return nil, c.plain(kafka.UnknownTopicOrPartition)
	}
	c.learn(m.Brokers)
	slices.Sort(partitions)
	return partitions, nil
}

// offsetAt asks for the offset at a time in ms, or kafka.FirstOffset or LastOffset; the
// last is the end up to which transactions are decided. It is -1 if no record is as new.
func (c *Client) offsetAt(ctx context.Context, partition int, at int64) (int64, error) {
	r, err := c.client().ListOffsets(ctx, &kafka.ListOffsetsRequest{
		IsolationLevel: kafka.ReadCommitted,
		Topics:         map[string][]kafka.OffsetRequest{c.Topic: {{Partition: partition, Timestamp: at}}},
	})
	if err != nil {
		return 0, err
	}
	for _, p := range r.Topics[c.Topic] {
		switch {
		case p.Error != nil:
			return 0, p.Error
		case at == kafka.FirstOffset:
			return p.FirstOffset, nil
		case at == kafka.LastOffset:
			return p.LastOffset, nil
		}
		for offset := range p.Offsets {
			return offset, nil
		}
	}
	return -1, nil
}

// plain says what an error means to an operator. It never shows credentials.
func (c *Client) plain(err error) error {
	var dial *net.OpError
	brokers := strings.Join(c.Brokers, ",")
	meaning := ""
	switch {
	case errors.As(err, new(explained)):
		return err
	case errors.Is(err, kafka.UnknownTopicOrPartition), errors.Is(err, protocol.ErrNoTopic), errors.Is(err, protocol.ErrNoPartition):
		meaning = "the broker knows no topic " + c.Topic + ", or not this partition of it"
	case errors.Is(err, kafka.TopicAuthorizationFailed):
		meaning = "the user may not read topic " + c.Topic
	case errors.Is(err, kafka.SASLAuthenticationFailed):
		meaning = "the broker rejects the user name or the password"
	case errors.As(err, &dial) && dial.Op == "dial" && c.reached():
		meaning = "a broker of topic " + c.Topic + " cannot be reached"
	case errors.As(err, &dial) && dial.Op == "dial":
		meaning = "no broker can be reached at " + brokers
	case errors.Is(err, context.DeadlineExceeded):
		meaning = "no answer from " + brokers + " in time"
	default:
		return err
	}
	return explained{fmt.Errorf("%s: %w", meaning, err)}
}

// explained is an error that says what it means.
type explained struct{ error }

func (e explained) Unwrap() error { return e.error }
