package main

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/replay"
)

// quietCluster is the synthetic logs of three etcd members, as docker compose prints them.
type quietCluster struct {
	joined []byte
	lines  []string // without their prefixes
}

var quietMembers = []string{"4fbba37666144fe2", "c1fa3dfa409f14d5", "e1cb429d7e2044ce"}

func (c *quietCluster) add(server int, rest string) {
	at := time.Date(2026, 3, 1, 10, 0, 0, 0, time.UTC).Add(time.Duration(len(c.lines)) * 10 * time.Millisecond)
	line := fmt.Sprintf(`{"level":"info","ts":"%s",%s}`, at.Format("2006-01-02T15:04:05.000Z"), rest)
	c.lines = append(c.lines, line)
	c.joined = fmt.Appendf(c.joined, "n%d-1  | %s\n", server+1, line)
}

func (c *quietCluster) says(server int, format string, args ...any) {
	c.add(server, `"logger":"raft","caller":"v3@v3.7.0/raft.go:897","msg":"`+quietMembers[server]+" "+fmt.Sprintf(format, args...)+`"`)
}

// elects lets the first member win a term.
func (c *quietCluster) elects(term int) {
	c.says(0, "became candidate at term %d", term)
	for server := 1; server < 3; server++ {
		c.says(server, "became follower at term %d", term)
		c.says(server, "[logterm: 1, index: 3, vote: 0] cast MsgVote for %s [logterm: 1, index: 3] at term %d", quietMembers[0], term)
		c.says(0, "received MsgVoteResp from %s at term %d", quietMembers[server], term)
	}
	c.says(0, "became leader at term %d", term)
}

func (c *quietCluster) rests(lines int) {
	for i := range lines {
		c.add(i%3, fmt.Sprintf(`"caller":"mvcc/index.go:214","msg":"compact tree index","revision":"%0300d"`, len(c.lines)))
	}
}

// withTwoLeaders writes long logs in which a second leader appears among quiet lines. It returns the number of that line.
func withTwoLeaders(t *testing.T) (c *quietCluster, path string, line int) {
	c = &quietCluster{}
	c.elects(2)
	c.rests(12_000)
	c.says(1, "became leader at term 2")
	line = len(c.lines)
	c.rests(900)
	path = filepath.Join(t.TempDir(), "compose.log")
	require.NoError(t, os.WriteFile(path, c.joined, 0o600))
	return c, path, line
}

// TestContextOfSkippedLines: --context shows the lines of the same server, with their numbers, although they were skipped.
func TestContextOfSkippedLines(t *testing.T) {
	c, path, line := withTwoLeaders(t)
	var want strings.Builder
	for _, away := range []int{-8, -5, -2, 0, 2, 5, 8} {
		mark := map[bool]string{true: ">", false: " "}[away == 0]
		fmt.Fprintf(&want, "%s %d | %s\n", mark, line+away, clip([]byte(c.lines[line+away-1])))
	}
	stdout, _, code := tracecheck(t, "check", "--context", "3", path)
	require.Equal(t, 1, code)
	require.Contains(t, stdout, "\n\n"+want.String()+"\n")
}

// TestPageOfSkippedLines: the page has each line once, under its number, and in order within each piece.
func TestPageOfSkippedLines(t *testing.T) {
	c, path, _ := withTwoLeaders(t)
	require.Greater(t, len(c.joined), shownWhole)
	page, _, code := tracecheck(t, "check", "-o", "html", path)
	require.Equal(t, 1, code)
	shown := make([]string, len(c.lines))
	for _, piece := range regexp.MustCompile(`id="piece-\d+"[^>]*>([^<]+)<`).FindAllStringSubmatch(page, -1) {
		unpacked, err := gzip.NewReader(base64.NewDecoder(base64.StdEncoding, strings.NewReader(piece[1])))
		require.NoError(t, err)
		text, err := io.ReadAll(unpacked)
		require.NoError(t, err)
		number := 0
		for row := range strings.Lines(string(text)) {
			fields := strings.SplitN(strings.TrimSuffix(row, "\n"), "\t", 6)
			next, err := strconv.Atoi(fields[1])
			if err != nil {
				next = number + 1
			}
			require.Greater(t, next, number)
			number = next
			shown[number-1] += fields[5]
		}
	}
	require.Equal(t, c.lines, shown)
}

// TestLongPipeIsReadAgainForAReason: a live pipe that ends is checked as a file only if it has a finding.
func TestLongPipeIsReadAgainForAReason(t *testing.T) {
	t.Parallel()
	c := &quietCluster{}
	c.elects(2)
	c.rests(45_000)
	requirePasses := func(want replay.Verdict, readAgain bool) {
		pipe, writer := io.Pipe()
		isLive := make(chan struct{})
		go func() {
			text := bytes.NewReader(c.joined)
			_, _ = io.CopyN(writer, text, 10_000) // the next write fails too
			<-isLive
			_, err := io.Copy(writer, text)
			writer.CloseWithError(err)
		}()
		batch, err := check.Gather(t.Context(), []check.Source{{Name: "<stdin>", Pipe: pipe, Live: true}}, check.Options{})
		require.NoError(t, err)
		defer batch.Close()
		close(isLive)
		asFile := false
		for results, err := range batch.Run(t.Context(), func(p check.Pass) { asFile = !p.Prompt }) {
			require.NoError(t, err)
			require.Len(t, results, 1)
			require.Equal(t, want, results[0].Report.Summary.Verdict)
			require.EqualValues(t, len(c.lines), results[0].Report.Lines.Read)
		}
		require.Equal(t, readAgain, asFile)
	}
	requirePasses(replay.Conforms, false)
	c.says(1, "became leader at term 2")
	requirePasses(replay.Violation, true)
}
