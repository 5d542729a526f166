package status

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

// TestOrdinaryLinesHaveNoMark: a mark in a usual log would make every check of it search for status output.
func TestOrdinaryLinesHaveNoMark(t *testing.T) {
	for _, line := range []string{
		`{"level":"info","msg":"became leader","node_id":"n1","term":3}`,
		`[2026-12-01 05:38:28,001] INFO [RaftManager id=1] Latest set of voters is VoterSet(voters={1=VoterNode(voterKey=1)})`,
	} {
		assert.False(t, MayBeIn([]byte(line)), line)
	}
	for _, line := range []string{"Node    Address    State    Voter", "Node Address State Voter", `    "protocol_version": "3",`} {
		assert.True(t, MayBeIn([]byte(line)), line)
	}
}
