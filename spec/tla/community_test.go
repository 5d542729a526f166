package tla

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// TestCommonNames: every definition of the community modules is found before they are parsed, and a standard operator does
// not cause them to be parsed.
func TestCommonNames(t *testing.T) {
	for name := range community().Defs {
		require.True(t, commonNames[name], name)
	}
	for _, name := range []string{"Len", "Cardinality", "+", "=", `\in`, `/\`} {
		require.False(t, commonNames[name], name)
	}
}
