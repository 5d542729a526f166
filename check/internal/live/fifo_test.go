package live

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// TestFIFO compares the queue with a slice, while it grows by many blocks and while it runs empty again and again.
func TestFIFO(t *testing.T) {
	var q fifo
	var want []arrival
	random := rand.New(rand.NewPCG(1, 1))
	for i := range 6000 {
		if len(want) == 0 || random.IntN(5) < 3-i/1000%2 {
			want = append(want, arrival{at: time.Duration(i)})
			q.push(&want[len(want)-1])
		} else {
			require.Equal(t, want[0], q.pop())
			want = want[1:]
		}
		q.shrink()
		require.Equal(t, len(want)*new(arrival).size(), q.bytes)
	}
}
