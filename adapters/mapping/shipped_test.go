package mapping

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// TestCatalogue: a shipped mapping is found by the name of its file, and detected by all its patterns, before it is parsed.
func TestCatalogue(t *testing.T) {
	for _, s := range catalogue() {
		require.Equal(t, s.name, Named(s.name).Name)
		require.NotEmpty(t, s.detector().detect)
		require.Equal(t, s.mapping().detect, s.detector().detect, s.name)
	}
	require.Nil(t, Named("etcd-server"))
}
