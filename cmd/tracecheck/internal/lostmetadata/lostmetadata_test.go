package lostmetadata

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/ingest/disks"
	"github.com/tracecheck/tracecheck/survivors"
)

func TestSurvivorsNameLostMetadata(t *testing.T) {
	found, err := disks.Read([]string{"../../../../samples/kraft-metadata/4.4-lost-topic/trace"})
	require.NoError(t, err)
	require.NoError(t, AddFindings(found))
	r := survivors.Compare(found)
	require.Equal(t, survivors.Hold, r.Plan.Advice)
	require.Contains(t, strings.Join(r.Reasons(), " "), "which held topic ledger")
	require.Len(t, r.Histories, 2)
	require.Len(t, r.Histories[0].Disks, 2, "each branch has two disks")
}

func TestSurvivorsDoubtWhatASnapshotHides(t *testing.T) {
	found, err := disks.Read([]string{"../../../../check/testdata/records/behind-snapshot"})
	require.NoError(t, err)
	headline := survivors.Compare(found).Headline()
	require.Contains(t, headline, "If somebody has deleted topic ledger, which node 1 has and node 2 lacks")
	require.NotContains(t, headline, "no committed record is lost")
}

func TestSurvivorsNameWhatARestartDrops(t *testing.T) {
	found, err := disks.Read([]string{"../../../../check/testdata/records/dropped"})
	require.NoError(t, err)
	require.NoError(t, AddFindings(found))
	require.Contains(t, strings.Join(survivors.Compare(found).Reasons(), " "), "They deleted topic customers")
}
