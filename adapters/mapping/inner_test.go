package mapping

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// TestInner: a mapping reads its lines also where logrus or klog has wrapped them.
func TestInner(t *testing.T) {
	m, err := Parse("m.yaml", []byte(`
name: m
envelope: {regexp: '^\[raft (?P<server>\w+)\] (?P<message>.*)$'}
detect: ['^\[raft \w+\] ']
lines: [{pattern: '^leads (?P<term>\d+)', action: BecomeLeader, after: {currentTerm: $term, role: Leader}}]
`))
	require.NoError(t, err)
	lines := []string{
		`[raft a] leads 3`,
		`time="2026-03-01T10:00:00Z" level=info msg="[raft a] leads 3"`,
		`I0301 10:00:00.000001       7 raft.go:12] [raft a] leads 3`,
		`time="2026-03-01T10:00:00Z" level=info msg="leads 3"`,
	}
	const leads = "a BecomeLeader after.role=Leader after.currentTerm=3"
	require.Empty(t, m.Run(Test{Lines: lines, Want: []string{leads, leads, leads, "ignored: not a Raft line"}}))
	for i, want := range []int{60, 60, 60, 0} {
		require.Equal(t, want, m.sniff([][]byte{[]byte(lines[i])}), lines[i])
	}
}
