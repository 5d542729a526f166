package main

import (
	"compress/gzip"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const (
	kafkaSamples = "../../samples/kafka-partitions/"
	realHistory  = "4.4-failover/trace/history.ndjson.gz"
	dump44       = "4.4-dump/trace/dump.txt.gz"
	dump39       = "3.9-dump/trace/dump.txt.gz"
)

// textFaults are planted in a real history or dump. Each replaces the group in the first match of a pattern.
var textFaults = []struct{ name, file, pattern, with, rule string }{
	{"a record with acks=all is replaced", realHistory, `"idem-0",\[2,(\d+)\]`, "999999", "H01"},
	{"an aborted record is read (KAFKA-17754)", realHistory, `"type":"(ok)","f":"txn"`, "fail", "H04"},
	{"two consumers read different values at one offset", realHistory, `"txn-0":\[\[\d+,(\d+)\]`, "999999", "H05"},
	{"a poll skips a record", realHistory, `"idem-0":\[\[0,\d+\],(\[1,\d+\],)`, "", "H06"},
	{"a poll returns a record twice", realHistory, `"idem-0":\[(\[0,\d+\],)`, "$1$1", "H06"},
	{"a commit is reported for an aborted transaction", realHistory, `"type":"(fail)","f":"txn"`, "ok", "H07"},
	{"a transaction is torn", dump44, `endTxnMarker: (COMMIT)`, "ABORT", "X01"},
	{"a marker commits what was to be aborted", dump39, `endTxnMarker: (ABORT)`, "COMMIT", "X02"},
	{"a transaction completes against its decision", dump44, `"(CompleteCommit)"`, "CompleteAbort", "X04"},
	{"the epoch of a transactional id leaps", dump39, `producerEpoch:(\d+),state=CompleteCommit`, "7", "X05"},
	{"a batch is accepted twice", dump39, `baseSequence: (3) `, "2", "E01"},
	{"a partition has two owners", dump44, `"previousMemberEpoch":0,"state":2,"assignedPartitions":\[()\]`, `{"topicId":"TOPIC","partitions":[0]}`, "G01"},
	{"a generation assigns a partition twice", dump39, `"assignedPartitions":\[\{"topic":"txn","partitions":\[(1)\]`, "0", "G02"},
	{"a generation leaves a partition out", dump39, `"assignedPartitions":\[\{"topic":"txn","partitions":\[(0,1)\]`, "1", "G03"},
}

// TestTextFaults: each fault is caught under its own rule. testdata/kraft-faults.md lists them.
func TestTextFaults(t *testing.T) {
	var page []string
	for _, f := range textFaults {
		text, pattern := kafkaSample(t, f.file), regexp.MustCompile(f.pattern)
		at := pattern.FindStringSubmatchIndex(text)
		require.NotNil(t, at, f.name)
		with := string(pattern.ExpandString(nil, f.with, text, at))
		if _, id, ok := strings.Cut(text, `"topicId":"`); ok {
			with = strings.ReplaceAll(with, "TOPIC", id[:22])
		}
		out, _ := checkChanged(t, f.file, text[:at[2]]+with+text[at[3]:])
		require.Contains(t, out, "violation "+f.rule, f.name)
		page = append(page, fmt.Sprintf("| %s | `%s` | %d | %s |", f.name, f.file, 1+strings.Count(text[:at[0]], "\n"), f.rule))
	}
	comparePage(t, "texts", "fault | planted in | line | rule", page)
}

// TestTextDamage: a healthy history or dump has no violation after lines were dropped, repeated or cut.
func TestTextDamage(t *testing.T) {
	t.Parallel()
	for _, file := range []string{realHistory, dump44, dump39} {
		whole := strings.SplitAfter(kafkaSample(t, file), "\n")
		for seed := range uint64(9) {
			r, lines := rand.New(rand.NewPCG(seed, 0)), slices.Clone(whole)
			for range 1 + r.IntN(10) {
				from := r.IntN(len(lines))
				switch to := min(len(lines), from+1<<r.IntN(7)); seed % 3 {
				case 0:
					lines = slices.Delete(lines, from, to)
				case 1:
					lines = slices.Insert(lines, to, lines[from:to]...)
				default:
					lines[from] = lines[from][:r.IntN(1+len(lines[from]))] + "\n"
				}
			}
			out, code := checkChanged(t, file, strings.Join(lines, ""))
			require.Contains(t, []int{0, 3, 4}, code, "%s, seed %d\n%s", file, seed, out)
		}
	}
}

// TestDumpsOfTwoClusters: they contradict each other, but neither cluster is at fault.
func TestDumpsOfTwoClusters(t *testing.T) {
	out, _, code := tracecheck(t, "check", kafkaSamples+dump39, kafkaSamples+dump44)
	require.Equal(t, 4, code, out)
}

func kafkaSample(t *testing.T, file string) string {
	f, err := os.Open(kafkaSamples + file)
	require.NoError(t, err)
	defer f.Close()
	r, err := gzip.NewReader(f)
	require.NoError(t, err)
	text, err := io.ReadAll(r)
	require.NoError(t, err)
	return string(text)
}

// checkChanged checks a text in place of a sample's file, together with the sample's disks.
func checkChanged(t *testing.T, file, text string) (out string, code int) {
	path := filepath.Join(t.TempDir(), "changed")
	require.NoError(t, os.WriteFile(path, []byte(text), 0o644))
	disks, _ := filepath.Glob(filepath.Join(kafkaSamples, file, "../node*"))
	out, summary, code := tracecheck(t, append([]string{"check", path}, disks...)...)
	return out + summary, code
}
