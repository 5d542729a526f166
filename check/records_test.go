package check

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/internal/health"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
)

// testdata/records has recordings of real Kafka. internal/dev/kafkatest makes those in bugs and decisions.

func reportOnRecords(t *testing.T, paths ...string) *report.Report {
	t.Chdir("testdata/records")
	return onlyReport(t, paths...)
}

func notesAbout(r *report.Report, topic string) (text string) {
	for _, note := range r.Summary.Notes {
		if note.Topic == topic {
			text += note.Text + "\n"
		}
	}
	return text
}

func TestPublishedBugsOfTheController(t *testing.T) {
	folders, _ := filepath.Glob("testdata/records/bugs/*")
	require.Len(t, folders, 7)
	for _, folder := range folders {
		r := onlyReport(t, folder)
		require.Equal(t, replay.Violation, r.Summary.Verdict, folder)
		require.Contains(t, r.Findings[0].Message, filepath.Base(folder))
	}
}

func TestDecisionsOfARealController(t *testing.T) {
	r := reportOnRecords(t, "decisions")
	require.Empty(t, r.Findings)
	for _, c := range r.Summary.Coverage {
		if c.Rule.ID[0] == 'D' && c.Rule.ID >= "D13" {
			require.NotZero(t, c.Verified, c.Rule.ID)
		}
	}
}

func TestDroppedRecordsAreNamed(t *testing.T) {
	const named = "node 3 and node 5 have .* deleted topic customers.* client-id noisy.* revoked an ACL of User:contractor on topic audit.* SCRAM credential of contractor"
	t.Run("without a proof of their commit", func(t *testing.T) {
		r := reportOnRecords(t, "dropped/node1", "dropped/node2", "dropped/node3", "dropped/node5")
		require.Empty(t, r.Findings)
		require.Regexp(t, named, notesAbout(r, "dropped"))
	})
	t.Run("in one report with the logs that prove it", func(t *testing.T) {
		r := reportOnRecords(t, "dropped")
		require.Equal(t, "I04", r.Findings[0].Rule.ID)
		require.Regexp(t, named, notesAbout(r, "dropped"))
	})
	t.Run("not where the logs continue each other", func(t *testing.T) {
		require.Empty(t, notesAbout(reportOnRecords(t, "dropped/node1", "dropped/node2"), "dropped"))
	})
	t.Run("behind a snapshot", func(t *testing.T) {
		require.Regexp(t, "^node 1 has .* They created topic ledger\\. ", notesAbout(reportOnRecords(t, "behind-snapshot"), "dropped"))
	})
	t.Run("from stray directories", func(t *testing.T) {
		r := reportOnRecords(t, "stray")
		require.Equal(t, replay.Inconclusive, r.Summary.Verdict)
		require.Contains(t, r.Findings[0].Message, "topic ledger")
	})
}

func TestAClusterWhosePartitionsAreAllOfflineIsDown(t *testing.T) {
	r := reportOnRecords(t, "brokers-dead")
	require.Equal(t, health.Down, r.Health.Word())
	require.Regexp(t, "2 of 2 partitions are offline.* 2 of 2 brokers are fenced", r.Health.Text())
}

func TestRecordThatAnOlderToolSkips(t *testing.T) {
	r := reportOnRecords(t, "older-tool.txt")
	require.Zero(t, r.Summary.Violations+r.Summary.Open)
	require.EqualValues(t, 1, r.Lines.Damaged)
}

// TestFlippedBitAccusesNobody flips a bit in each byte of the head of some batches, of which the checksum covers only a part.
func TestFlippedBitAccusesNobody(t *testing.T) {
	const segment = metadataLog + "/00000000000000000000.log"
	sound, err := os.ReadFile("testdata/records/dropped/node2/" + segment)
	require.NoError(t, err)
	t.Chdir(t.TempDir())
	require.NoError(t, os.Mkdir(metadataLog, 0o700))
	for number, at := 0, 0; at < len(sound); number++ {
		const flagsAt, controlFlag, bytesFlipped = 22, 0x20, 24
		size := 12 + int(binary.BigEndian.Uint32(sound[at+8:]))
		isChosen := number%20 == 1 || sound[at+flagsAt]&controlFlag != 0 || at+size == len(sound)
		for i := 0; isChosen && i < bytesFlipped; i++ {
			flipped := bytes.Clone(sound)
			flipped[at+i] ^= 1 << ((number + i) % 8)
			require.NoError(t, os.WriteFile(segment, flipped, 0o600))
			for _, f := range onlyReport(t, metadataLog).Findings {
				require.True(t, f.Rule.Quality(), "batch %d, byte %d: %s", number, i, f.Message)
			}
		}
		at += size
	}
}

func TestValuesAreNeverShown(t *testing.T) {
	dump := strings.Join([]string{
		"Dumping __cluster_metadata-0/00000000000000000000.log",
		"Log starting offset: 0",
		"baseOffset: 0 lastOffset: 0 count: 1 partitionLeaderEpoch: 1 isControl: false crc: 1 isvalid: true",
		`| offset: 0 payload: {"type":"CONFIG_RECORD","version":0,"data":{"resourceType":2,"resourceName":"x","name":"password","value":"hun\"ter2"}}`,
	}, "\n")
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("dump.txt", []byte(dump+"\n"), 0o600))
	f := onlyReport(t, "dump.txt").Findings[0]
	require.Equal(t, "D24", f.Rule.ID)
	require.Contains(t, string(f.Line), `"name":"password","value":"(hidden)"}}`)
}

func TestOffsetThatFalls(t *testing.T) {
	packed, err := os.Open("../samples/kafka-partitions/4.4-dump/trace/dump.txt.gz")
	require.NoError(t, err)
	defer packed.Close()
	unpacked, err := gzip.NewReader(packed)
	require.NoError(t, err)
	dump, err := io.ReadAll(unpacked)
	require.NoError(t, err)
	const rest = `,"leaderEpoch":1,"metadata":"","commitTimestamp":1798158851363`
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("dump.txt", bytes.Replace(dump, []byte("767"+rest), []byte("700"+rest), 1), 0o600))

	const fall = "the committed offset of consumer group classic in txn-0 falls from 765 to 700"
	r := onlyReport(t, "dump.txt")
	require.Equal(t, replay.Conforms, r.Summary.Verdict)
	require.Contains(t, notesAbout(r, "rewind"), fall)

	reports, err := Files([]string{"dump.txt"}, Options{Assumed: map[string]string{"rewinds": "false"}})
	require.NoError(t, err)
	require.Equal(t, replay.Violation, reports[0].Summary.Verdict)
	require.Equal(t, fall, reports[0].Findings[0].Message)
}
