package check_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/replay"
)

// TestOmittedKeys: a heartbeat that leaves out an empty key does not excuse the later commits of its term.
func TestOmittedKeys(t *testing.T) {
	const (
		ab      = `{"from":"a","to":"b","call":"AppendEntries","request":`
		ba      = `{"from":"b","to":"a","call":"AppendEntriesResponse","request":`
		agrees  = `,"reply":{"term":1,"success":true}}`
		first   = `{"term":1,"prevLogIndex":0,"prevLogTerm":0,"entries":[{"term":1}],"commit":0}`
		second  = `{"term":1,"prevLogIndex":1,"prevLogTerm":1,"entries":[{"term":1}],"commit":1}`
		commits = ab + `{"term":1,"prevLogIndex":2,"prevLogTerm":1,"commit":2}}`
		terse   = `{"from":"a","to":"b","call":"RequestVote","request":{"term":1},"reply":{"term":1,"voteGranted":true}}`
	)
	for name, c := range map[string]struct {
		start           []string
		acknowledgement string // of the second entry
	}{
		"entries": {
			[]string{elects, ab + `{"term":1,"prevLogIndex":0,"prevLogTerm":0,"commit":0}` + agrees, ab + first + agrees},
			ab + second + agrees,
		},
		"all zeros": {
			[]string{terse, ab + `{"term":1}` + agrees, ab + `{"term":1,"entries":[{"term":1}]}` + agrees},
			ab + second + agrees,
		},
		"position": {
			[]string{elects, ab + first + agrees, ab + `{"term":1,"commit":1}` + agrees},
			ab + second + agrees,
		},
		"matchIndex": {
			[]string{
				terse, ab + `{"term":1}}`, ba + `{"term":1,"success":true}}`,
				ab + `{"term":1,"entries":[{"term":1}]}}`, ba + `{"term":1,"success":true,"matchIndex":1}}`,
			},
			ba + `{"term":1,"success":true,"matchIndex":2}}`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			lines := append(c.start, ab+second+"}")
			r := checkCalls(t, "", false, append(lines, commits)...)
			require.Equal(t, replay.Violation, r.Summary.Verdict)
			require.Equal(t, "C01", r.Findings[0].Rule.ID)

			r = checkCalls(t, "", false, append(lines, c.acknowledgement, commits)...)
			require.Equal(t, replay.Conforms, r.Summary.Verdict)
			require.Empty(t, r.Summary.Gaps)
		})
	}
	t.Run("a hook that never writes the entries", func(t *testing.T) {
		r := checkCalls(t, "", false, elects, ab+`{"term":1,"prevLogIndex":0,"prevLogTerm":0,"commit":0}`+agrees, commits)
		require.Empty(t, r.Findings)
		require.Equal(t, "entries", r.Summary.Gaps[0].Key)
	})
}

// TestAppointedLeader: c collects the ends of the logs, and appoints a. That is no second vote of a.
func TestAppointedLeader(t *testing.T) {
	lines := []string{
		`{"from":"c","to":"a","call":"VoteRequest","request":{"term":1}}`,
		`{"from":"a","to":"c","call":"VoteResponse","request":{"term":1,"lastLogIndex":0,"lastLogTerm":0}}`,
		`{"from":"c","to":"b","call":"LeaderElected","request":{"term":1,"leader":"a"}}`,
		`{"from":"a","to":"b","request":{"term":1,"prevLogIndex":0,"prevLogTerm":0,"entries":[{"term":1}],"commit":0},"reply":{"term":1,"success":true}}`,
	}
	require.Empty(t, checkCalls(t, `"voteGranted":"true"`, false, lines...).Findings)

	lines[0] = `{"from":"c","to":"a","call":"VoteRequest","request":{"term":1,"lastLogIndex":0,"lastLogTerm":0}}`
	require.Equal(t, replay.Violation, checkCalls(t, `"voteGranted":"true"`, false, lines...).Summary.Verdict, "c is a candidate")
}
