package check

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestChooseLater: a program may print much before its consensus says a word. A single word that
// might as well be another program's is not enough there.
func TestChooseLater(t *testing.T) {
	const leads = `{"level":"info","logger":"raft","msg":"a1 became leader at term 3"}`
	for last, want := range map[string]string{
		leads: "etcd-server",
		"panic: invalid commitTo index 9, lastIndex() 3": "dragonboat",
		"dropping a packet": "",
	} {
		trace, err := OpenReader(strings.NewReader(strings.Repeat("something else\n", 500)+last+"\n"), "x", "", nil)
		if want == "" {
			require.ErrorAs(t, err, new(Unknown), last)
			continue
		}
		require.NoError(t, err, last)
		require.Equal(t, want, NewDriver(trace, Options{}).Report.Adapter)
	}
}
