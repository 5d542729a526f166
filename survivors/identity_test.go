package survivors_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/internal/dev/survivorstest"
	"github.com/tracecheck/tracecheck/survivors"
)

// compareLines compares disks of three voters that have the same log.
func compareLines(t *testing.T, lines ...string) *survivors.Result {
	var disks []*survivors.Disk
	for _, line := range lines {
		d, err := survivorstest.Parse(line + " log=1-30@4 voters=n1,n2,n3")
		require.NoError(t, err)
		d.System = systems["compare"]
		disks = append(disks, &d.Disk)
	}
	return survivors.Compare(disks)
}

// TestIDComesBackFirst: the step that gives a server its id back comes before it is started, or made a new cluster.
func TestIDComesBackFirst(t *testing.T) {
	r := compareLines(t, "n1 lostid", "n2", "n3")
	require.False(t, r.Certain())
	require.Contains(t, r.Steps()[1], "Unless n1 has a file node-id")
	require.Equal(t, "Start n1, n2 and n3. Change nothing else.", r.Steps()[2])

	r = compareLines(t, "a nameless lostid", "n2 damaged")
	require.Equal(t, survivors.NewCluster, r.Plan.Advice)
	require.Contains(t, r.Steps()[1], "No other disk here has the id n1 or n3.")
}

// TestLeftoverGoesFirst: a file that would force a new cluster is removed before any member starts.
func TestLeftoverGoesFirst(t *testing.T) {
	r := compareLines(t, "n1 peersfile", "n2", "n3")
	require.False(t, r.Certain())
	require.Contains(t, r.Steps()[1], `Remove the file peers.json from the directory "raft" of n1.`)
	require.Equal(t, "Start n1, n2 and n3. Change nothing else.", r.Steps()[2])
}

// TestStepHasIDsToRemove: the step that removes voters has their ids, except where the name is the id.
func TestStepHasIDsToRemove(t *testing.T) {
	r := compareLines(t, "n1", "n2", "n3 damaged")
	r.System = &survivors.System{Restart: []string{"Remove them. THEIR-IDS Add them."}}
	require.Equal(t, "Remove them. Add them.", r.Steps()[3])
	r.Disks[2].Name = "east"
	require.Equal(t, "Remove them. The id of east is n3. Add them.", r.Steps()[3])
}

// TestConditionComesFirst: no step but the copy stands before it.
func TestConditionComesFirst(t *testing.T) {
	r := compareLines(t, "n1", "n2")
	require.Regexp(t, `^If none of these is an old copy, start `, r.Headline())
	require.Equal(t, "Go on only if none of these is an old copy.", r.Steps()[1])
}

// TestEachSideHasACommand: if a condition about the history does not hold, the steps say how to go on.
func TestEachSideHasACommand(t *testing.T) {
	r := compareLines(t, "n1", "nightly backup")
	r.Backups[0].Log, r.Backups[0].Configs, r.Backups[0].Applied = nil, nil, 20
	steps := survivors.Compare([]*survivors.Disk{r.Disks[0], r.Backups[0]}).Steps()
	require.Contains(t, steps[1], "Go on only if no cluster was restored or forced")
	require.Contains(t, steps[2], "`tracecheck survivors n1`")
	require.Contains(t, steps[3], "`tracecheck survivors nightly`")
}
