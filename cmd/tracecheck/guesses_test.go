package main

import (
	"bytes"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// closesOnOutput ends a pipe as soon as the program prints something.
type closesOnOutput struct{ pipe *io.PipeWriter }

func (c closesOnOutput) Write(text []byte) (int, error) { return len(text), c.pipe.Close() }

// TestGuessInPipe: "ok" looks like the result, but "stored" is. A pipe that ends at once is read again in other ways. One that
// is still open when the finding is printed cannot be, so the finding rests on the guess.
func TestGuessInPipe(t *testing.T) {
	const calls = `{"tracecheck":1,"voters":["a","b","c"],"complete":true}
{"from":"a","to":"b","request":{"term":1,"lastLogIndex":0,"lastLogTerm":0},"reply":{"term":1,"voteGranted":true}}
{"from":"a","to":"b","request":{"term":1,"prevLogIndex":0,"prevLogTerm":0,"entries":[{"term":1}],"commit":0},"reply":{"term":1,"ok":true,"stored":true}}
{"from":"a","to":"c","request":{"term":1,"prevLogIndex":1,"prevLogTerm":1,"entries":[],"commit":1},"reply":{"term":2,"ok":true,"stored":false}}
`
	var findings, summary bytes.Buffer
	require.Equal(t, 4, run(newInterrupt(), []string{"check", "-"}, strings.NewReader(calls), &findings, io.Discard))
	require.Contains(t, findings.String(), "a key was misread")

	silence, pipe := io.Pipe()
	defer time.AfterFunc(time.Minute, func() { pipe.Close() }).Stop()
	live := io.MultiReader(strings.NewReader(calls), silence)
	require.Equal(t, 4, run(newInterrupt(), []string{"check", "-"}, live, closesOnOutput{pipe}, &summary))
	require.Contains(t, summary.String(), `"success":"ok"`)
}
