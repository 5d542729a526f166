package hashicorp

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// TestShuffled: only an order that raft cannot have written shows that lines were shuffled.
func TestShuffled(t *testing.T) {
	for _, c := range []struct {
		first, second string
		shuffled      bool
	}{
		{"entering leader state", "election won", true},
		{"election won", "entering leader state", false},
		{"entering follower state", "initial configuration", false},
	} {
		var i instant
		stamp := []byte("2026-12-01T05:20:58.638Z")
		require.False(t, i.shuffled(&line{stamp: stamp, message: []byte(c.first)}))
		require.Equal(t, c.shuffled, i.shuffled(&line{stamp: stamp, message: []byte(c.second)}), c)
	}
}
