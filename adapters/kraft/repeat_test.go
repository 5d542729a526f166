package kraft

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// TestRepeatAfterResume: a saved state holds the hashes of the recent lines, so another process must compute the same.
func TestRepeatAfterResume(t *testing.T) {
	saved := decoder{recent: [repeats]uint64{0x995dc9bbdf1939fa}, at: 1}
	require.True(t, saved.repeated([]byte("123456789")))
	require.False(t, saved.repeated([]byte("123456780")))
}
