package metadata_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAReplicaIsABrokerAndADirectory(t *testing.T) {
	const (
		given = `1 RegisterBroker 1 epoch=1 incarnation=a dirs=10,11
			2 RegisterBroker 2 epoch=2 incarnation=b dirs=20
			3 Topic A orders
			4 Partition A-0 replicas=1,2 isr=1 leader=none epochs=0/0 dirs=10,20
		`
		registers = "6 RegisterBroker 1 epoch=6 incarnation=c dirs="
		wiped     = registers + "12,11\n7 PartitionChange A-0 dirs=12,20\n"
		early     = "5 PartitionChange A-0 dirs=12,20\n"
		fails     = "5 BrokerRegistrationChange 1 epoch=1 dirs=11\n"
	)
	for name, c := range map[string]struct {
		records string
		isLoss  bool
	}{
		"a new disk":                             {wiped, true},
		"a failed disk is taken out":             {fails + registers + "11", true},
		"a new disk before its registration":     {early + registers + "12,11", true},
		"a further disk before its registration": {early + registers + "10,11,12", false},
		"a second broker with that id has gone":  {early + registers + "10,11\n7 PartitionChange A-0 dirs=10,20", false},
		"a second restart":                       {wiped + "8 RegisterBroker 1 epoch=8 incarnation=d dirs=12,11", true},
		"a failed disk is repaired":              {fails + registers + "10,11", false},
		"another disk is replaced":               {registers + "10,12", false},
		"the old disk returns":                   {wiped + "8 RegisterBroker 1 epoch=8 incarnation=d dirs=10,11", false},
		"the replica was moved before":           {"5 PartitionChange A-0 dirs=11,20\n" + registers + "11", false},
		"its directory is unassigned":            {"5 PartitionChange A-0 dirs=1,20\n" + registers + "10,12", false},
		"it has caught up":                       {"5 PartitionChange A-0 isr=2 leader=2\n" + wiped + "8 PartitionChange A-0 isr=1,2\n9 PartitionChange A-0 isr=1 leader=none", false},
	} {
		talk := begin(t, true)
		talk.play(name, given+c.records)
		election, _ := record(strings.Fields("10 PartitionChange A-0 leader=1"))
		talk.image.Apply(election, 100)
		require.Equal(t, c.isLoss, len(election.Unclean) == 1 && election.Unclean[0].NewDirectory, name)
	}
}

func TestALeaderRegistersAgainWithANewDisk(t *testing.T) {
	talk := begin(t, true)
	talk.play("given", `1 RegisterBroker 1 epoch=1 incarnation=a dirs=10
		2 Topic A orders
		3 Partition A-0 replicas=1 isr=1 leader=1 epochs=0/0 dirs=10
		4 RegisterBroker 1 epoch=4 incarnation=b dirs=12`)
	assignment, _ := record(strings.Fields("5 PartitionChange A-0 dirs=12"))
	talk.image.Apply(assignment, 100)
	require.Len(t, assignment.Unclean, 1)
	require.True(t, assignment.Unclean[0].NewDirectory)
	require.EqualValues(t, 1, assignment.Unclean[0].Leader)
}
