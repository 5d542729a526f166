package envelope

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestTexts(t *testing.T) {
	const line = `{"n":1, "msg":"a \"b\"","error":{"stack":["c\\n\nd"]}}`
	var texts, written []string
	for _, text := range Texts([]byte(line)) {
		texts, written = append(texts, string(text.Text)), append(written, line[text.From:text.To])
	}
	require.Equal(t, []string{`a "b"`, `c\n`, "d"}, texts)
	require.Equal(t, []string{`a \"b\"`, `c\\n`, "d"}, written)

	for _, other := range []string{"", "text", `{"event":"no message"}`, `{"msg":"cut`} {
		require.Nil(t, Texts([]byte(other)), other)
	}
}

func FuzzTexts(f *testing.F) {
	f.Add([]byte(`{"msg":"a\nb\u003e","error":{"stack":["c\\n"]}}`))
	f.Fuzz(func(t *testing.T, line []byte) {
		for _, text := range Texts(line) {
			from, to := text.Locate(0, len(text.Text))
			require.True(t, 0 < from && from <= to && to < len(line))
		}
	})
}
