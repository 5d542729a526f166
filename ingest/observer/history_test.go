package observer

import (
	"fmt"
	"io"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kerr"
)

// A listing is a sink that writes down what it gets.
type listing []string

func (l *listing) Append(first int64, batches []byte) error {
	b, _ := firstBatch(batches)
	*l = append(*l, fmt.Sprintf("%d-%d", first, b.last))
	return nil
}

func (l *listing) Snapshot(at Position, _ []byte) error {
	*l = append(*l, fmt.Sprintf("snapshot %d@%d", at.Offset, at.Epoch))
	return nil
}

func (l *listing) Diverged(Position) error { return io.ErrUnexpectedEOF }

func TestTheWholeRetainedLogIsRead(t *testing.T) {
	rest := slices.Concat(made(3, 4, 1), made(5, 5, 6), made(6, 7, 6), made(8, 9, 40), made(10, 11, 40))
	static, dynamic := slices.Concat(made(0, 0, 1), made(1, 2, 1), rest), slices.Concat(made(0, 2, 1), rest)
	for name, c := range map[string]struct {
		batches  []byte
		logStart int64
		retained []Position
		want     listing
	}{
		"a lone first record": {static, 0, []Position{{8, 6}, {10, 40}}, listing{"1-2", "3-4", "5-5", "6-7", "8-9", "snapshot 10@40", "10-11"}},
		"a first batch":       {dynamic, 0, []Position{{0, 0}, {12, 40}}, listing{"0-2", "3-4", "5-5", "6-7", "8-9", "10-11", "snapshot 12@40"}},
		"deleted records":     {static, 8, []Position{{8, 6}, {10, 40}}, listing{"snapshot 8@6", "8-9", "snapshot 10@40", "10-11"}},
		"and a restart":       {static, 3, []Position{{8, 6}, {10, 40}}, listing{"3-4", "5-5", "6-7", "8-9", "snapshot 10@40", "10-11"}},
		"nothing before":      {static, 10, []Position{{10, 40}}, listing{"snapshot 10@40", "10-11"}},
		"within a batch":      {static, 8, []Position{{8, 6}, {9, 40}}, listing{"snapshot 8@6", "8-9", "snapshot 9@40", "10-11"}},
	} {
		read := func(t *testing.T, refusal *kerr.Error) {
			f := newFake(t)
			f.lacks = refusal.Code
			f.leads, f.leader, f.epoch, f.high = true, 1, 41, 12
			f.batches, f.logStart, f.retained, f.snapshot = c.batches, c.logStart, c.retained, []byte("all")
			q := quorum(t, f)
			_, err := q.Views(t.Context())
			require.NoError(t, err)
			var got listing
			var at Position
			for range len(c.want) + 1 {
				at, _, err = q.Follow(t.Context(), at, 0, &got)
				require.NoError(t, err)
			}
			require.Equal(t, c.want, got)
		}
		t.Run(name+" in Kafka 3.9", func(t *testing.T) { read(t, kerr.SnapshotNotFound) })
		t.Run(name+" in Kafka 4.4", func(t *testing.T) { read(t, kerr.UnknownServerError) })
	}
}

func TestACopyEndsWithTheSnapshotAtItsEnd(t *testing.T) {
	f := newFake(t)
	f.leads, f.leader, f.epoch, f.high = true, 1, 2, 3
	f.batches, f.retained, f.snapshot = slices.Concat(made(0, 0, 2), made(1, 2, 2)), []Position{{3, 2}}, []byte("all")
	folder := t.TempDir()
	require.NoError(t, NewMirror(quorum(t, f), folder).Run(t.Context(), false))
	require.Equal(t, string(made(1, 2, 2)), read(t, folder, "__cluster_metadata-0/00000000000000000001.log"))
	require.Equal(t, "all", read(t, folder, "__cluster_metadata-0/00000000000000000003-0000000002.checkpoint"))
}

func TestOnlyALongFetchShowsProgress(t *testing.T) {
	var notes []string
	p, start := progress{note: func(text string) { notes = append(notes, text) }}, time.Unix(100, 0)
	for second, offset := range []int64{1000, 2000, 3000, 4000, 5000, 4999} {
		p.reach(offset, 5000, start.Add(time.Duration(second)*time.Second))
	}
	require.Equal(t, []string{"fetched the metadata log up to offset 3,000 of 5,000"}, notes)
}

func TestAFeedHasTheLogBeforeItsFirstAnswers(t *testing.T) {
	f := newFake(t)
	f.leads, f.leader, f.epoch, f.high, f.batches = true, 1, 2, 1, made(0, 0, 2)
	m := NewMirror(quorum(t, f), "")
	feed := m.Feed(t.Context(), "kraft://c1", 0)
	_, err := m.Begin(t.Context())
	require.NoError(t, err)
	row, err := feed.Next()
	require.NoError(t, err)
	require.Contains(t, string(row.Value), "log begins at offset 0")
}
