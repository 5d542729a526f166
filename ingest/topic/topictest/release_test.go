package topictest

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// Each folder of testdata/d51d04a has the records of a partition, and the store that a member of
// that release left after some of them.
const firstRelease = "testdata/d51d04a"

// resumeFirstRelease writes all records of a fixture, and returns the address of a group with a copy of its store.
func resumeFirstRelease(t *testing.T, fixture string) (url, store string) {
	text, err := os.ReadFile(filepath.Join(firstRelease, fixture, "records.txt"))
	require.NoError(t, err)
	addr, store := broker(t, 1), t.TempDir()
	write(t, writer(t, addr), 0, bytes.Split(bytes.TrimSuffix(text, []byte("\n")), []byte("\n")))
	require.NoError(t, os.CopyFS(store, os.DirFS(filepath.Join(firstRelease, fixture, "store"))))
	return "kafka://" + addr + "/raft?group=g&state=" + store, store
}

// TestFirstReleaseMapping: the first leader of a term is only in the state, which was saved with -m.
func TestFirstReleaseMapping(t *testing.T) {
	mapping := filepath.Join(firstRelease, "mapping", "ours.yaml")
	url, _ := resumeFirstRelease(t, "mapping")
	out, stderr, code := tracecheck(t, nil, "check", "-m", mapping, url)
	require.Contains(t, stderr, "with the states of an earlier build")
	require.Contains(t, out, "violation I01")
	require.Equal(t, 1, code)

	url, _ = resumeFirstRelease(t, "mapping")
	_, stderr, _ = tracecheck(t, nil, "check", url)
	require.Contains(t, stderr, "starting again at the first record", "the state is of no use without its mapping")
}

// TestFirstReleaseWaiting: a double vote was still waiting for later lines when the state was saved. It counts, and is
// printed unless that release had printed it.
func TestFirstReleaseWaiting(t *testing.T) {
	url, _ := resumeFirstRelease(t, "waiting")
	out, stderr, code := tracecheck(t, nil, "check", url)
	require.Contains(t, stderr, "continuing at offset 55")
	require.NotContains(t, out, "violation V01")
	require.Equal(t, 1, code)

	url, store := resumeFirstRelease(t, "waiting")
	printed, err := filepath.Glob(filepath.Join(store, "*", "finding"))
	require.NoError(t, err)
	require.Len(t, printed, 1)
	require.NoError(t, os.RemoveAll(printed[0]))
	out, _, code = tracecheck(t, nil, "check", url)
	require.Contains(t, out, "violation V01")
	require.Equal(t, 1, code)
}
