package advice

import (
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/spec"
)

// TestRows: each row begins with a copy, names its condition, and is given for its program alone.
func TestRows(t *testing.T) {
	for _, row := range Table {
		require.Regexp(t, `copy|snapshot`, row.Copy)
		require.NotEmpty(t, row.If, row.Change)
		step := For(row.Repair, System{Program: row.Program}, "n2")
		require.True(t, step.Changes)
		require.Regexp(t, `^(stop n2, and copy|take a snapshot).*\. If .*`+regexp.QuoteMeta(row.Change), step.Text)
		require.False(t, For(row.Repair, System{Adapter: System{Program: row.Program}.facts().adapter}, "n2").Changes, "another program may have that adapter")
	}
}

// TestWithoutRow: any other system is sent to its manual, and one group is never repaired like a whole member.
func TestWithoutRow(t *testing.T) {
	for repair := spec.RepairMember; repair <= spec.RepairStale; repair++ {
		step := For(repair, System{Program: "NATS"}, "n2")
		require.False(t, step.Changes)
		require.Regexp(t, `^(copy|find out) .*https://docs.nats.io/`, step.Text)
		require.NotRegexp(t, `remove|empty|delete|survivors`, step.Text)
	}
	require.False(t, For(spec.RepairGroup, System{Program: "etcd"}, "n2").Changes)
}

func TestSurvivors(t *testing.T) {
	require.Contains(t, System{Adapter: "kraft"}.Survivors(), "; tracecheck survivors")
	require.Contains(t, System{Adapter: "etcd-server"}.Survivors(), "; for etcd, tracecheck survivors")
	require.Empty(t, System{Program: "Redpanda", Adapter: "redpanda"}.Survivors())
	require.Empty(t, System{}.Survivors())
}
