package ingest

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestFrames: lines that a container runtime or journald has wrapped are read as the program
// wrote them, with a time where they have none of their own.
func TestFrames(t *testing.T) {
	for text, want := range map[string]string{
		"2026-03-01T10:00:00.123456789Z stderr F 2026/03/01 10:00:00 up\n2026-03-01T10:00:01.5+01:00 stdout F \tat x\n": "1 2026/03/01 10:00:00 up|2 \tat x",
		"2026-03-01T10:00:00.1Z stderr P 10:00:00 a\n2026-03-01T10:00:00.1Z stderr F  b\n":                              "2 10:00:00 a b",
		`{"log":"10:00:00 \"up\"\n","stream":"stderr","time":"2026-03-01T10:00:00.1Z"}`:                                 `1 10:00:00 "up"`,
		`{"__REALTIME_TIMESTAMP":"1772359200000001","MESSAGE":"a1 became leader","_HOSTNAME":"h1"}`:                     "1 2026-03-01T10:00:00.000001Z a1 became leader",
		`{"__REALTIME_TIMESTAMP":"1772359200000001","MESSAGE":[49,58,10],"_HOSTNAME":"h1"}`:                             "1 2026-03-01T10:00:00.000001Z 1:",
		"2020-05-16T23:46:27.364766319Z {\"ts\":\"x\"}\n":                                                               "1 {\"ts\":\"x\"}",
		"2020-05-16T23:46:27.364766319Z a1 became leader\n":                                                             "1 2020-05-16T23:46:27.364766319Z a1 became leader",
		`{"log":{"term":1},"stream":"stderr","time":"x"}`:                                                               `1 {"log":{"term":1},"stream":"stderr","time":"x"}`,
	} {
		s, err := NewReader(strings.NewReader(text), "x", 0)
		require.NoError(t, err)
		var got []string
		for rec := (Record{}); s.Next(&rec); {
			if _, n := SplitRef(rec.Ref); rec.Aside == "" {
				got = append(got, string('0'+rune(n))+" "+string(rec.Data))
			}
		}
		require.Equal(t, want, strings.Join(got, "|"), text)
		s, err = NewReader(strings.NewReader(text), "x", 0)
		require.NoError(t, err)
		require.Equal(t, strings.Split(want, "|")[0][2:], string(s.Head(4)[0]))
	}
}

// TestFramesContinued: the log of a container is still unwrapped after a restart.
func TestFramesContinued(t *testing.T) {
	s := Continue(strings.NewReader("2026-03-01T10:00:00.1Z stderr F 10:00:00 up\n"), "x", 7)
	var rec Record
	require.True(t, s.Next(&rec))
	require.Equal(t, "10:00:00 up", string(rec.Data))
	require.Equal(t, MakeRef(0, 8), rec.Ref)
}
