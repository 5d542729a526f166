package ingest

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestRotatedTwiceWhileOpened: the reader is paused right after it has opened the new file, which is then rotated twice.
func TestRotatedTwiceWhileOpened(t *testing.T) {
	path := filepath.Join(t.TempDir(), "x.log")
	rotate := func(text string) {
		for _, names := range [][2]string{{".2", ".3"}, {".1", ".2"}, {"", ".1"}} {
			_ = os.Rename(path+names[0], path+names[1]) // if there is one
		}
		require.NoError(t, os.WriteFile(path, []byte(text+"\n"), 0o600))
	}
	rotate("a")
	tail, err := NewTail(path, Spot{}, nil)
	require.NoError(t, err)
	defer tail.Close()
	tail.wait = func() bool { return false }
	rotate("b")
	tail.open = func(path string) (*os.File, error) {
		f, err := os.Open(path)
		tail.open = os.Open
		rotate("c")
		rotate("d")
		return f, err
	}
	text, err := io.ReadAll(tail)
	require.NoError(t, err)
	require.Equal(t, []string{"a", "b", "c", "d"}, strings.Fields(string(text)))
}

// TestEmptiedTwiceWhileListed: the reader is paused while it lists the copies, and the log is copied and emptied twice.
func TestEmptiedTwiceWhileListed(t *testing.T) {
	r := newRotation(t)
	rotate := func(to, then string) {
		r.copyTruncate(to)
		require.NoError(t, os.WriteFile(r.path, []byte(then+"\n"), 0o600))
	}
	r.write("a\n")
	tail, err := NewTail(r.path, Spot{}, nil)
	require.NoError(t, err)
	defer tail.Close()
	tail.wait = func() bool { return false }
	first, err := io.ReadAll(tail)
	require.NoError(t, err)
	rotate("-20260101", "b")
	tail.open = func(path string) (*os.File, error) {
		if path != r.path {
			tail.open = os.Open
			rotate("-20260102", "c")
			rotate("-20260103", "d")
		}
		return os.Open(path)
	}
	rest, err := io.ReadAll(tail)
	require.NoError(t, err)
	require.Equal(t, []string{"a", "b", "c", "d"}, strings.Fields(string(first)+string(rest)))
}

func TestOnlyAPodHasLives(t *testing.T) {
	for folder, logs := range map[string]int{
		"/var/log/pods/db_etcd-0_5f1c/etcd":                             1,
		"db_etcd-0_5f1c0b7e-3a42-4d19-9c55-0e6b1f2a7d83/etcd":           1,
		"copy/kube-system_etcd-a_5f1c0b7e3a424d199c550e6b1f2a7d83/etcd": 1,
		"a_b_c/x":               2,
		"run_2026_1226/logs":    2,
		"pods/raft_test_run/go": 2,
	} {
		require.Len(t, Rotated([]string{folder + "/1.log", folder + "/2.log"}), logs, folder)
	}
}

// TestEmptiedInTheMiddleOfALine: the rest of a line that was read in part is in the copy.
func TestEmptiedInTheMiddleOfALine(t *testing.T) {
	r := newRotation(t)
	r.write("first\nsecond\n")
	tail, err := NewTail(r.path, Spot{}, nil)
	require.NoError(t, err)
	defer tail.Close()
	tail.wait = func() bool { return false }
	var got strings.Builder
	_, err = io.CopyN(&got, tail, int64(len("first\nsec")))
	require.NoError(t, err)
	r.copyTruncate(".1")
	require.NoError(t, os.WriteFile(r.path, []byte("third\n"), 0o600))
	_, err = io.Copy(&got, tail)
	require.NoError(t, err)
	require.Equal(t, []string{"first", "second", "third"}, strings.Fields(got.String()))
}
