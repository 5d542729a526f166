package live

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/ingest"
)

// TestLongestRewind: a log that joins a cluster after an upgrade is read again from its start, or from the first whole line
// of its last 64 MiB.
func TestLongestRewind(t *testing.T) {
	const lineSize, lines = 1 << 16, 1 << 10
	line := append(bytes.Repeat([]byte("x"), lineSize-1), '\n')
	path := filepath.Join(t.TempDir(), "n1.log")
	require.NoError(t, os.WriteFile(path, append(bytes.Repeat(line, lines), '\n'), 0o644))
	rewound := func(offset int64, line uint64) *feed {
		f := &feed{Input: &Input{Path: path}, from: ingest.Spot{Head: []byte("xxxx"), Offset: offset}, line: line}
		f.rewind()
		return f
	}
	whole := rewound(64<<20, lines)
	require.Zero(t, whole.from.Offset)
	require.Zero(t, whole.line)

	longer := rewound(64<<20+1, lines+1)
	require.EqualValues(t, lineSize, longer.from.Offset)
	require.EqualValues(t, 1, longer.line)
}
