package kafkatest

import (
	"bufio"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/tracecheck/tracecheck/internal/dev/metadatatest"
)

// million has tracecheck check, and kafka-dump-log decode, a synthetic log of a million records with 90,000 partitions.
func million(t *testing.T, r Release, c *checker) {
	folder := filepath.Join(t.TempDir(), "__cluster_metadata-0")
	must(t, os.Mkdir(folder, 0o755))
	segment, err := os.Create(filepath.Join(folder, "00000000000000000000.log"))
	must(t, err)
	w := bufio.NewWriter(segment)
	for n := range 1_000_000 / metadatatest.PerBatch {
		_, _ = w.Write(metadatatest.Log{Topics: 10_000}.Batch(n)) // Flush reports the error
	}
	must(t, steps(w.Flush, segment.Close))

	ours := exec.Command(c.binary, "check", folder)
	if out, err := ours.CombinedOutput(); exitCode(err) != 0 && exitCode(err) != 4 { // the log has no election
		t.Fatalf("%v\n%s", err, out)
	}
	theirs := exec.Command("java", "-cp", r.classpath(), r.dumpTool(), "--cluster-metadata-decoder", "--files", segment.Name())
	dump, err := os.Create(filepath.Join(t.TempDir(), "dump.txt"))
	must(t, err)
	theirs.Stdout = dump
	must(t, steps(theirs.Run, dump.Close))
	cpu := func(cmd *exec.Cmd) time.Duration { return cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime() }
	t.Logf("CPU time: tracecheck %v, kafka-dump-log %v, ratio %.2f", cpu(ours), cpu(theirs), cpu(ours).Seconds()/cpu(theirs).Seconds())
	expectLittleMemory(t, ours)
	// The dump is not read here, since a child's peak of memory includes its parent's.
	for _, script := range []string{`"$0" check "$1"`, `cat "$1" | "$0" check -`} {
		out, err := exec.Command("sh", "-c", script, c.binary, dump.Name()).CombinedOutput()
		if got, want := exitCode(err), ours.ProcessState.ExitCode(); got != want {
			t.Errorf("%s: the disk exits with %d, and its dump with %d\n%s", script, want, got, out)
		}
	}
	serveMillion(t, r, c, segment.Name())
}

// serveMillion has a real controller take that log for its own and write a snapshot of it, and checks it by its address.
func serveMillion(t *testing.T, r Release, c *checker, segment string) {
	cluster := &Cluster{Options: Options{RaftLevel: "INFO", Static: true}, ID: newID(), Folder: t.TempDir(), release: r}
	var err error
	cluster.commands, err = NewCommands(r, cluster.Folder)
	must(t, err)
	n := cluster.newNode(100)
	n.Controller, n.options = true, []string{"-Xmx1g"}
	cluster.Controllers, cluster.Broker = []*Node{n}, n
	defer cluster.Close()
	cluster.configure(n)
	n.settings["broker.session.timeout.ms"] = "3600000" // the brokers of the log do not run
	n.settings["metadata.log.max.snapshot.interval.ms"] = "60000"
	must(t, errors.Join(cluster.Format(n, false), os.MkdirAll(n.Metadata(), 0o755)))
	must(t, os.Rename(segment, filepath.Join(n.Metadata(), filepath.Base(segment))))
	must(t, os.WriteFile(n.Metadata()+"/quorum-state", []byte(`{"clusterId":"","leaderId":-1,"leaderEpoch":1,"votedId":-1,"appliedOffset":0,"currentVoters":[],"data_version":0}`), 0o644))
	must(t, n.Start())
	isReady := func() bool {
		files, _ := filepath.Glob(n.Metadata() + "/*-0000000002.checkpoint")
		return files != nil && strings.Contains(n.Log(), "Kafka Server started")
	}
	for range 5 { // on a busy machine the replay takes minutes
		if err = Await("the controller's snapshot", isReady); err == nil {
			break
		}
	}
	must(t, err)
	for _, options := range []string{"", "?follow=1s"} {
		ours := exec.Command(c.binary, "check", "kraft://"+n.address()+options)
		if out, err := ours.CombinedOutput(); err != nil || !says(string(out), `the replay of \d,\d{3},\d{3} metadata records`) {
			t.Errorf("%v\n%s", err, out)
		}
		expectLittleMemory(t, ours)
	}
}

func expectLittleMemory(t *testing.T, ours *exec.Cmd) {
	megabytes := ours.ProcessState.SysUsage().(*syscall.Rusage).Maxrss >> 10
	t.Logf("%s: %d MB", ours.Args[2], megabytes)
	if runtime.GOOS == "linux" && megabytes >= 256 { // others count in bytes
		t.Error("that is too much memory")
	}
}
