package adapters

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestKeys: a text is found wherever it stands, and what only resembles one is not.
func TestKeys(t *testing.T) {
	k := newKeys([]string{"abcd", "bcdefg", "xxxx", "dabx"})
	for at := range 12 {
		for _, text := range []string{"abcd", "bcdefg", "xxxx", "dabx"} {
			require.True(t, k.in([]byte(strings.Repeat("d", at)+text+strings.Repeat("a", 12-at))), "%s at %d", text, at)
		}
	}
	for _, line := range []string{"", "a", "abc", "xxx", "bcdefbcdefbcdef", "abxabcababxdab", "xxxaxxxbxxx"} {
		require.False(t, k.in([]byte(line)), line)
	}
}
