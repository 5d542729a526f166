package check

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/replay"
)

// These are recordings of real Kafka 3.7.0 to 4.4.0.

func TestAnOfflinePartitionHasItsCause(t *testing.T) {
	r := reportOnRecords(t, "cleared-elr.txt.gz")
	require.Regexp(t, `single-1 has been offline since 2026-12-30 03:22:28 UTC \(offset 438\).* cleared at offset 550`, notesAbout(r, "offline"))
}

func TestACopyNamesTheOffsetsThatItLacks(t *testing.T) {
	r := reportOnRecords(t, "from-snapshot")
	require.Contains(t, r.Summary.Aspects, replay.Aspect{
		Topic: "history",
		Text:  "offsets 0 to 439 of the metadata log, which the leader has not sent",
		Needs: "the directory __cluster_metadata-0 of a node that still has them",
	})
	require.Regexp(t, `Only the disks can tell.* copy the data directories of all nodes`, r.Health.Next().Text, "those offsets have three unclean elections")
}

func TestARunningBrokerIsFencedByRegisteringAgain(t *testing.T) {
	r := reportOnRecords(t, "fenced-again.txt")
	require.Equal(t, "D15", r.Findings[0].Rule.ID)
	require.Contains(t, r.Findings[0].Message, "KAFKA-16757")
}

func TestAConsumerThatRejoinsAtOnceIsRight(t *testing.T) {
	require.Empty(t, reportOnRecords(t, "rejoins").Findings)
}

func TestASplitBrainNamesItsFounders(t *testing.T) {
	r := reportOnRecords(t, "grown")
	for _, f := range r.Findings {
		require.Contains(t, f.Help, "began with the voters 1, 2 and 3", f.Rule.ID)
		require.NotContains(t, f.Help, "--standalone", f.Rule.ID)
	}
	require.NotEmpty(t, r.Findings)
}

func TestADumpWithoutOffsetsInventsNone(t *testing.T) {
	dump, err := os.ReadFile("testdata/records/no-offsets.txt")
	require.NoError(t, err)
	require.Empty(t, onlyReport(t, "testdata/records/no-offsets.txt").Findings)

	filtered := filepath.Join(t.TempDir(), "filtered.txt")
	payloads := regexp.MustCompile(`.*payload.*\n`).FindAllString(string(dump), -1)
	require.NoError(t, os.WriteFile(filtered, []byte(strings.Join(payloads, "")), 0o644))
	require.Empty(t, onlyReport(t, filtered).Findings)
}
