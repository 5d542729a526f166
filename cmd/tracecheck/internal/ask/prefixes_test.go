package ask

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

func TestEachKeyIsInOnePage(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		letters := rapid.SampledFrom([]string{"ab", "aäö?", "ab/", "a/.% "}).Draw(t, "letters")
		key := rapid.StringOfN(rapid.RuneFrom([]rune(letters)), 1, 6, -1)
		keys := rapid.SliceOfNDistinct(key, 0, 40, rapid.ID).Draw(t, "keys")
		slices.Sort(keys)
		d := newDivider(rapid.IntRange(1, 5).Draw(t, "limit"))
		for _, key := range keys {
			d.add(key)
		}
		pages := d.end()
		require.True(t, fitForPaths(pages), pages)
		var read []string
		for _, p := range pages {
			own := slices.DeleteFunc(slices.Clone(keys), func(key string) bool {
				return !strings.HasPrefix(key, p.prefix) || p.exact && key != p.prefix
			})
			if !strings.Contains(letters, "/") {
				require.LessOrEqual(t, len(own), d.limit, p)
			}
			read = append(read, own...)
		}
		require.ElementsMatch(t, keys, read)
		if len(keys) <= d.limit {
			require.Equal(t, []keyPage{{}}, pages)
		}
	})
}
