package syntax

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOpenCommentHidesNoInvariant(t *testing.T) {
	for _, before := range []string{"SPECIFICATION Spec", "INVARIANT TypeOK", "CONSTANT N = 3"} {
		_, err := ParseConfig("M.cfg", []byte(before+"\n(* a (* nested *) remark\nINVARIANT Safe\n"))
		require.ErrorContains(t, err, "M.cfg:2:1: this comment never ends")
	}
}
