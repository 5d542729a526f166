package jsonline

import (
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestListSkipsAsTheGrammarDoes: no earlier array changes where the next one ends, or whether it is valid.
func TestListSkipsAsTheGrammarDoes(t *testing.T) {
	pieces := strings.Split(`1,|12,|"a",|{"t":1},|[2], |1|2]|3]|]|,| |"`, "|")
	dice, text := rand.New(rand.NewPCG(1, 2)), "["
	var l list
	for range 200_000 {
		next := text[:max(len(text)-dice.IntN(8), 1)]
		for range dice.IntN(4) {
			next += pieces[dice.IntN(len(pieces))]
		}
		end := skipValue(next, 0, holeDepth)
		require.Equal(t, end, l.skip(next), next)
		if end != failed && end < 700 {
			text = next[:end]
		}
	}
}
