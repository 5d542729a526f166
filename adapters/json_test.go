package adapters

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestJSONSpan(t *testing.T) {
	line := []byte(`{"a": {"b":"x"}, "c":[1, {"d":true}]}`)
	for path, want := range map[string]string{
		"a": `{"b":"x"}`, "a.b": `"x"`, "c.0": "1", "c.1.d": "true", "nowhere": "", "a.nowhere": "",
	} {
		start, end := JSONSpan(line, path)
		require.Equal(t, want, string(line[start:end]), path)
	}
}
