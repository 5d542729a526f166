package adapters

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestWords(t *testing.T) {
	w := NewWords(Vocabulary{Always: []string{`"role":"leader"`}, Framed: []string{"snapshot"}, Frame: []string{"[raft.rs:"}})
	for line, matters := range map[string]bool{
		`{"role":"leader"}`:                     true,
		`msg="{\"role\":\"leader\"}"`:           true,
		`msg="{\"role\":\"le\u0061der\"}"`:      true,
		`[raft.rs:12] sent a snapshot`:          true,
		`dial tcp 10.0.0.1: connection refused`: true,
		`[apply.rs:7] got a snapshot`:           false,
		`[raft.rs:12] something else`:           false,
		`{"role":"admin"}`:                      false,
	} {
		require.Equal(t, matters, w.Matter([]byte(line)), line)
	}
}
