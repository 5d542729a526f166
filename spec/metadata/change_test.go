package metadata

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestARemovalShowsNoIDOfAToken(t *testing.T) {
	for removal, want := range map[Type]string{RemoveToken: "an unknown principal", RemoveACL: "an unknown principal (id a)"} {
		change, _ := (&Record{Type: removal, ID: "a"}).Change()
		require.Equal(t, want, change.Name)
	}
}
