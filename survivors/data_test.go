package survivors

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/internal/states"
)

// TestForceExplainsLostMembers: that a forced member lacks its old peers is no finding of its own. Its keys still are.
func TestForceExplainsLostMembers(t *testing.T) {
	r := &Result{Conflicts: []Conflict{{}}, Data: &states.Result{Differences: []states.Difference{
		{Part: states.Keys, Message: "n3 lacks 20 keys", Unless: "n3 was restored"},
		{Part: states.Members, Message: "n3 lacks 2 members", Unless: "n3 was restored"},
	}}}
	var unforced, forced sentences
	r.explainDifferences(&unforced)
	require.Contains(t, unforced, "n3 lacks 2 members.")

	r.forced = &Disk{Name: "n3"}
	r.explainDifferences(&forced)
	require.Contains(t, forced, "n3 lacks 20 keys.")
	require.NotContains(t, forced, "n3 lacks 2 members.")
}
