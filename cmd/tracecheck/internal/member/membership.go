package member

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// membership is the place of this process in its consumer group. franz-go keeps it: it joins again after any trouble, logs
// in again in time, and creates no topic. It fetches no records, because those are read from the saved states on.
type membership struct {
	run    *groupRun
	client *kgo.Client

	mu      sync.Mutex
	current *generation // nil between two
	failing time.Time   // since when it has had no generation because of errors; zero while it has one
}

// generation is the time between two rebalances.
type generation struct {
	id      int32
	ctx     context.Context // done when it ends
	end     context.CancelFunc
	running sync.WaitGroup // the goroutines of its partitions
	commit  func(partition int, offset uint64)
}

const (
	// partitionsEvery is how often the member looks for new partitions.
	partitionsEvery = 5 * time.Second
	// joinWithin is how long a member that does not follow tries to join.
	joinWithin = time.Minute
	// farewell limits a request that only helps others: a commit, or leaving.
	farewell = 5 * time.Second
)

func (g *groupRun) join() (m *membership, err error) {
	m = &membership{run: g}
	u := g.Topic
	ended := func(context.Context, *kgo.Client, map[string][]int32) { m.endGeneration() }
	fetchNothing := func(context.Context, map[string]map[int32]kgo.Offset) (map[string]map[int32]kgo.Offset, error) {
		return nil, nil
	}
	m.client, err = kgo.NewClient(slices.Concat(u.Connect, []kgo.Opt{
		kgo.ClientID("tracecheck"), kgo.ConsumerGroup(u.Group), kgo.ConsumeTopics(u.Client.Topic),
		kgo.Balancers(firstRange{kgo.RangeBalancer()}), kgo.DisableAutoCommit(), kgo.AdjustFetchOffsetsFn(fetchNothing),
		kgo.SessionTimeout(u.Session), kgo.HeartbeatInterval(u.Session / 5), kgo.RebalanceTimeout(6 * u.Session),
		kgo.MetadataMaxAge(partitionsEvery), kgo.MetadataMinAge(time.Second), kgo.DisableClientMetrics(),
		kgo.OnPartitionsAssigned(m.assigned), kgo.OnPartitionsRevoked(ended), kgo.OnPartitionsLost(ended), kgo.WithHooks(m),
	})...)
	return m, err
}

// firstRange is the range assignor in the first version of its protocol. Members of earlier releases refuse any other.
type firstRange struct{ kgo.GroupBalancer }

func (firstRange) JoinGroupMetadata(topics []string, _ map[string][]int32, _ int32) []byte {
	return (&kmsg.ConsumerMemberMetadata{Topics: topics}).AppendTo(nil)
}

func (m *membership) assigned(_ context.Context, client *kgo.Client, assigned map[string][]int32) {
	m.endGeneration()
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.run.ctx.Err() != nil { // the report is about the partitions so far
		return
	}
	topic := m.run.Topic.Client.Topic
	gen := &generation{commit: func(partition int, offset uint64) {
		ctx, cancel := context.WithTimeout(context.Background(), farewell)
		defer cancel()
		offsets := map[int32]kgo.EpochOffset{int32(partition): {Epoch: -1, Offset: int64(offset)}}
		client.CommitOffsetsSync(ctx, map[string]map[int32]kgo.EpochOffset{topic: offsets}, nil)
	}}
	_, gen.id = client.GroupMetadata()
	gen.ctx, gen.end = context.WithCancel(m.run.ctx)
	var mine []int
	for _, number := range assigned[topic] {
		mine = append(mine, int(number))
	}
	slices.Sort(mine)
	m.current, m.failing = gen, time.Time{}
	m.run.begin(gen, mine)
}

// endGeneration returns when all partitions are saved.
func (m *membership) endGeneration() {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.current != nil {
		m.current.end()
		m.current.running.Wait()
		m.current = nil
	}
}

// OnGroupManageError implements [kgo.HookGroupManageError]. The client tries again, unless the run ends.
func (m *membership) OnGroupManageError(err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	var of *kerr.Error
	missedRebalance := errors.Is(err, kerr.UnknownMemberID) || errors.Is(err, kerr.IllegalGeneration) || errors.Is(err, kerr.RebalanceInProgress)
	refused := errors.As(err, &of) && !of.Retriable
	err = fmt.Errorf("consumer group %s: %w", m.run.Topic.Group, err)
	switch {
	case missedRebalance || m.run.ctx.Err() != nil:
	case refused:
		m.run.fail(err)
	case m.failing.IsZero():
		m.failing = time.Now()
		m.run.waiting(err)
	case !m.run.Topic.Follow && time.Since(m.failing) > joinWithin:
		m.run.fail(err)
	}
}

// leave saves the partitions, and then hands them to the other members.
func (m *membership) leave() {
	m.endGeneration()
	ctx, cancel := context.WithTimeout(context.Background(), farewell)
	defer cancel()
	if m.client.LeaveGroupContext(ctx) == nil { // otherwise Close would wait for the coordinator too
		m.client.Close()
	}
}
