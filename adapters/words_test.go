package adapters

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/ingest"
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
		for _, words := range []ingest.Words{w, w.Suited([]byte("a snapshot\n")), w.Suited([]byte("[raft.rs:1]\n"))} {
			require.Equal(t, matters, words.Matter([]byte(line)), line)
			if matters {
				require.Less(t, words.Quiet([]byte(line+"\n")), len(line), line)
			}
		}
	}
}
