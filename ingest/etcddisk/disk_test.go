package etcddisk

import (
	"bytes"
	"os"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/tracecheck/tracecheck/survivors"
)

func sampleSegment(t *testing.T) []byte {
	file, err := os.ReadFile("../../samples/etcd-disks/n1/member/wal/0000000000000000-0000000000000000.wal")
	require.NoError(t, err)
	return file[:(len(bytes.TrimRight(file, "\x00"))+7)/8*8]
}

// TestEveryBit: a changed bit never passes for a torn write, and never shortens the log unnoticed.
func TestEveryBit(t *testing.T) {
	file := append(sampleSegment(t), make([]byte, 4096)...)
	sound := read(file)
	for bit := range 8 * (len(file) - 4096) {
		file[bit/8] ^= 1 << (bit % 8)
		d := read(file)
		file[bit/8] ^= 1 << (bit % 8)
		require.Empty(t, d.Torn, "bit %d of byte %d", bit%8, bit/8)
		if len(d.Damage) == 0 {
			require.Equal(t, sound.Log, d.Log, "bit %d of byte %d", bit%8, bit/8)
			require.Equal(t, sound.Commit, d.Commit, "bit %d of byte %d", bit%8, bit/8)
		}
	}
}

// TestEveryEnd: a segment that ends anywhere is torn, not damaged. Zeros in its middle are damage.
func TestEveryEnd(t *testing.T) {
	file := sampleSegment(t)
	for end := range file {
		require.Empty(t, read(file[:end]).Damage, "cut at byte %d", end)
	}
	for at := 0; at+64 < len(file)-128; at += 8 {
		holed := slices.Clone(file)
		clear(holed[at : at+64])
		require.NotEmpty(t, read(holed).Damage, "zeros at byte %d", at)
	}
}

// TestSnapshotOverTail: the leader's snapshot replaces a log that has another entry in its place.
func TestSnapshotOverTail(t *testing.T) {
	var text []byte
	for i := uint64(1); i <= 12; i++ {
		text = append(text, record1(typeEntry, message(0, 2, i))...)
	}
	text = append(text, record1(typeSnapshot, message(9, 3))...)
	text = append(text, record1(typeEntry, message(0, 3, 10))...)
	d := read(written(text))
	require.Equal(t, uint64(10), d.First())
	require.Equal(t, survivors.ID{Index: 10, Term: 3}, d.Last())
}

// confChange is a record with an entry that changes a member.
func confChange(index, request, kind, id uint64, context string) []byte {
	data := protowire.AppendString(protowire.AppendTag(message(request, kind, id), 4, protowire.BytesType), context)
	return record1(typeEntry, protowire.AppendBytes(protowire.AppendTag(message(1, 1, index), 4, protowire.BytesType), data))
}

func TestChanges(t *testing.T) {
	url := func(u string) string { return `{"peerURLs":["` + u + `"]}` }
	founding := slices.Concat(confChange(1, 0, addVoter, 1, url("a")), confChange(2, 0, addVoter, 2, url("b")))
	for name, c := range map[string]struct {
		changes          []byte
		voters, learners []string
		forced           uint64
	}{
		"a taken URL": {changes: confChange(3, 7, addVoter, 3, url("b")), voters: []string{"1", "2"}},
		"a URL that is free again": {
			changes: slices.Concat(confChange(3, 7, addVoter, 3, url("b")), confChange(4, 8, removeMember, 2, ""), confChange(5, 9, addVoter, 4, url("b"))),
			voters:  []string{"1", "4"},
		},
		"a removed id": {changes: slices.Concat(confChange(3, 7, removeMember, 2, ""), confChange(4, 8, addVoter, 2, url("b"))), voters: []string{"1"}},
		"a learner":    {changes: confChange(3, 7, addLearner, 3, url("c")), voters: []string{"1", "2"}, learners: []string{"3"}},
		"a promotion": {
			changes: slices.Concat(confChange(3, 7, addLearner, 3, url("c")), confChange(4, 8, addVoter, 3, `{"isPromote":true}`), confChange(5, 9, addVoter, 4, `{"isPromote":true}`)),
			voters:  []string{"1", "2", "3"},
		},
		"a forced cluster": {changes: confChange(3, 0, removeMember, 2, ""), voters: []string{"1"}, forced: 3},
	} {
		d := read(written(slices.Concat(founding, c.changes)))
		last := d.Configs[len(d.Configs)-1]
		require.ElementsMatch(t, c.voters, last.Voters, name)
		require.ElementsMatch(t, c.learners, last.Learners, name)
		require.Equal(t, c.forced, d.Forced, name)
	}
}
