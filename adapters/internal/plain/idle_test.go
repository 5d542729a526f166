package plain

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/ingest"
)

// TestIdleLines: a sentence of an application is skipped whatever its ids are, and a step, a value of Raft or an alarm never is.
func TestIdleLines(t *testing.T) {
	quiet := Mapping{}.quietLines()
	for message, matters := range map[string]bool{
		"started upload of block 5457da22336da9d8c8764d7edb5586ae with 31 bytes": false,
		"started upload of block 1053383ac7ec2c925457da22336da9d8 with 7 bytes":  false,
		"committed key /vol/bucket/c8764d7edb5586ae in 5 ms":                     false,
		"applied the quota of user-7 to bucket 5457da22":                         false,

		"server started":                    true,
		"node 5457da22336da9d8 is starting": true,
		"committed 5":                       true,
		"applied 5457da22 at index 7":       true,
		"warmed the cache for term 4":       true,
		"became leader":                     true,
		"panic: tocommit(9) is out of range [lastIndex(0)]. Was the raft log corrupted, truncated, or lost?": true,
	} {
		for range 2 { // the second answer is remembered
			require.Equal(t, matters, quiet.Matter([]byte(`{"level":"info","msg":"`+message+`"}`)), message)
		}
	}
}

func TestWording(t *testing.T) {
	for text, want := range map[string]string{
		"":                                    "",
		"7":                                   "0",
		"no number, not even in a decade: /é": "no number, not even in a decade: /é",
		"2026-03-01T10:00:00.5Z took 12 ms":   "0-0-0T0:0:0.0Z took 0 ms",
		"block fe57da22336da9d8 of user-12":   "block # of user-0",
		"e1 and e2 are too short for ids":     "e1 and e2 are too short for ids",
		"12345678901234567890 ffffffff9":      "0 #",
	} {
		require.Equal(t, want, string(appendWording(nil, []byte(text))))
	}
}

// TestQuietLinesAreNotParsedAhead: each would be read the slow way, and leave a template behind.
func TestQuietLinesAreNotParsedAhead(t *testing.T) {
	records := []ingest.Record{
		{Data: []byte(`{"level":"info","msg":"closed container 7"}`), Skimmed: ingest.Skimmed{Searched: true, Quiet: true}},
		{Data: []byte(`{"level":"info","msg":"n1 became leader in term 2"}`)},
	}
	format := Mapping{}.format()
	require.Len(t, format.Ahead(records, nil), 1)
	require.Nil(t, records[0].Parsed)
	require.Same(t, records[1].Parsed, format.Of(&records[1]))
	require.Equal(t, "n1", format.Of(&records[1]).Fields.subject)
}
