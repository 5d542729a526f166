package metadata

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOutdatedImageListsUncheckedRules(t *testing.T) {
	require.Empty(t, New(true).Unchecked())
	require.Empty(t, New(false).Unchecked())

	savedEarlier := New(true)
	savedEarlier.detailed = false
	rules := savedEarlier.Unchecked()
	require.Equal(t, []string{"D14", "D24"}, []string{rules[0].ID, rules[len(rules)-1].ID})
}
