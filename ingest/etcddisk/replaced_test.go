package etcddisk

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/survivors"
)

func TestCommitsThatASnapshotHasReplaced(t *testing.T) {
	entries := func(first, last, term uint64) (text []byte) {
		for index := first; index <= last; index++ {
			text = append(text, record1(typeEntry, message(0, term, index))...)
		}
		return text
	}
	commit := func(index, term uint64) []byte { return record1(typeState, message(term, 0, index)) }
	snapshot := record1(typeSnapshot, message(9, 3))
	// The leader of term 2 has written up to 6. That of term 3 has replaced 5 and 6.
	old, later := entries(1, 6, 2), slices.Concat(entries(1, 4, 2), entries(5, 9, 3))
	robbed, current := [][]byte{old, commit(5, 2), snapshot, commit(9, 3)}, [][]byte{later, commit(9, 3)}
	for name, c := range map[string]struct {
		a, b   [][]byte
		isLost bool
	}{
		"a committed entry":              {robbed, current, true},
		"an uncommitted tail":            {[][]byte{old, commit(4, 2), snapshot, commit(9, 3)}, current, false},
		"a tail, with the state first":   {[][]byte{old, commit(4, 2), commit(9, 3), commit(9, 3), snapshot}, current, false},
		"a commit, with the state first": {[][]byte{old, commit(5, 2), commit(9, 3), snapshot}, current, true},
		"the other has purged it":        {robbed, [][]byte{entries(7, 9, 3), snapshot, commit(9, 3)}, false},
		"the other has not written it":   {robbed, [][]byte{entries(1, 4, 2), commit(4, 2)}, false},
		"the other has a stale tail":     {[][]byte{entries(1, 4, 2), entries(5, 6, 3), commit(6, 3), snapshot}, [][]byte{old, commit(4, 2)}, false},
		"both got a snapshot":            {robbed, [][]byte{entries(1, 4, 2), entries(5, 6, 3), commit(6, 3), snapshot}, true},
	} {
		disks := []*survivors.Disk{read(written(slices.Concat(c.a...))), read(written(slices.Concat(c.b...)))}
		isAtFive := func(found survivors.Conflict) bool { return found.Rule == "I05" && found.Index == 5 }
		conflicts := survivors.Compare(disks).Conflicts
		require.Equal(t, c.isLost, len(conflicts) > 0, name)
		require.Equal(t, c.isLost, slices.ContainsFunc(conflicts, isAtFive), name)
	}
}
