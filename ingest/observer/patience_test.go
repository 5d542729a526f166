package observer

import (
	"context"
	"errors"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
)

// TestALeaderIsWaitedForHalfAMinute: without follow, a leader must turn up within 30 seconds. The clock is synctest's.
func TestALeaderIsWaitedForHalfAMinute(t *testing.T) {
	copies := func(absent time.Duration, follow bool) (copied bool) {
		synctest.Test(t, func(t *testing.T) {
			f := &fake{leads: true, leader: 3, epoch: 7, high: 3, batches: made(0, 2, 6)}
			back := time.Now().Add(absent)
			q, err := Connect([]string{"127.0.0.1:9093"}, kgo.Dialer(func(context.Context, string, string) (net.Conn, error) {
				if time.Now().Before(back) {
					return nil, errors.New("it is down")
				}
				client, server := net.Pipe()
				go f.serve(server)
				return client, nil
			}))
			require.NoError(t, err)
			defer q.Close()
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			m := NewMirror(q, t.TempDir())
			f.onFetch = func(offset int64) { // a mirror that follows asks for more
				if offset == 3 {
					cancel()
				}
			}
			err = m.Run(ctx, follow)
			copied = m.at == Position{3, 6}
			require.Equal(t, copied, err == nil, "%v", err)
		})
		return copied
	}
	require.True(t, copies(29*time.Second, false))
	require.False(t, copies(33*time.Second, false))
	require.True(t, copies(5*time.Minute, true))
}

func TestABrokerWithoutAQuorumShowsItsPartitions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := &fake{isBroker: true, holds: true}
		f.serves(metadataOf([]int32{3}, map[string][]partitionState{"clicks": {{Leader: -1, Replicas: []int32{1, 2}, ISR: []int32{2}}}}))
		q, err := Connect([]string{"127.0.0.1:9092"}, kgo.Dialer(func(context.Context, string, string) (net.Conn, error) {
			client, server := net.Pipe()
			go f.serve(server)
			return client, nil
		}))
		require.NoError(t, err)
		defer q.Close()
		require.Len(t, surveyed(t, q), 2)
		require.Empty(t, surveyed(t, q), "the next round has the same answer")
		require.Contains(t, q.survey.text, "clicks")
	})
}
