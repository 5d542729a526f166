package ingest

import (
	"bytes"
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/ingest/internal/wrap"
)

// TestGoTest has the output of a test converted as `go test -json` does it, and reads the
// lines of the trace from it: printed or logged, short or cut into several events.
func TestGoTest(t *testing.T) {
	long := `{"tag":"trace","data":"` + strings.Repeat("é", 3000) + `"}`
	output := "=== RUN   TestX\n" +
		`{"tag":"trace","seq":1}` + "\n" +
		"\x16=== NAME  TestX\n" +
		`    x_test.go:12: {"tag":"trace","seq":2}` + "\n" +
		"some words\n" + long + "\n" +
		"--- PASS: TestX (0.00s)\nPASS\n"
	convert := exec.Command("go", "tool", "test2json", "-t", "-p", "example.com/x")
	convert.Stdin = strings.NewReader(output)
	events, err := convert.Output()
	require.NoError(t, err)

	s, err := NewReader(bytes.NewReader(events), "x", 0)
	require.NoError(t, err)
	want := []string{`{"tag":"trace","seq":1}`, `{"tag":"trace","seq":2}`, long}
	var head []string
	for _, line := range s.Head(4) {
		head = append(head, string(line))
	}
	require.Equal(t, append(want, "some words"), head, "JSON comes first, since a trace may begin late")
	require.True(t, s.Packed())

	var rec Record
	var lines []string
	aside := map[string]int{}
	for s.Next(&rec) {
		if rec.Aside == "" {
			lines = append(lines, string(rec.Data))
		} else if string(rec.Data) != "=== RUN   TestX" {
			require.Empty(t, rec.Data)
		}
		aside[rec.Aside]++
	}
	require.Equal(t, []string{want[0], want[1], "some words", long}, lines)
	require.Greater(t, aside[wrap.WhyPart], 2)
	require.EqualValues(t, bytes.Count(events, []byte("\n")), s.Lines(), "each event is a line, so the line numbers are those of the file")
}

// TestNotGoTest: other logs have an "Action" too.
func TestNotGoTest(t *testing.T) {
	for _, line := range []string{"", "{", `{"Action":"output"}`, `{"Action":1,"Package":"x"}`, `{"action":"Timeout","server":"1"}`, `["Action","Package"]`} {
		s, err := NewReader(strings.NewReader(line), "x", 0)
		require.NoError(t, err)
		require.False(t, s.Packed(), line)
	}
}
