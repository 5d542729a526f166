package decode

import (
	"bytes"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

// TestWaitsForFirstElection: a live input waits only while the meaning of a Timeout is open, so that other findings come at once.
func TestWaitsForFirstElection(t *testing.T) {
	const (
		header  = `{"tracecheck":1,"voters":["a","b","c"],"wholeRun":true}` + "\n"
		initial = `{"server":"a","term":0,"role":"follower","votedFor":null,"commitIndex":0,"log":[]}` + "\n"
		open    = `{"action":"Timeout","server":"a","currentTerm":0,"role":"Follower"}` + "\n"
		grant   = `{"action":"HandleRequestVoteRequest","server":"b","currentTerm":1,"role":"Follower","votedFor":"a"}` + "\n"
	)
	for _, c := range []struct {
		name, lines string
		waits       bool
	}{
		{"only the header", header, true},
		{"no whole run", `{"tracecheck":1}` + "\n" + open, false},
		{"an initial state", header + initial, true},
		{"a second start of that server", header + initial + initial, true},
		{"a term that falls", header + strings.Replace(initial, `"term":0`, `"term":1`, 1) + initial, false},
		{"a later term", header + strings.Replace(initial, `"term":0`, `"term":2`, 1), false},
		{"a vote", header + grant, false},
		{"an exact Timeout", header + `{"action":"Timeout","server":"a","currentTerm":1,"role":"Candidate"}`, false},
		{"a marked pre-vote", header + `{"action":"Timeout","server":"a","currentTerm":2,"role":"Follower","preVote":true}`, false},
		{"an open Timeout", header + open + grant, true},
		{"under after", header + `{"event":"Timeout","server":"a","after":{"currentTerm":0,"role":"Candidate"}}` + "\n" + grant, true},
		{"its win", header + open + `{"action":"BecomeLeader","server":"a"}`, false},
		{"a leader's state", header + open + `{"server":"a","role":"Leader"}`, false},
		{"a leader's request", header + open + `{"action":"HandleAppendEntriesRequest","server":"a"}`, false},
		{"a commit", header + open + `{"server":"a","commitIndex":1}`, false},
		{"no end in sight", header + strings.Repeat(open, electionLines-1), false},
	} {
		head := bytes.Split(bytes.TrimSpace([]byte(c.lines)), []byte("\n"))
		assert.Equal(t, c.waits, awaitsElection(head), c.name)
	}
}

// TestOnlyLoneInputWaits: the file of a voter must not hold back its vote while that of the leader is checked.
func TestOnlyLoneInputWaits(t *testing.T) {
	head := [][]byte{
		[]byte(`{"tracecheck":1,"voters":["a","b","c"],"wholeRun":true}`),
		[]byte(`{"action":"Timeout","server":"b","currentTerm":0,"role":"Follower","votedFor":null,"commitIndex":0,"log":[]}`),
	}
	assert.False(t, Recogniser{IsAlone: true}.Decides(head))
	assert.True(t, Recogniser{}.Decides(head))
}
