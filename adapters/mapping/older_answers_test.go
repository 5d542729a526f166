package mapping

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// TestOlderAnswersHideNoStep: in a test that a user has written, "unrecognised" still fails for a line with a step.
func TestOlderAnswersHideNoStep(t *testing.T) {
	m, err := Parse("", []byte("events: {crowned: BecomeLeader}"))
	require.NoError(t, err)
	differences := m.Run(Test{
		Lines: []string{`{"node":"n1","event":"configuration loaded","term":1}`, `{"node":"n1","event":"crowned","term":2}`},
		Want:  []string{"unrecognised", "unrecognised"},
	})
	require.Len(t, differences, 1)
	require.Contains(t, differences[0], "line 2")
}
