package main

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/internal/dev/doctest"
)

// example runs the commands of one page that name the reader's own files.
type example struct {
	root   string // of the repository
	page   string // "spec.md"
	folder string // where the commands run and write

	answers io.Writer // gets each command, with the gist of its output
}

const (
	bookNodes    = "kraft/4.4-leader-paused/nodes/"
	bookMetadata = "kraft-metadata/4.4-leader-killed/trace/"
	bookBrokers  = "kafka-partitions/4.4-unclean/trace/"
	bookEtcd     = "etcd-server/kills-and-restarts/trace.log"
	bookConsul   = "hashicorp/restarts-and-snapshots/trace.log"
)

// standIns says which sample stands in for which of the reader's files. "-" is standard input.
// A row applies if the page's name or the command contains when. The first match wins.
var standIns = []struct{ when, names, sample string }{
	{"LockServer", "LockServer.tla", "spec/lock-server/LockServer.tla"},
	{"LockServer", "TraceLockServer.tla", "spec/lock-server/TraceLockServer.tla"},
	{"LockServer", "trace.ndjson", "spec/lock-server/trace.ndjson"},
	{"LockServer", "server.log", "spec/lock-server-text/trace.log"},
	{"LockServer", "lock.yaml", "spec/lock-server-text/lock.yaml"},
	{"", "Votes.speck", "spec/speck/Votes.speck"},
	{"LockServer", "a.ndjson", "../cmd/tracecheck/testdata/book/a.ndjson"},
	{"LockServer", "b.ndjson", "../cmd/tracecheck/testdata/book/b.ndjson"},
	{"--follow", "/var/log/raft/*.log /var/log/etcd.log", bookEtcd},
	{"raft/Raft.tla", "trace.ndjson", "native/instrument-your-raft/trace.ndjson"},
	{"histories.md", "history.edn", "history/register/trace.json"},
	{"--from", "logs/", bookEtcd},
	{"etcd-server.md", "-", bookEtcd},
	{"hashicorp.md", "- vault.log", bookConsul},
	{"kraft.md", "- server.log", bookNodes + "node1.log.gz"},
	{"", "- trace.ndjson traces/", "etcd-raft/replication/trace.ndjson"},
	{"", "states.ndjson", "../cmd/tracecheck/testdata/book/states.ndjson"},
	{"", "test.json", "etcd-raft/go-test-json/trace.json"},
	{"", "raft.log", bookConsul},
	{"", "test.log", "rows/healthy/trace.log"},
	{"-m rows.yaml", "rows.yaml", "rows/mapping.yaml"},
	{"", "logs/ prod/", bookNodes},
	{"", "staging/", "etcd-server/3.7-mixed/trace/"},
	{"", "n1.log c1/server.log 10.0.0.1.log", bookNodes + "node1.log.gz"},
	{"", "n2.log c2/server.log 10.0.0.2.log", bookNodes + "node2.log.gz"},
	{"", "n3.log c3/server.log", bookNodes + "node3.log.gz"},
	{"", "etcd-0.log", "etcd-server/3.7-mixed/trace/n1.log.gz"},
	{"", "etcd-1.log", "etcd-server/3.7-mixed/trace/n2.log.gz"},
	{"", "etcd-2.log", "etcd-server/3.7-mixed/trace/n3.log.gz"},
	{"", "consul1.log", "hashicorp/consul-1.7-healthy-debug/trace/n1.log.gz"},
	{"", "consul2.log", "hashicorp/consul-1.7-healthy-debug/trace/n2.log.gz"},
	{"", "consul3.log", "hashicorp/consul-1.7-healthy-debug/trace/n3.log.gz"},
	{"", "/backup", "etcd-disks"},
	{"", "/backup/n1", "etcd-disks/n1"},
	{"", "/backup/n2", "etcd-disks/n2"},
	{"", "/var/lib/kafka", bookMetadata + "node1"},
	{"", "c1/__cluster_metadata-0", bookMetadata + "node1/__cluster_metadata-0"},
	{"", "c2/__cluster_metadata-0", bookMetadata + "node2/__cluster_metadata-0"},
	{"", "c3/__cluster_metadata-0", bookMetadata + "node3/__cluster_metadata-0"},
	{"", "00000000000000000000.log", bookMetadata + "node1/__cluster_metadata-0/00000000000000000000.log"},
	{"dead-broker3", "/data/broker1", bookMetadata + "node1"},
	{"dead-broker3", "/data/broker2", bookMetadata + "node2"},
	{"kafka.md", "/mnt/dead-broker3", bookMetadata + "node3"},
	{"", "/data/broker1", bookBrokers + "node3"},
	{"", "/data/broker2", bookBrokers + "node2-dead"},
	{"", "tracecheck-history/", bookBrokers + "producer-clean-1.json"},
	{"", "history.edn", "../cmd/tracecheck/testdata/book/history.edn"},
}

// exitOf returns the exit status that a command must have with its samples.
func exitOf(command string) int {
	switch {
	case strings.Contains(command, "test.json"), strings.Contains(command, "-m lock.yaml"), strings.Contains(command, "Votes.speck"):
		return 1 // these samples have a planted bug
	case strings.Contains(command, "survivors"), strings.Contains(command, "-m mapping.yaml"):
		return 4 // two disks of five; a guessed mapping that nobody has corrected
	}
	return 0
}

var redirection = regexp.MustCompile(` > ([\w.]+)`)

// run runs one line. Each tracecheck in its pipeline must end as expected; other programs are left out.
func (e example) run(t *testing.T, line string) {
	if doctest.NeedOf(line) != doctest.Nothing {
		return
	}
	if strings.Contains(line, "--open") {
		if runtime.GOOS != "linux" {
			return // only there is the browser a program in the PATH
		}
		t.Setenv("PATH", e.folder)
		t.Setenv("TMPDIR", e.folder)
		require.NoError(t, os.WriteFile(filepath.Join(e.folder, "xdg-open"), []byte("#!/bin/sh\n"), 0o755))
	}
	t.Log("runs:", line)
	if strings.Contains(line, "tracecheck tlc") { // it finds its files as TLC does, so it runs among them
		t.Chdir(filepath.Join(e.root, "samples/spec/lock-server"))
	} else {
		t.Chdir(e.folder)
	}
	piped, err := os.ReadFile(e.standIn(line, "-"))
	require.NoError(t, err)
	for command := range strings.SplitSeq(line, " | ") {
		args := doctest.Args(command)
		if args == nil {
			continue
		}
		for i, arg := range args {
			if at := strings.Index(arg, "=") + 1; arg != "-" { // --node NAME=FILE
				args[i] = arg[:at] + e.standIn(line, arg[at:])
			}
		}
		var stdout bytes.Buffer
		stderr := &follower{interrupt: newInterrupt(), follows: slices.Contains(args, "--follow")}
		code := run(stderr.interrupt, args, bytes.NewReader(piped), &stdout, stderr)
		assert.Equal(t, exitOf(command), code, "%s\n%s", line, &stderr.said)
		piped = stdout.Bytes()
		fmt.Fprintf(e.answers, "%s: %s\n    exit %d: %s\n", e.page, strings.Join(doctest.Args(command), " "), code, e.gist(stdout.String(), stderr))
	}
	if m := redirection.FindStringSubmatch(line); m != nil {
		require.NoError(t, os.WriteFile(m[1], piped, 0o644))
	}
}

var verdictLine = regexp.MustCompile(`(?m)^(conforms|violation|alarm|loss|accident|inconclusive): .*`)

// gist returns the last verdict of an output, or else its first line. How far a file has been followed is a matter of chance.
func (e example) gist(stdout string, stderr *follower) string {
	output := strings.NewReplacer(e.root+"/", "", e.folder+"/", "", runtime.Version(), "GO").Replace(stdout + stderr.said.String())
	verdicts := verdictLine.FindAllStringSubmatch(output, -1)
	switch {
	case verdicts == nil:
		first, _, _ := strings.Cut(output, "\n")
		return fmt.Sprintf("%.150s", first)
	case stderr.follows:
		return verdicts[len(verdicts)-1][1]
	}
	return verdicts[len(verdicts)-1][0]
}

// follower is the standard error of a command. It interrupts one that follows files, once its metrics show a leader.
type follower struct {
	interrupt *interrupt
	follows   bool

	mu   sync.Mutex
	said bytes.Buffer
}

var hasLeader = regexp.MustCompile(`(?m)^tracecheck_leader\{.* 1$`)

func (f *follower) Write(text []byte) (int, error) {
	if m := metricsAt.FindSubmatch(text); m != nil && f.follows {
		go f.awaitLeader(string(m[1]))
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.said.Write(text)
}

func (f *follower) awaitLeader(url string) {
	defer f.interrupt.request()
	for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(20 * time.Millisecond) {
		answer, err := http.Get(url)
		if err != nil {
			return
		}
		text, _ := io.ReadAll(answer.Body) // what is cut off has no leader
		answer.Body.Close()
		if hasLeader.Match(text) {
			return
		}
	}
}

// standIn returns the path of the sample for a name, or else the name.
func (e example) standIn(line, name string) string {
	switch name {
	case ":9464":
		return "127.0.0.1:0"
	case "/var/lib/tracecheck":
		return filepath.Join(e.folder, "state")
	}
	for _, s := range standIns {
		if strings.Contains(e.page+" "+line, s.when) && slices.Contains(strings.Fields(s.names), name) {
			return filepath.Join(e.root, "samples", s.sample)
		}
	}
	return name
}
