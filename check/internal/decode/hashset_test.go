package decode

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestHashSet compares the set with a map, on hashes that often collide and repeat.
func TestHashSet(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	var set hashSet
	want := map[uint64]bool{}
	for i := range 5000 {
		hash := random.Uint64N(40)<<32 | (2 + random.Uint64N(60))
		require.Equal(t, want[hash], set.has(hash))
		set.add(hash)
		want[hash] = true
		require.Len(t, want, set.count)
		if i%2000 == 1999 {
			set.clear()
			clear(want)
		}
	}
	set.add(0)
	require.True(t, set.has(0))
}
