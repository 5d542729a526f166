package partitions

import (
	"math/rand"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/spec"
)

// TestForget plays thousands of failovers, a few of them with a loss. A ledger that forgets gives the account of one
// that does not, and keeps little.
func TestForget(t *testing.T) {
	random := rand.New(rand.NewSource(1))
	var all, lean Ledger
	var ref spec.Ref
	see := func(e Event) {
		ref++
		e.Partition, e.Topic = "orders-0", "id"
		all.See(&e, ref)
		lean.See(&e, ref)
		lean.Forget()
	}
	leader, end := 0, uint64(0)
	for epoch := uint64(1); epoch <= 2000; epoch++ {
		before, lost := leader, uint64(0)
		leader = (leader + 1 + random.Intn(2)) % 3
		if end += 10; random.Intn(200) == 0 {
			lost = 5
		}
		see(Event{Kind: Starts, Broker: leader, Leader: leader, Before: before, Epoch: epoch, End: end, High: end, InSync: []int{0, 1, 2}})
		see(Event{Kind: Starts, Broker: 3 - leader - before, Leader: leader, Epoch: epoch, End: end, High: end})
		see(Event{Kind: Starts, Broker: before, Leader: leader, Epoch: epoch, End: end + lost, High: end})
		if lost > 0 && random.Intn(3) > 0 {
			see(Event{Kind: Cuts, Broker: before, Leader: leader, Epoch: epoch - 1, End: end})
		}
	}
	want := all.Account()
	require.NotEmpty(t, want.Losses)
	require.NotEmpty(t, want.Unknown)
	require.Equal(t, want, lean.Account())
	p := lean.partitions["orders-0"][0]
	require.Less(t, len(p.leaders), 100)
	require.Less(t, len(p.past), 150)
}
