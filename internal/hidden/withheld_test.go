package hidden

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// TestWithheldIsBounded: if nobody takes the messages, only the first ones are kept. Once they are taken, there is room again.
func TestWithheldIsBounded(t *testing.T) {
	w := new(Withheld[int])
	for i := range mostWithheld + 1 {
		Withhold(w, Transit[int]{Message: i})
	}
	kept := TakeWithheld(w)
	require.Len(t, kept, mostWithheld)
	require.Equal(t, mostWithheld-1, kept[len(kept)-1].Message)

	Withhold(w, Transit[int]{Message: -1})
	require.Equal(t, []Transit[int]{{Message: -1}}, TakeWithheld(w))
}
