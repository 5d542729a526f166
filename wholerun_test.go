package tracecheck_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck"
)

// TestWholeRun: two votes are a majority of three voters, and none of five.
func TestWholeRun(t *testing.T) {
	const rows = `steps:
  - Timeout: "{server} stands in term {currentTerm}"
  - VoteAccepted: "{server} backs {candidateId} in term {currentTerm}"
  - BecomeLeader: "{server} wins term {currentTerm}"
`
	mapping := filepath.Join(t.TempDir(), "rows.yaml")
	require.NoError(t, os.WriteFile(mapping, []byte(rows), 0o600))
	verdict := func(voters string) error {
		log := strings.NewReader("a stands in term 1\nb backs a in term 1\na wins term 1\n")
		report, err := tracecheck.Check(log, tracecheck.Options{Mapping: mapping, WholeRun: true, Voters: voters})
		require.NoError(t, err)
		return report.Err()
	}
	require.NoError(t, verdict("a,b,c"))
	require.ErrorContains(t, verdict("a,b,c,d,e"), "V07")
}
