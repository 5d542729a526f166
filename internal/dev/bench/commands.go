package main

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"time"

	"github.com/tracecheck/tracecheck/internal/dev/cpu"
)

// A maker writes about size bytes into an empty folder. It returns the flags that their check needs.
type maker func(folder string, size int) (flags []string)

// workload is one row of the first table: the whole command on a large input.
type workload struct {
	name string
	mb   int
	make maker
	run  command
}

// command is what a workload runs, and how that must end.
type command struct {
	args []string
	exit int
}

var (
	conforms     = command{[]string{"check", "-q"}, 0}
	inconclusive = command{[]string{"check", "-q"}, 4}
	drafts       = command{[]string{"mapping", "new"}, 0}
)

var workloads = []workload{
	{"etcd", 300, logs(etcd, 1, plain), conforms},
	{"Consul", 300, logs(consul, 1, plain), conforms},
	{"Kafka", 300, logs(kafka, 1, plain), conforms},
	{"TiKV", 300, logs(tikv, 1, plain), conforms},
	{"MongoDB", 300, logs(mongodb, 1, plain), conforms},
	{"an application's JSON log", 100, logs(application, 3, joined), conforms},
	{"the same, ten times as long", 1000, logs(application, 3, joined), conforms},
	{"Ratis and an application, by rows", 100, ratisByRows, conforms},
	{"the same, without a mapping", 100, ratis, inconclusive},
	{"the same, `mapping new`", 100, ratis, drafts},
	{"steps in sentences", 100, logs(sentences, 3, plain), conforms},
	{"the same, five times as long", 500, logs(sentences, 3, plain), conforms},
	{"steps in sentences, by rows", 100, byRows(logs(sentences, 3, plain)), conforms},
	{"etcd, three files", 300, logs(etcd, 3, plain), conforms},
	{"Consul, three files", 300, logs(consul, 3, plain), conforms},
	{"etcd, every third line a warning", 300, logs(etcdWithWarnings, 1, plain), conforms},
	{"etcd, CRI", 300, logs(etcd, 1, cri), conforms},
	{"etcd, Docker's json-file", 300, logs(etcd, 1, docker), conforms},
	{"etcd, three in compose", 300, logs(etcd, 3, compose), conforms},
	{"Consul, three in journalctl", 300, logs(consul, 3, journal), conforms},
	{"etcd, gzip", 300, logs(etcd, 1, gzipped), conforms},
	{"a directory of small traces", 30, smallTraces, conforms},
	{"--spec", 10, lockServer, conforms},
}

// byRows adds a mapping to the logs of [sentences].
func byRows(write maker) maker {
	const rows = `steps:
  - Timeout: {message: "{server} became candidate in term {currentTerm}"}
  - VoteAccepted: {message: "{server} voted for {candidateId} in term {currentTerm}"}
  - BecomeLeader: {message: "{server} became leader in term {currentTerm}"}
`
	return func(folder string, size int) []string {
		path := folder + ".yaml"
		must(0, os.WriteFile(path, []byte(rows), 0o644))
		return append(write(folder, size), "-m", path)
	}
}

// allWorkloads adds the long trace, where it is at hand.
func allWorkloads() []workload {
	if !hasLongTrace() {
		return workloads
	}
	return append(slices.Clone(workloads), workload{"a trace of etcd's raft", 364, longTrace, conforms})
}

func hasLongTrace() bool {
	_, err := os.Stat(longPath(longEtcd))
	return err == nil
}

// grepWords is what an operator might look for instead.
var grepWords = []string{"-e", "leader", "-e", "election", "-e", "vote", "-e", "term=", "-e", "panic", "-e", "timeout"}

// prepared is a workload whose files are written.
type prepared struct {
	folder string
	files  []string
	flags  []string
	run    command
}

func (w workload) prepare(parent string) *prepared {
	p := &prepared{folder: must(os.MkdirTemp(parent, "")), run: w.run}
	p.flags = w.make(p.folder, w.mb*1e6)
	p.files = must(filepath.Glob(filepath.Join(p.folder, "*")))
	return p
}

// check measures the command. Another verdict than the expected one ends the run.
func (p *prepared) check() cost { return p.checkWith(program) }

func (p *prepared) checkWith(path string) cost {
	return costWithExit(p.run.exit, path, p.arguments()...)
}

func (p *prepared) arguments() []string {
	return slices.Concat(p.run.args, p.flags, []string{p.folder})
}

// endsAsExpected reports whether a program can do the workload. A release may not know its format yet.
func (p *prepared) endsAsExpected(path string) bool {
	cmd := exec.Command(path, p.arguments()...)
	if err := cmd.Run(); cmd.ProcessState == nil {
		panic(err)
	}
	return cmd.ProcessState.ExitCode() == p.run.exit
}

// baseline measures a tool on the text of the files.
func (p *prepared) baseline(tool string, args ...string) cost {
	if filepath.Ext(p.files[0]) == ".gz" {
		return costOf("sh", slices.Concat([]string{"-c", `gzip -dc "$0" | "$@"`, p.files[0], tool}, args)...)
	}
	return costOf(tool, append(args, p.files...)...)
}

func (p *prepared) wc() cost   { return p.baseline("wc", "-l") }
func (p *prepared) grep() cost { return p.baseline("grep", append([]string{"-Fc"}, grepWords...)...) }

// cost is what one run of a command took.
type cost struct {
	cpu    time.Duration
	memory int64 // at its peak, in bytes
}

func (c cost) times(other cost) float64 { return float64(c.cpu) / float64(other.cpu) }

func costOf(name string, args ...string) cost { return costWithExit(0, name, args...) }

func costWithExit(want int, name string, args ...string) cost {
	cmd := exec.Command(name, args...)
	cmd.Stdout = io.Discard // a pipe: grep stops at its first match if it writes to the null device
	err := cmd.Run()
	exit := cmd.ProcessState.ExitCode()
	if foundNothing := name == "grep" && exit == 1; exit != want && !foundNothing {
		panic(fmt.Sprintf("%s: exit %d, not %d: %v", cmd, exit, want, err))
	}
	return spent(cmd.ProcessState)
}

func spent(p *os.ProcessState) cost { return cost{p.UserTime() + p.SystemTime(), cpu.PeakMemory(p)} }

// inTurns runs commands one after the other, several times, and returns the median cost of each.
func inTurns(rounds int, commands ...func() cost) (medians []cost) {
	costs := make([][]cost, len(commands))
	for range rounds {
		for i, command := range commands {
			costs[i] = append(costs[i], command())
		}
	}
	for _, all := range costs {
		slices.SortFunc(all, func(a, b cost) int { return int(a.cpu - b.cpu) })
		medians = append(medians, all[len(all)/2])
	}
	return medians
}
