package etcddisk

import (
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/encoding/protowire"
)

// TestUsersWithoutPasswords: two members that have salted one password differently hold the same user. Other roles are a
// difference.
func TestUsersWithoutPasswords(t *testing.T) {
	const passwordField, roleField = 2, 3
	row := func(password, role string) []byte {
		user := protowire.AppendString(protowire.AppendTag(nil, passwordField, protowire.BytesType), password)
		user = protowire.AppendString(protowire.AppendTag(user, roleField, protowire.BytesType), role)
		_, value := repeatedField(roleField)([]byte("alice"), user)
		return value
	}
	require.Equal(t, row("one salt", "reader"), row("another salt", "reader"))
	require.NotEqual(t, row("one salt", "reader"), row("one salt", "writer"))
}
