package observer

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOneAddressFindsTheOthersWithoutALeader(t *testing.T) {
	named, other := newFake(t), newFake(t)
	named.leader, named.epoch, named.peers = -1, 4, []*fake{named, other}
	other.leader, other.epoch = -1, 5
	q := quorum(t, named)
	_, err := q.Views(t.Context())
	require.NoError(t, err)
	require.Equal(t, "ClusterId:              ours\nControllers:            "+
		`[{"address":"`+named.address+`","id":1,"named":true,"epoch":4,"leader":-1},{"address":"`+other.address+`","id":2,"epoch":5,"leader":-1}]`+"\n", q.answers())
}

func TestARefusedLoginEndsTheFirstRound(t *testing.T) {
	f := newFake(t)
	f.denies = true
	_, err := NewMirror(quorum(t, f), t.TempDir()).Begin(t.Context())
	require.ErrorContains(t, err, "the login was rejected")
}

func TestABrokerIsNotFetchedFrom(t *testing.T) {
	broker, controller := newFake(t), newFake(t)
	broker.isBroker, broker.leads, broker.leader, broker.epoch, broker.peers = true, true, 1, 4, []*fake{controller}
	q := quorum(t, broker)
	hasLeader, err := NewMirror(q, t.TempDir()).Begin(t.Context())
	require.NoError(t, err)
	require.False(t, hasLeader)
	_, isBroker := q.BehindBrokers()
	require.True(t, isBroker)
	require.Contains(t, q.answers(), "CurrentVoters:")
	require.Len(t, q.controllers, 1, "the login of a broker goes to no other address")
	require.Empty(t, broker.replicas)
}

func TestAnEarlierLeaderCountsOnceItCommits(t *testing.T) {
	f := newFake(t)
	f.leads, f.leader, f.epoch = true, 1, 9
	q := quorum(t, f)
	var followed []bool
	for _, high := range []int64{50, 3, 3, 4, 5} {
		f.mu.Lock()
		if f.high = high; high < 50 {
			f.epoch = 1
		}
		f.mu.Unlock()
		_, err := q.Views(t.Context())
		require.NoError(t, err)
		followed = append(followed, q.leader >= 0)
	}
	require.Equal(t, []bool{true, false, false, false, true}, followed)
}

func TestAFeedBeginsAnewWhereTheLeaderDiverges(t *testing.T) {
	f := newFake(t)
	f.leads, f.leader, f.epoch, f.high = true, 1, 3, 4
	f.batches = slices.Concat(made(0, 1, 1), made(2, 3, 2))
	f.onFetch = func(offset int64) {
		if offset == 4 {
			f.diverges, f.batches = &Position{2, 1}, slices.Concat(made(0, 1, 1), made(2, 3, 3))
		}
	}
	feed := NewMirror(quorum(t, f), "").Feed(t.Context(), "kraft://c1", 0)
	defer feed.Close()
	var beginnings []string
	for len(beginnings) < 2 {
		row, err := feed.Next()
		require.NoError(t, err)
		if _, offset, found := strings.Cut(string(row.Text()), "log begins at offset "); found {
			beginnings = append(beginnings, offset)
		}
	}
	require.Equal(t, []string{"0", "2"}, beginnings)
	require.NoDirExists(t, topicName+"-0")
}
