package topic

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/segmentio/kafka-go"
	"github.com/segmentio/kafka-go/protocol"
	"github.com/segmentio/kafka-go/protocol/fetch"

	"github.com/tracecheck/tracecheck/ingest"
)

// Start says where reading begins: the first record that is kept, unless Offset or Time
// says otherwise.
type Start struct {
	Offset int64 // -1: not given
	Kept   bool  // if the record at Offset is gone, begin at the first that is kept, after a row that says so
	Time   time.Time
	Last   bool // only what comes from now on
}

// Partition is the feed of one partition.
type Partition struct {
	Idle func() // called by Next before each request, so at least twice a second while it waits; may be nil

	c      *Client
	ctx    context.Context
	number int
	next   int64 // the offset to deliver next
	end    int64 // the offset to stop at; -1 to follow until ctx ends
	rows   []ingest.Row

	servers []string // by row: the value of [Client.ServerHeader]
	server  string   // that of the last row
}

// Reasons for skipping a record.
const (
	Marker  = "transaction marker"
	Aborted = "record of an aborted transaction"
)

// ErrOutOfRange is what is wrong with an offset to begin at that the partition does not hold.
var ErrOutOfRange = errors.New("out of range")

// Open begins to read a partition. Without follow it ends at the offset that is the end
// now; with it, when ctx ends.
func (c *Client) Open(ctx context.Context, partition int, from Start, follow bool) (*Partition, error) {
	if !c.reached() {
		partitions, err := c.Partitions(ctx)
		if err != nil {
			return nil, err
		}
		if !slices.Contains(partitions, partition) {
			return nil, c.plain(kafka.UnknownTopicOrPartition)
		}
	}
	offsetAt := func(at int64) (offset int64, err error) {
		err = c.Retry(ctx, follow, func() (err error) {
			offset, err = c.offsetAt(ctx, partition, at)
			return err
		})
		return offset, err
	}
	first, err := offsetAt(kafka.FirstOffset)
	if err != nil {
		return nil, err
	}
	end, err := offsetAt(kafka.LastOffset)
	if err != nil {
		return nil, err
	}
	p := &Partition{c: c, ctx: ctx, number: partition, next: first, end: end}
	switch {
	case from.Last:
		p.next = end
	case !from.Time.IsZero():
		if p.next, err = offsetAt(from.Time.UnixMilli()); err != nil {
			return nil, err
		}
		if p.next < 0 { // nothing is as new
			p.next = end
		}
	case from.Offset >= 0:
		p.next = from.Offset
		if from.Kept && p.next < first {
			p.lose(first)
		}
		if p.next < first || p.next > end {
			return nil, fmt.Errorf("offset %d is %w: partition %d of %s holds %d to %d",
				p.next, ErrOutOfRange, partition, c.Topic, first, end-1)
		}
	}
	if follow {
		p.end = -1
	}
	return p, nil
}

// Offset is the offset of what Next returns next.
func (p *Partition) Offset() int64 { return p.next - int64(len(p.rows)) }

// Ready says whether a record is there already.
func (p *Partition) Ready() bool { return len(p.rows) > 0 }

// Close closes the connections.
func (p *Partition) Close() error {
	p.c.Close()
	return nil
}

// Next returns the next record.
func (p *Partition) Next() (*ingest.Row, error) {
	for len(p.rows) == 0 {
		if p.end >= 0 && p.next >= p.end || p.ctx.Err() != nil {
			return nil, io.EOF
		}
		if err := p.fetch(); err != nil && p.ctx.Err() == nil {
			return nil, err
		}
	}
	row := &p.rows[0]
	p.server = p.servers[0]
	p.rows, p.servers = p.rows[1:], p.servers[1:]
	return row, nil
}

// Server returns what the header [Client.ServerHeader] of the last record says; it is empty if there is none.
func (p *Partition) Server() string { return p.server }

// How a partition is asked.
const (
	maxBytes = 4 << 20 // a batch that is larger comes whole all the same
	maxWait  = 500 * time.Millisecond
)

var errNoRecord = errors.New("the broker sends no record although there are some")

// fetch asks for what follows, and asks again after trouble that passes.
func (p *Partition) fetch() error {
	err := p.c.Retry(p.ctx, p.end < 0, func() error {
		if p.Idle != nil {
			p.Idle()
		}
		got, err := p.ask()
		if err == nil && !got {
			return errNoRecord
		}
		return err
	})
	if errors.Is(err, kafka.OffsetOutOfRange) {
		return fmt.Errorf("offset %d of partition %d is gone: it was deleted while it was being read: %w", p.next, p.number, err)
	}
	return err
}

// ask sends one request. got says whether the partition holds nothing more or brought something.
func (p *Partition) ask() (got bool, err error) {
	ctx, cancel := context.WithTimeout(p.ctx, requestTimeout)
	defer cancel()
	client := p.c.client()
	m, err := client.Transport.RoundTrip(ctx, client.Addr, &fetch.Request{
		ReplicaID: -1, MaxWaitTime: int32(maxWait.Milliseconds()), MinBytes: 1, MaxBytes: maxBytes,
		IsolationLevel: int8(kafka.ReadCommitted), SessionID: -1, SessionEpoch: -1,
		Topics: []fetch.RequestTopic{{Topic: p.c.Topic, Partitions: []fetch.RequestPartition{{
			Partition: int32(p.number), CurrentLeaderEpoch: -1, FetchOffset: p.next,
			LogStartOffset: -1, PartitionMaxBytes: maxBytes,
		}}}},
	})
	if err != nil {
		return false, err
	}
	r := m.(*fetch.Response)
	switch {
	case r.ErrorCode != 0:
		return false, kafka.Error(r.ErrorCode)
	case len(r.Topics) == 0 || len(r.Topics[0].Partitions) == 0:
		return false, io.ErrUnexpectedEOF
	}
	answer := &r.Topics[0].Partitions[0]
	if answer.ErrorCode != 0 {
		return false, kafka.Error(answer.ErrorCode)
	}
	stream, _ := answer.RecordSet.Records.(*protocol.RecordStream)
	if stream == nil || len(stream.Records) == 0 {
		// At the end of what is decided; or the broker makes us wait for our quota.
		return r.ThrottleTimeMs > 0 || p.next >= answer.HighWatermark || p.end < 0 && p.next >= answer.LastStableOffset, nil
	}
	before := p.next
	if err := p.take(stream.Records, answer.AbortedTransactions); err != nil {
		return false, err
	}
	if p.next == before {
		// The batch that holds this offset holds no record from it on: it was compacted.
		p.lose(before + 1)
	}
	return true, nil
}

// take turns batches into rows.
func (p *Partition) take(batches []protocol.RecordReader, aborted []fetch.ResponseTransaction) error {
	running := make(map[int64]bool) // producers within a transaction that was aborted
	for _, b := range batches {
		aside := ""
		switch b := b.(type) {
		case *protocol.ControlBatch:
			aside = Marker
			delete(running, b.ProducerID)
		case *protocol.RecordBatch:
			for _, t := range aborted {
				// One that ended before has its marker before this batch.
				if t.ProducerID == b.ProducerID && t.FirstOffset <= b.BaseOffset && !p.ended(batches, t, b.BaseOffset) {
					running[t.ProducerID] = true
				}
			}
			if b.Attributes.Transactional() && running[b.ProducerID] {
				aside = Aborted
			}
		}
		if err := p.rowsOf(b, aside); err != nil {
			return err
		}
	}
	return nil
}

// ended reports whether a transaction's marker comes before an offset.
func (p *Partition) ended(batches []protocol.RecordReader, t fetch.ResponseTransaction, before int64) bool {
	for _, b := range batches {
		if c, ok := b.(*protocol.ControlBatch); ok && c.ProducerID == t.ProducerID &&
			c.BaseOffset > t.FirstOffset && c.BaseOffset < before {
			return true
		}
	}
	return false
}

// rowsOf adds the records of a batch from the next offset on.
func (p *Partition) rowsOf(b protocol.RecordReader, aside string) error {
	for {
		r, err := b.ReadRecord()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return fmt.Errorf("partition %d, after offset %d: %w", p.number, p.next-1, err)
		}
		if r.Offset < p.next { // the broker sends whole batches, even if we start in the middle
			continue
		}
		if p.end >= 0 && r.Offset >= p.end { // written after the reading began
			p.next = max(p.next, p.end)
			return nil
		}
		value, err := protocol.ReadAll(r.Value)
		if err != nil {
			return fmt.Errorf("partition %d, offset %d: %w", p.number, r.Offset, err)
		}
		key, err := protocol.ReadAll(r.Key)
		if err != nil {
			return fmt.Errorf("partition %d, key at offset %d: %w", p.number, r.Offset, err)
		}
		if r.Offset > p.next {
			p.lose(r.Offset)
		}
		row := ingest.Row{Value: value, Key: key, Offset: uint64(r.Offset), Aside: aside}
		if aside != "" {
			row.Value = nil
		}
		p.add(row, p.serverOf(r))
		p.next = r.Offset + 1
	}
}

func (p *Partition) add(row ingest.Row, server string) {
	p.rows = append(p.rows, row)
	p.servers = append(p.servers, server)
}

func (p *Partition) serverOf(r *protocol.Record) string {
	for _, h := range r.Headers {
		if h.Key == p.c.ServerHeader && h.Key != "" {
			return string(h.Value)
		}
	}
	return ""
}

// lose records a gap from the next offset up to until.
func (p *Partition) lose(until int64) {
	p.add(ingest.Row{Offset: uint64(p.next), Lost: true}, "")
	p.next = until
}
