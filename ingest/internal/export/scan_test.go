package export

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

// TestStrings: the end and the text of a string are those that encoding/json finds, wherever its escapes fall in a word.
func TestStrings(t *testing.T) {
	pieces := rapid.SampledFrom([]string{"a", "bc", "a longer text", `\"`, `\"`, `\\`, `\n`, `\/`, `\u00b5`, `\ud83d\ude00`, "µ", "ܢ"})
	rapid.Check(t, func(t *rapid.T) {
		quoted := `"` + strings.Join(rapid.SliceOfN(pieces, 0, 30).Draw(t, "pieces"), "") + `"`
		var want string
		require.NoError(t, json.Unmarshal([]byte(quoted), &want))
		require.Equal(t, "before"+want, string(appendUnescaped([]byte("before"), inside([]byte(quoted)))))

		line := []byte(quoted + `,"stream":"stderr"}`)
		for cut := 1; cut <= len(line); cut++ {
			n, whole := stringLength(line[:cut])
			require.Equal(t, min(cut, len(quoted)), n)
			require.Equal(t, cut >= len(quoted), whole)
		}
	})
}
