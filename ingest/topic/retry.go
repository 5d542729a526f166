package topic

import (
	"context"
	"errors"
	"io"
	"net"
	"time"

	"github.com/segmentio/kafka-go"
	"github.com/segmentio/kafka-go/protocol"
)

// How long a request is repeated.
const (
	// failover is the wait for a new leader. Kafka takes 9 s to fence a broker.
	failover = time.Minute
	// catchUp is the wait for a broker that has just started, or for a topic that was just created, and for a damaged answer.
	catchUp = 10 * time.Second
	// silently is how long nobody is told. A broker closes a connection whenever its login is too old.
	silently = 2 * time.Second
)

// Retry makes a request until it succeeds, fails for good, or ctx is done. While a broker is away, it goes on for a
// minute, or for ever. Its error says what it means.
func (c *Client) Retry(ctx context.Context, forever bool, request func() error) error {
	var began, lastAway time.Time
	told := false
	for pause := 100 * time.Millisecond; ; pause = min(2*pause, time.Second) {
		err := request()
		if err == nil || !passes(err) || ctx.Err() != nil {
			return c.plain(err)
		}
		if began.IsZero() {
			began, lastAway = time.Now(), time.Now()
		}
		if Away(err) {
			lastAway = time.Now()
			c.redial()
		}
		if time.Since(lastAway) > catchUp || !forever && time.Since(began) > failover {
			return c.plain(err)
		}
		if !told && c.Waiting != nil && time.Since(began) >= silently {
			told = true
			c.Waiting(c.plain(err))
		}
		select {
		case <-ctx.Done():
			return c.plain(errors.Join(err, ctx.Err()))
		case <-time.After(pause):
		}
	}
}

// Away reports whether an error only says that a broker is down, slow, or no longer leads.
func Away(err error) bool {
	var of kafka.Error
	if errors.As(err, &of) { // it is a net.Error too
		return of.Temporary() && of != kafka.InvalidMessage && of != kafka.UnknownTopicOrPartition || of == kafka.BrokerNotAvailable
	}
	var network net.Error
	return errors.As(err, &network) || errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, io.ErrClosedPipe) ||
		errors.Is(err, protocol.ErrNoLeader)
}

// passes reports whether a request that has failed may succeed later.
func passes(err error) bool {
	var of kafka.Error
	var ofProtocol protocol.Error
	return Away(err) || errors.As(err, &of) && of.Temporary() || errors.As(err, &ofProtocol) || errors.Is(err, errNoRecord)
}
