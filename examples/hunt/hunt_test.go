package hunt_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

var (
	runs     = flag.Int("runs", 1, "how many hunts to run in each Raft")
	duration = flag.Duration("for", 40*time.Second, "how long each hunt of a correct Raft takes")
)

// TestHunts hunts in the examples, and in tracecheck's own Raft without a bug. Every other run has five servers.
func TestHunts(t *testing.T) {
	bin := t.TempDir() + string(filepath.Separator)
	build(t, "-o", bin, "./...")
	build(t, "-C", "../..", "-o", bin, "./cmd/tracecheck", "./internal/dev/toyraft/cmd/toyraft")
	buildWithFixedEtcd(t, bin+"etcd-3.7")
	correct := map[string][]string{
		"etcd":                   {"--", bin + "etcd-3.7"},
		"etcd on the real clock": {"--clock", "real", "--", bin + "etcd-3.7", "-prevote=false"},
		"python":                 {"--", "python3", "python/raft.py"},
		"toyraft":                {"--", bin + "toyraft"},
	}
	t.Run("the deadlock of etcd", func(t *testing.T) {
		if r := hunt(t, bin, "--replay", "etcd/testdata/removed-leader.json", "--", bin+"etcd"); !r.isDeadlockOfEtcd() {
			t.Fatal(r.text)
		}
	})
	t.Run("the stale read of etcd", func(t *testing.T) {
		if r := hunt(t, bin, "--replay", "etcd/testdata/stale-read.json", "--", bin+"etcd"); !r.isStaleRead() {
			t.Fatal(r.text)
		}
	})
	t.Run("no stale read with the fix", func(t *testing.T) {
		if r := hunt(t, bin, "--replay", "etcd/testdata/stale-read.json", "--", bin+"etcd-3.7"); r.Verdict != "conforms" {
			t.Fatal(r.text)
		}
	})
	for i := range *runs {
		t.Run(fmt.Sprint("hashicorp ", i), func(t *testing.T) {
			t.Parallel()
			expectPublishedFault(t, hunt(t, bin, "--clock", "real", "--for", "15m", "--", bin+"hashicorp"))
		})
		for name, args := range correct {
			t.Run(fmt.Sprint(name, " ", i), func(t *testing.T) {
				t.Parallel()
				r := hunt(t, bin, append([]string{"--for", duration.String(), "--nodes", fmt.Sprint(3 + i%2*2)}, args...)...)
				if strings.HasPrefix(name, "etcd") && r.isDeadlockOfEtcd() {
					t.Log("the hunt has met the library's deadlock:", r.text)
				} else if r.Verdict != "conforms" {
					t.Fatal(r.text)
				}
			})
		}
	}
}

// buildWithFixedEtcd builds the example with the release of etcd-io/raft that has no stale read.
func buildWithFixedEtcd(t *testing.T, program string) {
	const script = `root=$PWD/../..
		cp etcd/*.go go.mod go.sum "$COPY"
		git -C "$COPY" apply "$PWD/etcd/testdata/raft-3.7.patch"
		cd "$COPY"
		go mod edit -module control -replace "github.com/tracecheck/tracecheck=$root"
		go get go.etcd.io/raft/v3@v3.7.0
		go build -o "$PROGRAM" .`
	cmd := exec.Command("sh", "-ec", script)
	cmd.Env = append(os.Environ(), "COPY="+t.TempDir(), "PROGRAM="+program)
	if said, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, said)
	}
}

// expectPublishedFault takes a hunt of hashicorp/raft, which ends at its first finding, mostly within two minutes.
func expectPublishedFault(t *testing.T, r report) {
	published := []string{
		"L15", "I03", "I05", "I09", // issue 695: a deposed leader writes an entry, so that logs and replicas differ
		"A10", // issue 697
		"C16", // the deposed leader's request
	}
	panicsAfterOldSnapshot := r.breaks("A07") && strings.Contains(r.text, "panic: log not found")
	if !slices.ContainsFunc(published, r.breaks) && !panicsAfterOldSnapshot {
		t.Fatal(r.text)
	}
}

type report struct {
	Verdict string
	Traces  []struct {
		Findings []struct{ Rule struct{ ID string } }
	}
	text string
}

// isDeadlockOfEtcd reports whether a hunt has found the fault of etcd-io/raft that ../hunt.md describes.
func (r report) isDeadlockOfEtcd() bool {
	return r.Verdict == "inconclusive" && strings.Contains(r.text, "is no voter in its own configuration, and does not campaign")
}

// isStaleRead reports whether the first finding is a stale read, which etcd-io/raft serves before 3.7.
func (r report) isStaleRead() bool {
	return r.breaks("H09") && strings.Contains(r.text, "stale read: ")
}

// breaks reports whether the first finding is of some rule.
func (r report) breaks(rule string) bool {
	return len(r.Traces) == 1 && len(r.Traces[0].Findings) > 0 && r.Traces[0].Findings[0].Rule.ID == rule
}

func hunt(t *testing.T, bin string, args ...string) report {
	return reportOf(t, exec.Command(bin+"tracecheck", append([]string{"hunt", "--durable", "-o", "json", "--keep", t.ArtifactDir()}, args...)...))
}

func reportOf(t *testing.T, cmd *exec.Cmd) (r report) {
	var said strings.Builder
	cmd.Stderr = &said
	out, err := cmd.Output()
	r.text = fmt.Sprintf("%v: %v\n%s%s", cmd, err, &said, out)
	if json.Unmarshal(out, &r) != nil {
		t.Fatal(r.text)
	}
	return r
}

func build(t *testing.T, args ...string) {
	if said, err := exec.Command("go", append([]string{"build"}, args...)...).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, said)
	}
}
