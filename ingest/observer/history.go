package observer

import (
	"context"
	"errors"
	"fmt"
	"math"

	"github.com/twmb/franz-go/pkg/kerr"
)

// A leader answers a Fetch from offset 0 with its newest snapshot, although it may still have a week of the log before that. Those
// records show what no snapshot does, such as an unclean election. This file finds where they begin. What it asks follows from
// Kafka's validateOffsetAndEpoch.

// A snapshot is the state of the log before a position.
type snapshot struct {
	end     Position
	content []byte
}

// isDue reports whether the log has been read up to the snapshot. s may be nil.
func (s *snapshot) isDue(at Position) bool { return s != nil && at.Offset >= s.end.Offset }

// beginHistory gives sink the first piece of the log that the leader has retained, and returns the position after that. start is the
// leader's log start offset. The newest snapshot is held back until the log reaches it.
func (q *Quorum) beginHistory(ctx context.Context, c *controller, start int64, newest *snapshot, sink Sink) (Position, error) {
	// Offset 1 is the first that is served. If the first batch has several records, it comes whole. Otherwise it is one LeaderChange.
	from := Position{1, newest.end.Epoch}
	if start > 0 {
		epoch, err := c.epochOfOldestSnapshot(ctx, q.epoch, newest.end.Epoch)
		if err != nil {
			return Position{}, q.loseLeader(err)
		}
		from = Position{start, epoch}
		content, err := c.snapshot(ctx, q.epoch, from)
		if err == nil {
			q.heldBack, q.logStart = newest, start
			return from, sink.Snapshot(from, content)
		}
		// After a restart, a log starts with its oldest segment, and not at a snapshot. Kafka 4.4 cannot serialize its refusal.
		if isMissing := errors.Is(err, kerr.SnapshotNotFound) || errors.Is(err, kerr.UnknownServerError); !isMissing {
			return Position{}, q.loseLeader(err)
		}
	}
	f, err := c.fetchAsked(ctx, q.epoch, from)
	if err != nil {
		return Position{}, q.loseLeader(err)
	}
	first, ok := firstBatch(f.RecordBatches)
	if !ok {
		return newest.end, sink.Snapshot(newest.end, newest.content)
	}
	q.heldBack, q.logStart = newest, start
	f.HighWatermark = max(f.HighWatermark, newest.end.Offset) // a new leader does not know its own yet
	return q.committed(Position{first.base, from.Epoch}, f, sink)
}

// epochOfOldestSnapshot finds that epoch by bisection, since no request lists the snapshots. A leader sends a snapshot to whoever
// has last fetched an earlier epoch. The offset lies beyond any log, so no answer has records.
func (c *controller) epochOfOldestSnapshot(ctx context.Context, currentLeaderEpoch, atMost int32) (int32, error) {
	var atLeast int32
	for atLeast < atMost {
		middle := atLeast + (atMost-atLeast)/2
		f, err := c.fetchAsked(ctx, currentLeaderEpoch, Position{math.MaxInt64, middle})
		if err != nil {
			return 0, err
		}
		if f.SnapshotID.EndOffset >= 0 {
			atLeast = middle + 1
		} else {
			atMost = middle
		}
	}
	return atLeast, nil
}

// fetchAsked fetches without waiting, and takes a refusal for an error.
func (c *controller) fetchAsked(ctx context.Context, currentLeaderEpoch int32, at Position) (fetched, error) {
	f, err := c.fetch(ctx, currentLeaderEpoch, at.Offset, at.Epoch, 0)
	if refusal := kerr.ErrorForCode(f.ErrorCode); refusal != nil {
		return f, fmt.Errorf("%s: %w", c.address, refusal)
	}
	return f, err
}

// lastFetchedEpoch returns the epoch to name in a Fetch. Within the history that is the epoch of the newest snapshot, because the
// true one may be older than every snapshot. All of the history is committed, so it cannot have diverged.
func (q *Quorum) lastFetchedEpoch(at Position) int32 {
	if q.heldBack != nil && at.Offset > q.logStart {
		return q.heldBack.end.Epoch
	}
	return at.Epoch
}
