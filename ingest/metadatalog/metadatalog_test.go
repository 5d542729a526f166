package metadatalog

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/ingest/recordbatch"
)

const first, second = "00000000000000000000.log", "00000000000000000051.log"

// footer is the record that ends a snapshot.
var footer = []byte{20, 0, 0, 0, 8, 0, 0, 0, typeSnapshotFooter, 0, 0}

// whole is a log of two epochs in two segments.
func whole() map[string][]byte {
	return map[string][]byte{
		first:                     slices.Concat(made(0, 1, 1, true, change(1, []int32{1, 2, 3}, []int32{1, 2})), made(1, 1, 50, false, nil)),
		second:                    made(51, 2, 1, true, change(2, []int32{1, 2, 3}, []int32{2, 3})),
		"leader-epoch-checkpoint": []byte("0\n2\n1 0\n2 51\n"),
		"quorum-state":            []byte(`{"leaderId":2,"leaderEpoch":2,"data_version":1}`),
		"00000000000000000051-0000000001.checkpoint": made(0, 0, 1, true, footer),
		"00000000000000000000.index":                 {1, 2, 3},
	}
}

// texts takes away what differs from machine to machine, and what is not told apart here.
func texts(rows []string) (short []string) {
	for _, r := range rows {
		_, r, _ = strings.Cut(r, ": ")
		r, _, _ = strings.Cut(r, " count: ")
		short = append(short, r)
	}
	return short
}

func TestAFolderIsReadInTheOrderOfItsOffsets(t *testing.T) {
	require.Equal(t, []string{
		"log begins at offset 0, latest snapshot ends at 51",
		"baseOffset: 0 lastOffset: 0",
		"baseOffset: 1 lastOffset: 50",
		"snapshot end offset: 51, epoch: 1",
		"snapshot | offset: 0 SnapshotFooter",
		"baseOffset: 51 lastOffset: 51",
		"leader-epoch-checkpoint: epoch 1 startOffset 0",
		"leader-epoch-checkpoint: epoch 2 startOffset 51",
		`quorum-state: {"leaderId":2,"leaderEpoch":2,"data_version":1}`,
	}, texts(rows(t, folder(t, whole()))))
}

func TestALeaderChangeIsToldAsKafkaDoes(t *testing.T) {
	all := rows(t, folder(t, whole()))
	require.Contains(t, all[1], ` partitionLeaderEpoch: 1 isControl: true `)
	require.True(t, strings.HasSuffix(all[1], `isvalid: true LeaderChange: {"version":0,"leaderId":1,`+
		`"voters":[{"voterId":1},{"voterId":2},{"voterId":3}],"grantingVoters":[{"voterId":1},{"voterId":2}]}`), all[1])
}

// TestVotersAreToldAsKafkaDoes: a record of the voters has a row of its own; one that cannot be read is told of without them,
// and other control records are part of their batch's row.
func TestVotersAreToldAsKafkaDoes(t *testing.T) {
	voters := []byte{0, 0, 2, 0, 0, 0, 7} // version, one voter, its id
	voters = append(voters, bytes.Repeat([]byte{1}, 16)...)
	voters = append(voters, 2, 2, 'C', 2, 'h', 0x23, 0x85, 0) // one endpoint: C, h:9093
	voters = append(voters, 0, 0, 0, 1, 0, 0, 0)              // from version 0 to 1; no tags
	control := func(delta, kind byte, value []byte) []byte {
		r := append([]byte{0, 0, delta << 1}, 8, 0, 0, 0, kind)
		r = append(binary.AppendVarint(r, int64(len(value))), value...)
		return append(binary.AppendVarint(nil, int64(len(r)+1)), append(r, 0)...)
	}
	batch := slices.Concat(control(0, 5, []byte{0, 0, 0, 1, 0}), control(1, 6, voters), control(2, 6, voters[:20]))
	all := rows(t, folder(t, map[string][]byte{"00000000000000000000.log": made(0, 1, 3, true, batch)}))
	require.Equal(t, []string{
		`: | offset: 1 KRaftVoters {"version":0,"voters":[{"voterId":7,"voterDirectoryId":"AQEBAQEBAQEBAQEBAQEBAQ",` +
			`"endpoints":[{"name":"C","host":"h","port":9093}],"kRaftVersionFeature":{"minSupportedVersion":0,"maxSupportedVersion":1}}]}`,
		": | offset: 2 KRaftVoters",
	}, []string{all[2][strings.Index(all[2], ": "):], all[3][strings.Index(all[3], ": "):]})
	require.Len(t, all, 4)
}

func TestNodesAreReadSideBySide(t *testing.T) {
	var order []string
	for _, r := range rows(t, folder(t, whole()), folder(t, whole())) {
		node, text, _ := strings.Cut(r, ": baseOffset: ")
		if base, _, is := strings.Cut(text, " "); is {
			order = append(order, base)
			require.True(t, strings.HasPrefix(node, "node "))
		}
	}
	require.Equal(t, []string{"0", "0", "1", "1", "51", "51"}, order)
}

func TestTheNodeIsThatOfMetaProperties(t *testing.T) {
	dir := folder(t, whole())
	require.NoError(t, os.WriteFile(filepath.Join(filepath.Dir(dir), "meta.properties"), []byte("#x\nnode.id=7\r\ncluster.id=abc\nversion=1\n"), 0o644))
	f, err := Look(dir)
	require.NoError(t, err)
	require.Equal(t, "7", f.Node)
	require.Equal(t, "abc", f.Cluster)
}

// TestDamage: what a crash, a copy or a bad disk does to a log is told as what it is, and the reading goes on.
func TestDamage(t *testing.T) {
	for _, c := range []struct {
		name  string
		spoil func(files map[string][]byte)
		want  string // a row; a loss is "(lost)"
		left  int    // batches that are read
	}{
		{"the last batch is cut", func(f map[string][]byte) { f[second] = f[second][:70] }, "torn: " + second + ": the last batch is incomplete", 2},
		{"the last header is cut", func(f map[string][]byte) { f[second] = f[second][:20] }, "torn: " + second + ": the last batch is incomplete", 2},
		{"zeros behind the end", func(f map[string][]byte) { f[second] = append(f[second], make([]byte, 100)...) }, "baseOffset: 51 lastOffset: 51", 3},
		{"a few zeros behind the end", func(f map[string][]byte) { f[second] = append(f[second], make([]byte, 9)...) }, "baseOffset: 51 lastOffset: 51", 3},
		{"a segment before the last is cut", func(f map[string][]byte) { f[first] = f[first][:len(f[first])-3] }, "damaged: " + first + ": the last batch is incomplete", 2},
		{"a byte has changed", func(f map[string][]byte) { f[first][len(f[first])-1] ^= 1 }, "damaged: " + first + ": at byte 106: the checksum of the batch does not match", 2},
		{"a segment is missing", func(f map[string][]byte) { f["00000000000000000080.log"] = made(80, 2, 1, false, nil) }, "(lost)", 4},
		{"an offset beyond belief", func(f map[string][]byte) { f[second] = made(1<<50, 2, 1, false, nil) }, "damaged: " + second + ": at byte 0: the checksum of the batch does not match", 2},
		{"another format", func(f map[string][]byte) { f[second][16] = 1 }, "damaged: " + second + ": at byte 0: the last batch is complete, but its header is wrong", 2},
		{"a snapshot is cut", func(f map[string][]byte) {
			const name = "00000000000000000051-0000000001.checkpoint"
			f[name] = f[name][:len(f[name])-1]
		}, "damaged: 00000000000000000051-0000000001.checkpoint: the last batch is incomplete", 3},
	} {
		t.Run(c.name, func(t *testing.T) {
			files := whole()
			c.spoil(files)
			all := rows(t, folder(t, files))
			lost := slices.Contains(all, "(lost)")
			short := texts(all)
			if c.want == "(lost)" {
				require.True(t, lost)
			} else {
				require.Contains(t, short, c.want)
			}
			batches := 0
			for _, r := range short {
				if strings.HasPrefix(r, "baseOffset: ") {
					batches++
				}
			}
			require.Equal(t, c.left, batches, "%s", all)
		})
	}
}

func TestWhatIsALogAndWhatIsNot(t *testing.T) {
	dir := folder(t, whole())
	require.True(t, Is(dir))
	require.True(t, Is(filepath.Join(dir, first)))
	require.False(t, Is(filepath.Dir(dir)))
	require.True(t, Is(filepath.Join(dir, "quorum-state")))
	require.False(t, Is(filepath.Join(dir, "missing")))
	text := filepath.Join(t.TempDir(), first)
	require.NoError(t, os.WriteFile(text, []byte("[2026-12-01 10:00:00,000] INFO a log of lines that has the name of a segment, for whatever reason\n"), 0o644))
	require.False(t, Is(text))
	_, err := Look(folder(t, nil))
	require.ErrorContains(t, err, "holds no segment and no snapshot")
}

// FuzzBatches: whatever the bytes are, the reading ends, and a batch that is returned has the checksum that it should.
func FuzzBatches(f *testing.F) {
	files := whole()
	f.Add(files[first])
	f.Add(files[first][:100])
	f.Add([]byte{})
	f.Fuzz(func(t *testing.T, data []byte) {
		in := newBatches(bytes.NewReader(data))
		var b Batch
		var end int64 // of the last sound batch
		for read := 0; ; read++ {
			require.LessOrEqual(t, read, len(data), "even damage takes a byte")
			err := in.Next(&b)
			if errors.Is(err, recordbatch.ErrCRC) {
				continue
			}
			if err != nil {
				require.True(t, err == io.EOF || errors.Is(err, recordbatch.ErrTorn), "%v", err)
				return
			}
			require.GreaterOrEqual(t, b.Position, end)
			end = b.Position + int64(b.Size)
			require.Greater(t, end, b.Position)
			require.LessOrEqual(t, end, int64(len(data)))
			require.GreaterOrEqual(t, b.Last, b.Base)
			appendBatch(nil, &b)
		}
	})
}

// BenchmarkFeed reads batches of ten changes of partitions, and batches of one NoOp, as an idle cluster writes them.
func BenchmarkFeed(b *testing.B) {
	change := value(5, 0, append(make([]byte, 20), 2, 0, 9, 3, 0, 0, 0, 1, 0, 0, 0, 2, 1, 4, 0, 0, 0, 2)...)
	var changes []byte
	for i := range byte(10) {
		changes = append(changes, framed(i, change)...)
	}
	for name, batch := range map[string][]byte{"changes": changes, "idle": framed(0, value(20, 0, 0))} {
		b.Run(name, func(b *testing.B) {
			var segment []byte
			for base := int64(0); base < 20_000; base++ {
				if name == "changes" {
					segment = append(segment, made(base*10, 1, 10, false, batch)...)
				} else {
					segment = append(segment, made(base, 1, 1, false, batch)...)
				}
			}
			f, err := Look(folder(b, map[string][]byte{first: segment}))
			require.NoError(b, err)
			b.SetBytes(int64(len(segment)))
			b.ReportAllocs()
			for b.Loop() {
				feed := Open([]*Folder{f})
				for {
					if _, err := feed.Next(); err != nil {
						break
					}
				}
				feed.Close()
			}
		})
	}
}
