package replay

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/internal/ruletopic"
)

func TestEachHazardCanBeSkipped(t *testing.T) {
	var names []string
	for _, k := range knownFaults {
		if k.hazard != "" {
			names = append(names, k.hazard)
		}
	}
	require.ElementsMatch(t, names, ruletopic.Hazards, "internal/ruletopic must list them all")
	for _, r := range Rules() {
		require.NotContains(t, names, r.Name, "--skip could not tell the rule from the hazard")
	}
}
