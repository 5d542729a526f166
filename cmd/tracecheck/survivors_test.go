package main

import (
	"archive/tar"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/ingest"
)

// TestSurvivorsInArchives: an archive that hides a disk is refused, a step names the archive to unpack, and the temporary
// copies are deleted.
func TestSurvivorsInArchives(t *testing.T) {
	samples, err := filepath.Abs("../../samples/etcd-disks")
	require.NoError(t, err)
	t.Chdir(t.TempDir())
	temporary := t.TempDir()
	t.Setenv("TMPDIR", temporary)
	write := func(name string, data []byte, err error) {
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(name, data, 0o644))
	}
	n1 := filepath.Join(samples, "n1")
	n2, err := tarOf(filepath.Join(samples, "n2"))

	write("cut.tgz", n2[:len(n2)-20], err)
	_, stderr, code := tracecheck(t, "survivors", n1, "cut.tgz")
	require.Equal(t, 3, code)
	require.Contains(t, stderr, "cut.tgz: the archive cannot be read to its end")

	var link bytes.Buffer
	w := tar.NewWriter(&link)
	require.NoError(t, w.WriteHeader(&tar.Header{Typeflag: tar.TypeSymlink, Name: "etcd", Linkname: "/mnt/etcd"}))
	err = w.Close()
	write("link.tar", link.Bytes(), err)
	_, stderr, code = tracecheck(t, "survivors", n1, "link.tar")
	require.Equal(t, 3, code, "it is not the disk of a wiped member")
	require.Contains(t, stderr, "link.tar: the archive holds no data directory")

	database, err := tarOf(filepath.Join(samples, "../../cmd/tracecheck/testdata/held/snapshots/n2.db"))
	write("database.tgz", database, err)
	stdout, _, _ := tracecheck(t, "survivors", "database.tgz")
	require.Regexp(t, "Unpack database.tgz into an empty directory.* snapshot restore n2.db ", strings.Join(strings.Fields(stdout), " "))

	left, err := os.ReadDir(temporary)
	require.NoError(t, err)
	require.Empty(t, left)
}

// TestSurvivorsInterrupted: Ctrl-C deletes the copies too. The program cannot end by itself, since its output is a full pipe.
func TestSurvivorsInterrupted(t *testing.T) {
	archive, temporary := filepath.Join(t.TempDir(), "n2.tgz"), t.TempDir()
	n2, err := tarOf("../../samples/etcd-disks/n2")
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(archive, n2, 0o644))
	p := prepare(t, "survivors", archive)

	unread, full, err := os.Pipe()
	require.NoError(t, err)
	defer unread.Close()
	defer full.Close()
	for written := 1; written > 0; {
		require.NoError(t, full.SetWriteDeadline(time.Now().Add(100*time.Millisecond)))
		written, _ = full.Write(make([]byte, 1<<20))
	}
	p.Stdout, p.Env = full, append(os.Environ(), "TMPDIR="+temporary)
	p.begin()
	p.until(func() bool {
		unpacked, _ := filepath.Glob(filepath.Join(temporary, "*", "*"))
		return len(unpacked) > 0
	})
	require.Equal(t, 130, p.end(os.Interrupt))
	left, err := os.ReadDir(temporary)
	require.NoError(t, err)
	require.Empty(t, left)
}

// TestSurvivorsQuestionsRun: a shell runs each command that a question prints, whatever the paths, and the answer to it asks that
// question no more.
func TestSurvivorsQuestionsRun(t *testing.T) {
	bash, err := exec.LookPath("bash")
	if err != nil {
		t.Skip(err)
	}
	stopped, err := filepath.Abs("testdata/stopped")
	require.NoError(t, err)
	t.Chdir(t.TempDir())
	const odd = "-it's a \"disk\" $(false) `false`;"
	unpack := func(archive string, folders ...string) (paths []string) {
		a, err := ingest.OpenArchive(filepath.Join(stopped, archive))
		require.NoError(t, err)
		require.NoError(t, errors.Join(a.Extract(archive), a.Close()))
		for i, folder := range folders {
			paths = append(paths, fmt.Sprint("./", odd, archive[:1], i))
			require.NoError(t, os.Rename(filepath.Join(archive, folder), paths[i]))
		}
		return paths
	}
	type answer struct {
		Advice, From string
		Steps        []string
	}
	ask := func(args ...string) (a answer) {
		stdout, stderr, _ := tracecheck(t, append([]string{"survivors", "-o", "json"}, args...)...)
		require.NoError(t, json.Unmarshal([]byte(stdout), &a), stderr)
		return a
	}
	follow := func(step string, filled *strings.Replacer) answer {
		words, err := exec.Command(bash, "-c", `printf '%s\0' `+filled.Replace(strings.Split(step, "`")[1])).Output()
		require.NoError(t, err)
		return ask(strings.Split(strings.TrimSuffix(string(words), "\x00"), "\x00")[2:]...)
	}

	a := ask(unpack("etcd-drill.tgz", "drill-etcd-0", "drill-etcd-2", "prod-etcd-1")...)
	require.Equal(t, "hold", a.Advice)
	require.Equal(t, "restart", follow(a.Steps[2], strings.NewReplacer()).Advice)
	require.Equal(t, "etcd-1", follow(a.Steps[3], strings.NewReplacer()).From)

	a = ask(unpack("vault-removed.tgz", "vault-a2", "vault-b1")...)
	require.Equal(t, "hold", a.Advice, "the removed server is not counted as a voter")
	a = follow(a.Steps[2], strings.NewReplacer("ID-1", "vault-a2", "ID-2", "vault-b1"))
	require.Equal(t, answer{"new-cluster", odd + "v1", a.Steps}, a)
}
