package observer

import (
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Position is how far a log has been read: the offset of the next record, and the epoch of the one before it.
type Position struct {
	Offset int64
	Epoch  int32
}

// A Sink takes what Follow reads, in order.
type Sink interface {
	// Append takes whole batches that follow the ones before; all of them are committed.
	Append(first int64, batches []byte) error
	// Snapshot receives a snapshot whose last record has offset at.Offset-1 and epoch at.Epoch. The log continues at
	// at.Offset. The batches before it may have been given too.
	Snapshot(at Position, content []byte) error
	// Diverged: the leader's log is another one from at on, though all that was given was committed. The next Append
	// begins at at.
	Diverged(at Position) error
}

// ErrNoLeader: no controller that answers leads.
var ErrNoLeader = errors.New("no controller that answers is the leader")

// Follow reads one answer's worth of the log behind at into sink, and returns the new position and the high watermark of
// the answer, -1 if the leader does not know it yet. It waits up to waitMillis for something new.
// From the zero position it reads all that the leader has retained. After ErrNoLeader, or a connection's failure, Views finds
// the next leader.
func (q *Quorum) Follow(ctx context.Context, at Position, waitMillis int32, sink Sink) (Position, int64, error) {
	if q.leader < 0 {
		return at, -1, ErrNoLeader
	}
	if at.Epoch > q.epoch { // the quorum has begun again
		return Position{}, -1, sink.Diverged(Position{})
	}
	if held := q.heldBack; at.Offset == 0 {
		q.heldBack = nil
	} else if held.isDue(at) {
		q.heldBack = nil
		return at, -1, sink.Snapshot(held.end, held.content)
	}
	c := q.controllers[q.leader]
	f, err := c.fetch(ctx, q.epoch, at.Offset, q.lastFetchedEpoch(at), waitMillis)
	if err != nil {
		if !errors.Is(err, kerr.ClusterAuthorizationFailed) {
			q.leader = -1
		}
		return at, -1, err
	}
	switch err = kerr.ErrorForCode(f.ErrorCode); {
	case errors.Is(err, kerr.NotLeaderForPartition), errors.Is(err, kerr.FencedLeaderEpoch), errors.Is(err, kerr.UnknownLeaderEpoch),
		kerr.IsRetriable(err): // such as BROKER_NOT_AVAILABLE from a leader that shuts down
		return at, -1, q.loseLeader(ErrNoLeader)
	case err != nil:
		return at, -1, fmt.Errorf("%s: %w", c.address, err)
	case f.DivergingEpoch.EndOffset >= 0:
		to := Position{min(f.DivergingEpoch.EndOffset, at.Offset), f.DivergingEpoch.Epoch}
		if at.Epoch == q.epoch || to.Offset < q.snapshotEnd { // only all of its log shows what it lacks
			to, q.snapshotEnd = Position{}, 0
		}
		return to, f.HighWatermark, sink.Diverged(to)
	case f.SnapshotID.EndOffset >= 0:
		at, err = q.followSnapshot(ctx, c, at, f, sink)
	default:
		at, err = q.committed(at, f, sink)
	}
	return at, f.HighWatermark, err
}

// loseLeader has the next round look for the leader again, and returns err.
func (q *Quorum) loseLeader(err error) error {
	q.leader = -1
	return err
}

// followSnapshot handles an answer that names a snapshot in place of records.
func (q *Quorum) followSnapshot(ctx context.Context, c *controller, at Position, f fetched, sink Sink) (Position, error) {
	to := Position{f.SnapshotID.EndOffset, f.SnapshotID.Epoch}
	if to.Offset < at.Offset {
		return Position{}, sink.Diverged(Position{})
	}
	content, err := c.snapshot(ctx, q.epoch, to)
	if err != nil {
		return at, q.loseLeader(err) // it may have lost its office, or replaced the snapshot
	}
	q.snapshotEnd, q.heldBack = to.Offset, nil
	if at.Offset == 0 && f.LogStartOffset < to.Offset {
		return q.beginHistory(ctx, c, f.LogStartOffset, &snapshot{to, content}, sink)
	}
	return to, sink.Snapshot(to, content)
}

// committed gives sink the batches of an answer that lie below its high watermark: a leader sends what it has, committed
// or not. It stops where a snapshot that was held back is due.
func (q *Quorum) committed(at Position, f fetched, sink Sink) (Position, error) {
	from, size := at, 0
	for !q.heldBack.isDue(at) {
		b, ok := firstBatch(f.RecordBatches[size:])
		if !ok || b.last >= f.HighWatermark {
			break
		}
		if b.base != at.Offset {
			return from, fmt.Errorf("a batch at offset %d where %d was asked for", b.base, at.Offset)
		}
		at, size = Position{b.last + 1, b.epoch}, size+b.size
	}
	if size == 0 {
		return from, nil
	}
	return at, sink.Append(from.Offset, f.RecordBatches[:size])
}

// snapshot fetches a snapshot in pieces.
func (c *controller) snapshot(ctx context.Context, epoch int32, at Position) ([]byte, error) {
	var content []byte
	for {
		r := kmsg.NewPtrFetchSnapshotRequest()
		r.ReplicaID, r.MaxBytes = -1, 8<<20
		topic := kmsg.NewFetchSnapshotRequestTopic()
		topic.Topic = topicName
		p := kmsg.NewFetchSnapshotRequestTopicPartition()
		p.CurrentLeaderEpoch, p.Position = epoch, int64(len(content))
		p.SnapshotID.EndOffset, p.SnapshotID.Epoch = at.Offset, at.Epoch
		topic.Partitions = append(topic.Partitions, p)
		r.Topics = append(r.Topics, topic)
		answer, err := c.ask(ctx, r)
		if err != nil {
			return nil, err
		}
		s := answer.(*kmsg.FetchSnapshotResponse)
		if err := kerr.ErrorForCode(s.ErrorCode); err != nil {
			return nil, fmt.Errorf("%s: %w", c.address, err)
		}
		if len(s.Topics) != 1 || len(s.Topics[0].Partitions) != 1 {
			return nil, fmt.Errorf("%s: an answer without the snapshot", c.address)
		}
		piece := s.Topics[0].Partitions[0]
		if err := kerr.ErrorForCode(piece.ErrorCode); err != nil {
			return nil, fmt.Errorf("%s: snapshot %d-%d: %w", c.address, at.Offset, at.Epoch, err)
		}
		content = append(content, piece.Bytes...)
		if int64(len(content)) >= piece.Size {
			return content, nil
		}
		if len(piece.Bytes) == 0 {
			return nil, fmt.Errorf("%s: snapshot %d-%d: an empty piece", c.address, at.Offset, at.Epoch)
		}
	}
}
