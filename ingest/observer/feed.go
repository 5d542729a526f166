package observer

import (
	"context"
	"errors"
	"io"
	"time"

	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/ingest/metadatalog"
)

// Feed is the records and the answers of a quorum as they come. It implements [ingest.Feed], and keeps one Fetch response in memory.
type Feed struct {
	*metadatalog.Stream
	Idle func() // is called about twice a second; may be nil

	mirror *Mirror
	ctx    context.Context
	limit  time.Duration
	until  time.Time // zero until the limit runs
}

// Feed follows the quorum until ctx ends. If limit is not 0, it ends that long after it has caught up. A mirror
// without a folder keeps no copy. Call [Mirror.Begin] next.
func (m *Mirror) Feed(ctx context.Context, name string, limit time.Duration) *Feed {
	m.stream, m.anew = metadatalog.NewStream(name), true
	return &Feed{Stream: m.stream, mirror: m, ctx: ctx, limit: limit}
}

// Next implements [ingest.Feed].
func (f *Feed) Next() (*ingest.Row, error) {
	for m := f.mirror; ; {
		if row, err := f.Stream.Next(); err != io.EOF {
			return row, err
		}
		if f.Idle != nil {
			f.Idle()
		}
		if f.limit > 0 && f.until.IsZero() && (m.caughtUp || m.quorum.leader < 0) {
			f.until = time.Now().Add(f.limit)
		}
		if f.ctx.Err() != nil || !f.until.IsZero() && time.Now().After(f.until) {
			return nil, io.EOF
		}
		if err := m.step(f.ctx); err != nil && f.ctx.Err() == nil {
			return nil, err
		}
	}
}

// Ready implements [ingest.Feed].
func (f *Feed) Ready() bool { return false }

// Close implements [ingest.Feed].
func (f *Feed) Close() error { return errors.Join(f.Stream.Close(), f.mirror.close()) }
