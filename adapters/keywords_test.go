package adapters

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

// TestKeywords compares the search with one that looks for each text by itself. With only two
// letters, most lines hold something that resembles a keyword.
func TestKeywords(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		texts := rapid.SliceOfN(rapid.StringMatching(`[ab]{2,24}`), 1, 8).Draw(t, "keywords")
		k := NewKeywords(texts)
		whole := rapid.StringMatching(`[ab]{20}`).Draw(t, "before") + texts[0] + "ab"
		for from := range whole {
			for to := from; to <= len(whole); to++ {
				line := whole[from:to]
				want := slices.IndexFunc(append(texts, ""), func(text string) bool { return strings.Contains(line, text) })
				require.Equal(t, want, k.First([]byte(line)), line)
			}
		}
	})
}
