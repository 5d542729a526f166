package states

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// TestBackupDoesNotStandForItsSide: the backup is nearest to the cluster that was restored from it, and has least to lose.
func TestBackupDoesNotStandForItsSide(t *testing.T) {
	backup, old := after(puts("/a", "/b")).database("backup", nil, false), after(puts("/a", "/b", "/c", "/d")).database("old", nil, false)
	restored := after(puts("/a", "/b", "/r")).database("restored", nil, false)
	restored.Applied = 1
	r := Compare([]*Database{backup, old, restored}, Options{})
	require.Equal(t, Keys, r.Differences[0].Part)
	require.ElementsMatch(t, []string{"To go on from old gives up 1 key (/r)", "To go on from restored gives up 2 keys (/c, /d)"}, r.Differences[0].Choices())
}

// TestOddSideGoesOn: a side has keys of its own, although its database that proves the difference has none.
func TestOddSideGoesOn(t *testing.T) {
	log := puts("/a", "/b", "/c", "/d", "/e")
	var all []*Database
	for _, name := range []string{"n1", "n2", "n3"} {
		all = append(all, after(log[:3]).database(name, nil, false))
	}
	all = append(all, after(log[:3], 2).database("n4", nil, false))
	d := Compare(all, Options{}).Differences[0]
	require.True(t, d.OnlyLacks())
	require.Equal(t, "To go on from n1, n2 and n3 keeps all keys in the database of n4", d.Choices()[0])

	d = Compare(append(all, after(log, 2).database("n5", nil, false)), Options{}).Differences[0]
	require.False(t, d.OnlyLacks())
	require.Equal(t, []string{"To go on from n1, n2 and n3 gives up 2 keys (/d, /e)", "To go on from n5 gives up 1 key (/b)"}, d.Choices())
}

// TestChoiceNamesItsPart: a side that keeps all members may well lose keys.
func TestChoiceNamesItsPart(t *testing.T) {
	n2, n4 := &Database{Name: "n2", Applied: 73}, &Database{Name: "n4", Applied: 81}
	d := Difference{Part: Members, stakes: stakes{odd: []*Database{n2}, others: []*Database{n4}, missing: Rows{1, []string{"n5"}}}}
	require.Equal(t, []string{"To go on from n4 keeps all members in the database of n2", "To go on from n2 gives up 1 member (n5)"}, d.Choices())
	n4.Applied = 70
	require.Equal(t, "To go on from n4 keeps all members in the database of n2, up to entry 70", d.Choices()[0])
}
