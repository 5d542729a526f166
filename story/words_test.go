//go:build !short

package story

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/story/internal/find"
)

func TestEachTaskAndSignHasWords(t *testing.T) {
	for task := find.NoTask + 1; task < find.Tasks; task++ {
		text, _ := tellStep(find.Step{Task: task}, find.System{}, "n1", "n2")
		require.Regexp(t, `^[^{}]+$`, text, "task %d", task)
	}
	for sign := range find.Signs {
		require.NotEmpty(t, tellClue(find.Clue{Sign: sign, Words: "refused"}, &find.Incident{}), "sign %d", sign)
	}
}
