package live

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// TestFIFO compares the ring with a slice, while it wraps around and grows.
func TestFIFO(t *testing.T) {
	var q fifo
	var want []arrival
	random := rand.New(rand.NewPCG(1, 1))
	for i := range 2000 {
		if len(want) == 0 || random.IntN(5) < 3 {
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
