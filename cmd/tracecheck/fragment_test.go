package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestStepBehindOtherText: in these synthetic whole runs, the line before the last has the vote without which the leader has no majority.
func TestStepBehindOtherText(t *testing.T) {
	runs := map[string][]string{
		"native": {
			`{"action":"Timeout","server":"n1","after":{"role":"Candidate","currentTerm":1,"votedFor":"n1"}}`,
			`{"action":"RequestVote","server":"n1","message":{"to":"n2","term":1,"lastLogIndex":0,"lastLogTerm":0}}`,
			`{"action":"HandleRequestVoteRequest","server":"n2","message":{"from":"n1","term":1,"lastLogIndex":0,"lastLogTerm":0}}`,
			`{"action":"RespondRequestVote","server":"n2","message":{"to":"n1","term":1,"voteGranted":true},"after":{"currentTerm":1,"votedFor":"n1"}}`,
			`{"action":"HandleRequestVoteResponse","server":"n1","message":{"from":"n2","term":1,"voteGranted":true}}`,
			`{"action":"BecomeLeader","server":"n1","after":{"role":"Leader","currentTerm":1}}`,
		},
		"json": {
			`{"node":"n1","event":"Timeout","term":1}`,
			`{"node":"n2","event":"VoteGranted","term":1,"candidate":"n1"}`,
			`{"node":"n1","event":"BecomeLeader","term":1}`,
		},
	}
	path := filepath.Join(t.TempDir(), "trace.ndjson")
	for adapter, lines := range runs {
		vote := len(lines) - 2
		before, line, after := lines[:vote], lines[vote], lines[vote+1:]
		for _, c := range []struct {
			name         string
			first, which []string
			exit         int
		}{
			{"whole", nil, []string{line}, 0},
			{"missing", nil, nil, 1},
			{"behind other text", nil, []string{"INFO " + line}, 3},
			{"without its beginning", nil, []string{line[25:]}, 3},
			{"in a comment", nil, []string{"# " + line}, 1},
			{"beside a printed message", nil, []string{line, `got {"type":"RequestVote","from":"n1","to":"n2","term":1}`}, 0},
			{"in an excerpt", []string{line[25:]}, []string{line}, 0},
		} {
			text := strings.Join(slices.Concat(c.first, before, c.which, after), "\n") + "\n"
			require.NoError(t, os.WriteFile(path, []byte(text), 0o644))
			out, summary, exit := tracecheck(t, "check", "-a", adapter, "--whole-run", "--voters", "n1,n2,n3", path)
			assert.Equal(t, c.exit, exit, "%s, %s: %s%s", adapter, c.name, out, summary)
		}
	}
}
