package mapping

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// TestShipped runs the inline tests of every mapping that comes with the program.
func TestShipped(t *testing.T) {
	require.NotEmpty(t, Shipped())
	for _, m := range Shipped() {
		require.NotEmpty(t, m.Tests, m.Name)
		require.NotEmpty(t, m.Title, m.Name)
		require.NotEmpty(t, m.detect, m.Name)
		for i, test := range m.Tests {
			require.Empty(t, m.Run(test), "%s: test %d", m.Name, i+1)
		}
	}
}

// TestShippedSayHowTheyAreKnown: a mapping that never met its system names the source of each pattern, and every mapping
// notices lines about votes that it cannot read.
func TestShippedSayHowTheyAreKnown(t *testing.T) {
	for _, m := range Shipped() {
		require.NotNil(t, m.drift, m.Name)
		if m.Tested != "" {
			continue
		}
		require.NotEmpty(t, m.Source, m.Name)
		require.Contains(t, m.Adapter().Caveat(), "never run", m.Name)
		for _, r := range m.rows {
			require.True(t, r.ignores || r.Source != "", "%s: %s", m.Name, r.pattern)
		}
	}
}
