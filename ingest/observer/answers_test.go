package observer

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// TestAnswersAreKept: the copy has what each controller said of its leader, as kafka-metadata-quorum prints it.
func TestAnswersAreKept(t *testing.T) {
	f := newFake(t)
	f.leads, f.leader, f.epoch, f.high = true, 3, 7, 3
	f.batches = made(0, 2, 7)
	folder := t.TempDir()
	require.NoError(t, NewMirror(quorum(t, f), folder).Run(t.Context(), false))
	require.Contains(t, read(t, folder, "__cluster_metadata-0/describe.txt"), "LeaderId:               3\nLeaderEpoch:            7\n")
}
